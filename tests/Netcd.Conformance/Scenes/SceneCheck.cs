using Netcd.Conformance.Scenes.Verdicts;
using Xunit.Abstractions;

namespace Netcd.Conformance.Scenes;

/// <summary>
/// Plays a named scene as a test, and judges only what does not depend on the machine's speed. The classes that use it
/// are in different parts of <c>./test --all</c>, so CI plays them in turn.
/// </summary>
internal static class SceneCheck
{
    // One election may be necessary. On a busy machine, votes may be split or a heartbeat may arrive too late.
    private const ulong TermsMax = 6;

    public static async Task RunAsync(string name, ITestOutputHelper output)
    {
        var comparison = new Comparison(Repertoire.Named.Single(scene => scene.Name == name), ["netcd", "go"]) { IsTimed = false };
        await comparison.RunAsync(CancellationToken.None);
        output.WriteLine(SceneReport.Details(comparison));

        Assert.True(comparison.Failures.Count == 0, string.Join('\n', comparison.Failures));
        Assert.All(comparison.Results.First().Runs, static run =>
        {
            Assert.NotNull(run.Level);
            Assert.True(run.IsDataChecked);
            Assert.InRange(run.Terms, 0UL, TermsMax);
            Assert.All(run.Clients, static client => Assert.True(client is { WritesLost: 0, WrongReads: 0, EventsLost: 0 } && client.Calls > client.Failed, $"{client}"));
        });
    }
}
