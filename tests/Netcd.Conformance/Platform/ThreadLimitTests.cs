using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>A member whose user may have only a limited number of threads (RLIMIT_NPROC, <c>ulimit -u</c>).</summary>
public sealed class ThreadLimitTests
{
    private const string Ready = "serving client traffic";

    // No other process runs as this user. The capability allows it to read the program and to write the data.
    private static readonly string[] User =
    [
        "setpriv", "--reuid=23457", "--regid=23457", "--clear-groups", "--inh-caps=+dac_override",
        "--ambient-caps=+dac_override", "prlimit",
    ];

    [Fact]
    public async Task A_member_that_cannot_create_a_thread_at_its_start_logs_the_limit()
    {
        using var directory = new TemporaryDirectory();
        var refusals = 0;

        // With fewer threads, the .NET runtime itself does not start.
        for (var threads = 8; await LogAsync(threads, directory.File("data")) is { } log; threads++)
        {
            Assert.DoesNotContain("Thread has not been started", log, StringComparison.Ordinal);
            refusals += log.Contains("ulimit -u", StringComparison.Ordinal) ? 1 : 0;
        }

        Assert.NotEqual(0, refusals);
    }

    /// <summary>Returns the log of a member that exits while it starts; null if it serves.</summary>
    private static async Task<string?> LogAsync(int threads, string data)
    {
        await using var member = LocalMember.LaunchUnder([.. User, $"--nproc={threads}"], data);
        var ended = member.WaitForExitAsync();
        await Eventually.TrueAsync(() => ended.IsCompleted || member.Log.Contains(Ready, StringComparison.Ordinal));

        if (!ended.IsCompleted)
        {
            await member.KillAsync();
            await ended;
            return null;
        }

        await ended;
        return member.Log;
    }
}
