using Netcd.Base;
using Netcd.Server.Shared;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Keeps entries away from the releases of etcd that end on them: those of older programs from 3.7, and those of a
/// higher cluster version from the target of a downgrade. A member reads all entries after the newest snapshot in its
/// data directory, and a new member reads all that the leader still has. Part of the applier.
/// </summary>
/// <param name="snapshots">Covers them in the data directory.</param>
/// <param name="status">Tells the raft loop which entries followers must not get.</param>
/// <param name="lastAtStart">The end of the log when this member started.</param>
internal sealed class UnreadableEntries(SnapshotKeeper snapshots, MemberStatus status, LogIndex lastAtStart)
{
    private LogIndex _last;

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
    /// Only now are newer entries withheld, too. A member of etcd 3.5 writes one at each start, and must not need a
    /// snapshot because of that.
    /// </summary>
    internal void MemberAdded() => status.Withheld = _last;
}
