using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.WebConsole.Sources;

/// <summary>The access logs of the members, which name the authors of changes. Thread safe.</summary>
public interface IAccessLogs
{
    /// <summary>The flags that named the logs, for the commands that the pages show.</summary>
    IReadOnlyList<string> Flags { get; }

    /// <summary>Reads the authors of a key's changes. If a log cannot be read, it warns and returns null.</summary>
    Task<KeyAuthors?> ReadAsync(
        IStoreReader store, ReadOnlyMemory<byte> key, Action<string> warn, CancellationToken cancellation);

    /// <summary>Names an author as <c>history</c> does.</summary>
    string Describe(KeyAuthor author);
}
