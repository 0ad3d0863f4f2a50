using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// Keeps entries away from the releases of etcd that end on them: those of older programs from 3.7, and those of a
/// higher cluster version from the target of a downgrade. A member reads all entries after the newest snapshot in its
/// data directory, and a new member reads all that the leader still has. Part of the applier.
/// </summary>
/// <param name="snapshots">Covers them in the data directory.</param>
/// <param name="status">Tells the raft loop which entries followers must not get.</param>
/// <param name="start">The snapshot from which this member started.</param>
/// <param name="lastAtStart">The end of the log when this member started.</param>
internal sealed class UnreadableEntries(
    SnapshotKeeper snapshots, MemberStatus status, Snapshot start, LogIndex lastAtStart)
{
    private LogIndex _last;
    private string? _replayedVersion;

    /// <param name="index">Such an entry, or a later one.</param>
    /// <param name="isRare">False if clients can cause any number of such entries.</param>
    internal void Applied(LogIndex index, bool isRare)
    {
        _last = index;
        if (index <= lastAtStart)
        {
            status.Withheld = index;
        }

        if (isRare || index <= lastAtStart)
        {
            snapshots.Force();
        }
        else
        {
            snapshots.Want();
        }
    }

    /// <summary>
    /// Finds a downgrade that reached the database, but whose snapshot a crash has prevented. The database has only
    /// the last cluster version, so this follows the versions from the snapshot through the log.
    /// </summary>
    internal void VersionReplayed(LogIndex index, string version)
    {
        var previous = _replayedVersion
            ?? (start.IsEmpty ? "" : V2Tree.Read(start.Data, $"snapshot {start.Metadata.Index}").Version);
        _replayedVersion = version;
        if (previous.Length > 0 && ServerVersion.IsLower(version, previous))
        {
            Applied(index, isRare: true);
        }
    }

    /// <summary>
    /// Only now are newer entries withheld, too. A member of etcd 3.5 writes one at each start, and must not need a
    /// snapshot because of that.
    /// </summary>
    internal void MemberAdded() => status.Withheld = _last;
}
