using System.Text.RegularExpressions;
using Netcd.Conformance.Backups;
using Netcd.TestKit;

namespace Netcd.Conformance.Setup;

/// <summary>A shell that runs a command which tells the operator what to do, and waits for it. Disposing kills it.</summary>
internal sealed partial class GuidedCommand(string[] shellArguments) : IAsyncDisposable
{
    private readonly BackgroundProcess _process = new("sh", shellArguments, new Dictionary<string, string>(StringComparer.Ordinal));

    /// <summary>The output so far, without the breaks of its lines.</summary>
    public string Text => Spaces().Replace(_process.Log, " ");

    public override string ToString() => _process.Log;

    public async Task WaitForAsync(string text)
    {
        try
        {
            await Eventually.UntilAsync("no such output", () => Task.FromResult(Seen.Note(Text).Contains(text, StringComparison.Ordinal) || _process.HasExited));
            _ = _process.HasExited ? await _process.WaitForExitAsync() : 0;
        }
        finally
        {
            Assert.True(Text.Contains(text, StringComparison.Ordinal), $"\"{text}\" is not in:\n{this}");
        }
    }

    public async Task FinishAsync(string lastWords)
    {
        await WaitForAsync(lastWords);
        Assert.True(await _process.WaitForExitAsync() == 0, ToString());
    }

    public async Task<int> InterruptAsync()
    {
        await _process.SignalAsync("TERM");
        return await _process.WaitForExitAsync();
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
