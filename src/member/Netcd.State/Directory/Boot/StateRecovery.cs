using Netcd.Base;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Membership;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Opens the state that entries are applied to: for a member that starts, and for tools that read a stopped member's
/// files.
/// </summary>
public static class StateRecovery
{
    public static StartingPoint FindStart(
        DirectoryOptions options, DataLayout layout, SnapshotDirectory snapshots, bool mayLackDatabase = false)
    {
        try
        {
            return StartingPoint.Find(options.Disk, layout.Wal, layout.Database, snapshots, Warn);
        }
        catch (CorruptionException) when (mayLackDatabase)
        {
            return StartingPoint.Find(options.Disk, layout.Wal, database: null, snapshots, Warn);
        }

        void Warn(string problem) => options.Log?.Log(
            RaftLogLevel.Warning, "failed to read a snap file", ("error", problem));
    }

    /// <param name="options">The member's.</param>
    /// <param name="backend">Its database; nobody else writes to it.</param>
    /// <param name="members">Membership as of the last entry that the database has.</param>
    /// <param name="index">The last entry that <paramref name="members"/> includes.</param>
    /// <param name="damage">The one in the options of the backend.</param>
    public static MemberParts Open(
        DirectoryOptions options, Backend backend, MembershipView members, LogIndex index, DamageKeeper damage)
    {
        var leases = new LeaseBucket(backend);
        var lessor = new Lessor(leases, LessorOptionsOf(options), options.ExpiryTime ?? options.Time);
        leases.RestoreInto(lessor);
        var store = MvccStore.Open(backend, lessor, options.Store);
        var cluster = new ClusterState(new MembershipStore(backend), members, index);
        var alarms = new AlarmStore(backend);
        var auth = new AuthStore(backend);

        // Last, so that a damaged database stays as it is.
        backend.DeleteLeftovers();
        var defragmentFromBytes = damage.Mark.Database is null ? options.DefragmentAtStartBytes : 0;
        StartDefragmentation.Run(backend, defragmentFromBytes, options.Log);
        MembershipCorrection.Run(backend, members, options.Log);
        return new MemberParts(
            store,
            leases,
            lessor,
            cluster,
            alarms,
            new ApplyChecks(backend, alarms, cluster, auth, lessor),
            new Quota(store, options.QuotaBytes),
            auth,
            new SimpleTokens(options.SimpleTokenLifetime, options.ExpiryTime ?? options.Time),
            damage);
    }

    private static LessorOptions LessorOptionsOf(DirectoryOptions options) => new()
    {
        // Source: minTTL of etcd's server.go; grants below it are raised when they are applied.
        // Whole ticks, so that members with the same flags choose the same TTL.
        MinTtlSeconds = (long)Math.Ceiling((options.TickInterval * (3 * options.ElectionTicks / 2)).TotalSeconds),
        CheckpointsEnabled = options.LeaseCheckpoints,
        CheckpointsPersisted = options.LeaseCheckpointsPersist,
        ExpiredRetryInterval = options.RequestTimeout,
    };
}
