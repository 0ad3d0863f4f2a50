using Netcd.Raft;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Opening;

/// <summary>Logs how long each phase of a start has taken, and the progress of a long scan.</summary>
internal sealed class StartReport(MemberOptions options)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    private readonly List<KeyValuePair<string, object?>> _phases = [];
    private long _phaseBegan = options.Time.GetTimestamp();

    /// <summary>Returns the callback for <see cref="StoreOptions.Scanning"/>.</summary>
    internal static Action<long, long> ScanProgress(IMemberLog? log, TimeProvider time)
    {
        var (since, lastBytes) = (0L, long.MaxValue);
        return (bytes, totalBytes) =>
        {
            if (bytes <= lastBytes)
            {
                since = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(since) >= ProgressInterval)
            {
                since = time.GetTimestamp();
                log?.Log(
                    RaftLogLevel.Information,
                    "scanning the database",
                    new("read-bytes", bytes),
                    new("total-bytes", totalBytes));
            }

            lastBytes = bytes;
        };
    }

    internal void EndPhase(string name)
    {
        var now = options.Time.GetTimestamp();
        _phases.Add(new($"{name}-took", options.Time.GetElapsedTime(_phaseBegan, now)));
        _phaseBegan = now;
    }

    internal void Log(long databaseBytes, long keys) => options.Log?.Log(
        RaftLogLevel.Information,
        "opened the data directory",
        [new("db-size-bytes", databaseBytes), new("keys", keys), .. _phases]);
}
