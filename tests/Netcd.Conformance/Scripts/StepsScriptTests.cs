using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>Tests how the steps of <c>./test</c> end, and how their results are added up.</summary>
public sealed class StepsScriptTests
{
    private const string Start = """
        cd "$0"
        TMPDIR=$0 source "$1/tools/checks/steps.sh"
        trap end_jobs EXIT
        printf '== 1 left out (why):\n   A.B\n5 passed, 0 failed\n== tests: 3 s\n' > good
        printf '== 1 failed:\n   C.D\n2 passed, 1 failed\n' > bad
        echo killed > cut
        hang() { step 10m hang sh -c 'sleep 600 & touch started; wait'; }
        started() { until [ -e started ]; do sleep 0.05; done; }

        """;

    // A process that survived would keep the pipe of the output open.
    [Theory]
    [InlineData("step 0.2s slow sh -c 'sleep 600; :'",         1,   "slow did not end within 0.2s|0 passed, 1 failed")]
    [InlineData("in_background hang; started; step 1m a false", 1,   "a failed with status 1|0 passed, 1 failed")]
    [InlineData("in_background hang; started; kill $$",         143, "== hang")]
    [InlineData("strict=yes; download 1m a false",              1,   "a failed with status 1|0 passed, 1 failed")]
    [InlineData("strict=yes; lack a why; summarize good",       1,   "== steps that failed:|   a (why)|5 passed, 1 failed")]
    [InlineData("lack a why; summarize good",                   0,   "   a (why)|== 1 left out (why):|   A.B|5 passed, 0 failed")]
    [InlineData("download 1m a false; summarize good",          0,   "is above)|== 1 left out (why):|   A.B|5 passed, 0 failed")]
    [InlineData("summarize good bad",                           1,   "== 1 failed:|   C.D|7 passed, 1 failed")]
    [InlineData("check 1m a false; summarize good",             1,   "== steps that failed:|   a|5 passed, 1 failed")]
    [InlineData("in_background check 1m a false; wait; summarize", 1, "   a|0 passed, 1 failed")]
    [InlineData("advice=more; summarize good",                  0,   "more|5 passed, 0 failed")]
    [InlineData("step 1m a true",                               0,   " s, 0 s of CPU")]
    [InlineData("summarize good cut",                           1,   "5 passed, 1 failed")]
    public async Task A_run_ends_with_its_result_and_leaves_no_process(string script, int exitCode, string end)
    {
        using var directory = new TemporaryDirectory();
        var result = await ProcessRunner.RunAsync("bash", ["-uc", Start + script, directory.Path, Fixtures.RepositoryRoot])
            .WaitAsync(TimeSpan.FromMinutes(3));
        Assert.EndsWith(end.Replace('|', '\n') + "\n", result.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }
}
