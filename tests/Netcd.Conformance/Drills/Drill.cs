using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Drills;

/// <summary>Runs <c>tests/drills/run</c> on the programs under test.</summary>
internal static class Drill
{
    public static async Task RunAsync(params string[] flags)
    {
        Needs.Root();
        Needs.Programs("python3", "ip", "ss", "nsenter", "busybox", "curl");

        var result = await ProcessRunner.RunAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tests/drills/run"),
            [.. flags, $"--programs={Path.GetDirectoryName(Programs.Netcd)}", $"--go={Path.GetDirectoryName(Programs.GoEtcd)}"],
            timeLimit: TimeSpan.FromMinutes(30));

        // The failures come first, because the summary of ./test keeps only the first lines.
        Assert.True(result.ExitCode == 0, result.Error + result.Output);
    }
}
