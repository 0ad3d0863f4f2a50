using Netcd.CommandLine;
using Netcd.Commands.Keys;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Sources;

namespace Netcd.Commands.Serving;

/// <summary>Reads the files of <c>--access-log</c> for the console, anew for each history.</summary>
internal sealed class ConsoleAccessLogs(IReadOnlyList<string> names, IReadOnlyList<string> flags) : IAccessLogs
{
    public IReadOnlyList<string> Flags => flags;

    public async Task<KeyAuthors?> ReadAsync(
        IStoreReader store, ReadOnlyMemory<byte> key, Action<string> warn, CancellationToken cancellation)
    {
        try
        {
            return await AccessLogFlag.ReadAsync(names, store, key, warn, terminal: null, cancellation);
        }
        catch (ExitException problem)
        {
            // The other logs are not used either, because this one may record a restore that changes their meaning.
            warn($"authors are not shown, because an access log cannot be read: {problem.Message}");
            return null;
        }
    }

    public string Describe(KeyAuthor author) => HistoryOutput.Who(author);
}
