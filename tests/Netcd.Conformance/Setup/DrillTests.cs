using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Setup;

[StartsEarly]
public sealed class DrillTests
{
    // Together the seeds have each job, layout, world and mistake of tests/drills/scenario.py.
    [Theory]
    [InlineData("5,15,17,18,19,42,56,82,90,300")]
    [InlineData("rare")]
    public Task Whoever_follows_the_printed_instructions_loses_nothing(string seeds) => RunAsync($"--seeds={seeds}");

    [Fact]
    public Task Doctor_names_each_cause_and_all_of_its_advice_runs()
    {
        Needs.Programs("nft", "strace", "haproxy", "openssl", "prlimit");
        return RunAsync("--seeds=sick/@all,healthy/@all,public/", "--complete");
    }

    private static async Task RunAsync(params string[] flags)
    {
        Needs.Root();
        Needs.Programs("python3", "ip", "ss", "nsenter", "busybox", "curl");

        var result = await ProcessRunner.RunAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tests/drills/run"),
            [.. flags, "--parallel=2", $"--programs={Path.GetDirectoryName(Programs.Netcd)}", $"--go={Path.GetDirectoryName(Programs.GoEtcd)}"],
            timeLimit: TimeSpan.FromMinutes(30));

        // The failures come first, because the summary of ./test keeps only the first lines.
        Assert.True(result.ExitCode == 0, result.Error + result.Output);
    }
}
