using System.Text.Json.Nodes;
using Netcd.Inspect.Reading;
using Netcd.Offline.Continuous;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>A snapshot, a stopped member or a continuous backup.</summary>
/// <param name="store">The reader, which this object disposes.</param>
/// <param name="flags">The flags that selected it.</param>
/// <param name="objects">How to decode objects.</param>
public sealed class FileSource(IStoreReader store, IReadOnlyList<string> flags, ObjectSettings objects)
    : ConsoleSource(objects)
{
    internal override string Name => store.Name;

    internal IStoreReader Store => store;

    internal IReadOnlyList<string> Flags => flags;

    internal override JsonObject Describe() => new()
    {
        ["kind"] = store is BackupReader ? "backup" : "file",
        ["name"] = Name,
        ["canWrite"] = false,
    };

    internal override ValueTask<IStoreReader> BorrowAsync(Question question) => new(store);

    internal override string? Command(ShellLine line) => line.Flags(flags).Text() is { } text
        ? $"etcdutl {text}"
        : null;

    private protected override ValueTask CloseAsync() => store.DisposeAsync();
}
