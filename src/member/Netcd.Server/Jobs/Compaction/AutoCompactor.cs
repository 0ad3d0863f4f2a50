using Netcd.Base;
using Netcd.Server.Loops;

namespace Netcd.Server.Jobs.Compaction;

/// <summary>Compacts automatically while this member leads. Upstream: server/etcdserver/api/v3compactor.</summary>
/// <param name="kind">Determines when to compact, and up to which revision.</param>
/// <param name="revision">The store's current revision.</param>
/// <param name="isPaused">Whether another member leads, and therefore does this.</param>
/// <param name="compact">Compacts at a revision, through Raft.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Receives log lines.</param>
internal sealed class AutoCompactor(
    IAutoCompaction kind,
    Func<long> revision,
    Func<bool> isPaused,
    Func<long, Task<Refusal>> compact,
    TimeProvider time,
    IMemberLog? log)
{
    private readonly long _start = time.GetTimestamp();

    public TimeSpan Interval => kind.Interval;

    private TimeSpan Now => time.GetElapsedTime(_start);

    public static IAutoCompaction? Kind(AutoCompactionOptions options, long revision) =>
        options.Period > TimeSpan.Zero ? new PeriodicCompaction(options.Period, revision)
        : options.Revisions > 0 ? new RevisionCompaction(options.Revisions)
        : null;

    /// <summary>Checks once whether a compaction is due; called an interval after the last check.</summary>
    public async Task LookAsync()
    {
        if (!isPaused() && kind.Due(revision(), Now) is { } due)
        {
            await CompactAsync(due);
        }

        kind.Note(revision());
    }

    private async Task CompactAsync(long due)
    {
        Log(RaftLogLevel.Information, "starting", due);
        var began = time.GetTimestamp();
        var refusal = await compact(due);
        if (refusal is Refusal.None or Refusal.Compacted)
        {
            kind.Done(due, Now);
            Log(
                RaftLogLevel.Information, "completed", due,
                ("took", time.GetElapsedTime(began)));
        }
        else
        {
            Log(
                RaftLogLevel.Warning, "failed", due,
                ("retry-interval", kind.Interval),
                ("error", refusal.ToString()));
        }
    }

    private void Log(
        RaftLogLevel level, string state, long due, params ReadOnlySpan<(string Key, object? Value)> more) =>
        log?.Log(level, $"{state} auto {kind.Name} compaction", [("revision", due), kind.Retention, .. more]);
}
