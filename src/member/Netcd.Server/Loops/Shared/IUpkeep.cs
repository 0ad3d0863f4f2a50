namespace Netcd.Server.Loops.Shared;

/// <summary>What the loops tell the jobs that a member runs by itself. Thread safe; nothing here may block.</summary>
internal interface IUpkeep
{
    void Ticked(ulong ticks);

    void LeaderFound();

    /// <summary>A term has begun, the cluster version has changed, or a forced snapshot is saved.</summary>
    void VersionsMayChange();

    /// <summary>A member was added, removed or started.</summary>
    void MembersChanged();

    void SnapshotInstalled();
}
