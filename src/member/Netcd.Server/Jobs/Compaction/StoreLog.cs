using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Compaction;

/// <summary>
/// etcd's log lines about work on the database, which operators search for and compare between members. Upstream:
/// server/mvcc/kvstore_compaction.go, server/mvcc/backend/backend.go.
/// </summary>
internal sealed class StoreLog(IMemberLog? log, MvccStore store)
{
    /// <summary>Logs a finished compaction.</summary>
    internal void Compacted(CompactionReport report)
    {
        if (log?.IsEnabled(RaftLogLevel.Information) != true)
        {
            return;
        }

        List<(string Key, object? Value)> fields =
        [
            ("compact-revision", report.Revision),
            ("took", report.Took),
        ];
        if (report.Hash is { } hash)
        {
            fields.Add(("hash", hash.Hash));
        }

        fields.AddRange(Sizes(store.Backend.SizeBytes, store.Backend.SizeInUseBytes));
        log.Log(RaftLogLevel.Information, "finished scheduled compaction", [.. fields]);
    }

    /// <summary>Defragments the database, and logs how much space that frees.</summary>
    internal async Task DefragmentAsync(string path, TimeProvider time, bool isAutomatic = false)
    {
        var backend = store.Backend;
        var (size, inUse) = (backend.SizeBytes, backend.SizeInUseBytes);
        log?.Log(RaftLogLevel.Information, "defragmenting", [("path", path), .. Sizes(size, inUse)]);
        var began = time.GetTimestamp();
        await backend.DefragmentAsync(isAutomatic);
        log?.Log(
            RaftLogLevel.Information,
            "finished defragmenting directory",
            [
                ("path", path),
                ("current-db-size-bytes-diff", backend.SizeBytes - size),
                ("current-db-size-in-use-bytes-diff", backend.SizeInUseBytes - inUse),
                .. Sizes(backend.SizeBytes, backend.SizeInUseBytes),
                ("took", time.GetElapsedTime(began)),
            ]);
    }

    private static IEnumerable<(string Key, object? Value)> Sizes(long bytes, long inUse) =>
    [
        ("current-db-size-bytes", bytes),
        ("current-db-size", HumanBytes.Format((ulong)bytes)),
        ("current-db-size-in-use-bytes", inUse),
        ("current-db-size-in-use", HumanBytes.Format((ulong)inUse)),
    ];
}
