using Netcd.Base;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.Store.Mvcc;

namespace Netcd.State.Directory.Boot;

/// <summary>Logs how long each phase of a start has taken, and the progress of a long scan.</summary>
public sealed class StartReport(DirectoryOptions options)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    private readonly List<(string Key, object? Value)> _phases = [];
    private long _phaseBegan = options.Time.GetTimestamp();

    /// <summary>Returns the callback for <see cref="StoreOptions.Scanning"/>.</summary>
    public static Action<long, long> ScanProgress(IMemberLog? log, TimeProvider time)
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
                    ("read-bytes", bytes),
                    ("total-bytes", totalBytes));
            }

            lastBytes = bytes;
        };
    }

    internal void EndPhase(string name)
    {
        var now = options.Time.GetTimestamp();

        // A start that ends in quarantine reads the log twice.
        _phases.RemoveAll(phase => phase.Key == $"{name}-took");
        _phases.Add(($"{name}-took", options.Time.GetElapsedTime(_phaseBegan, now)));
        _phaseBegan = now;
    }

    /// <summary>Writes etcd's line, from which operators' scripts read the IDs.</summary>
    /// <param name="ids">Of the member and its cluster.</param>
    /// <param name="commit">The commit index of a restart; null for the first start.</param>
    internal void LogIdentity(WalMetadata ids, LogIndex? commit)
    {
        (string Key, object? Value) cluster = ("cluster-id", $"{ids.ClusterId:x}");
        (string Key, object? Value) member = ("local-member-id", ids.MemberId);
        if (commit is { } index)
        {
            var message = options.ForceNewCluster ? "forcing restart member" : "restarting local member";
            options.Log?.Log(RaftLogLevel.Information, message, cluster, member, ("commit-index", index.Value));
        }
        else
        {
            options.Log?.Log(RaftLogLevel.Information, "starting local member", member, cluster);
        }
    }

    internal void Log(long databaseBytes, long keys) => options.Log?.Log(
        RaftLogLevel.Information,
        "opened the data directory",
        [("db-size-bytes", databaseBytes), ("keys", keys), .. _phases]);
}
