using System.Globalization;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base.GoSyntax;
using Netcd.Disk;
using Netcd.Offline.Backups;

namespace Netcd.Offline.Continuous;

/// <summary>Creates the data directory for a member of a new cluster from a moment of a continuous backup.</summary>
public sealed class PointRestore(OfflineTools tools, BackupArchive archive, RestorePoint point, RestoreOptions options)
{
    public const long BumpStep = RecordedClusters.BumpStep;

    // No cluster works with a smaller quota.
    private const long QuotaBytesMin = 8 << 20;

    /// <summary>
    /// Returns a bump that leads to a round revision, far above any that a client can have seen. It is the same on
    /// every member, also while the backup grows.
    /// </summary>
    public static ulong UsualBump(BackupCatalog catalog, long revision) => UsualBump(catalog.HighestRevision, revision);

    /// <summary>The same for the highest revision that the old cluster is known to have had.</summary>
    public static ulong UsualBump(long highest, long revision) =>
        (ulong)(((((Int128)highest + (BumpStep / 2)) / BumpStep) + 1) * BumpStep - revision);

    /// <exception cref="OfflineException">The restore was refused.</exception>
    /// <exception cref="Backup.BackupException">A file that the moment needs cannot be used.</exception>
    /// <exception cref="IOException">The disk or the store failed.</exception>
    public async Task<BuiltPoint> RunAsync(CancellationToken cancellation)
    {
        BuiltPoint? built = null;
        await new BackupRestore(tools, options with { ClearsAlarms = true }).RunAsync(
            async path =>
            {
                built = await new PointDatabase(tools, archive, point) { ChecksSeams = !options.SkipHashCheck }
                    .BuildAsync(path, cancellation);
                built = FitQuota(built, path, cancellation);
                using var file = tools.Disk.Open(path, DiskOpenMode.ReadWrite);
                file.SyncData();
                return Token(built);
            },
            cancellation);
        return built!; // Not null: the restore has written the database.
    }

    // Members that were restored to different states get different cluster IDs, and refuse to work together. So do
    // the members of the old cluster.
    private string Token(BuiltPoint built) => string.Create(
        CultureInfo.InvariantCulture,
        $"{options.InitialClusterToken} {built.Snapshot} {point.Revision} {options.BumpRevision} "
        + $"{string.Join(' ', built.Leases.Select(static lease => (lease.Id, lease.TtlSeconds)))}");

    // The cluster's compactions are not repeated, so the result can be larger than its database ever was.
    private BuiltPoint FitQuota(BuiltPoint built, string path, CancellationToken cancellation)
    {
        var size = DataFile.RequireWhole(tools.Disk, path);
        if (built.Position is not { } cluster || size <= RoomOf(cluster))
        {
            return built;
        }

        HistoryTrim.Run(tools, path, point.Revision, cancellation);
        var note = $"with all changes, the database had {HumanBytes.Format((ulong)size)}, which may be too much for "
            + "the quota. Its old revisions were compacted";
        if (DataFile.RequireWhole(tools.Disk, path) is var left && cluster.QuotaBytes > 0 && left > cluster.QuotaBytes)
        {
            note += $". It still has {HumanBytes.Format((ulong)left)}, so raise --quota-backend-bytes above that";
        }

        return built with { Warnings = [.. built.Warnings, note] };
    }

    // A database that the cluster could hold is never too large. Some members do not report their quota.
    private static long RoomOf(ClusterPosition cluster) => cluster.QuotaBytes > 0
        ? cluster.QuotaBytes / 10 * 9
        : Math.Max(QuotaBytesMin, cluster.DatabaseBytes);
}
