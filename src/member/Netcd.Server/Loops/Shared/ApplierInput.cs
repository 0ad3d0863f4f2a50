using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;

namespace Netcd.Server.Loops.Shared;

/// <summary>An input of the applier, with one of these parts.</summary>
internal readonly record struct ApplierInput
{
    /// <summary>Committed entries.</summary>
    internal StorageApply? Batch { get; init; }

    /// <summary>A leader's snapshot that is synced to disk. Its database must replace the current one.</summary>
    internal Snapshot? Snapshot { get; init; }

    /// <summary>The configuration that resulted from a conf change.</summary>
    internal ConfState? ConfState { get; init; }

    /// <summary>
    /// With <see cref="ConfState"/>: whether it belongs to a leader's snapshot that is not installed yet.
    /// </summary>
    internal bool IsOvertaken { get; init; }

    /// <summary>Raft's request to send a snapshot to a follower.</summary>
    internal Message? SnapshotRequest { get; init; }

    /// <summary>A snapshot of this member may be due.</summary>
    internal bool IsReminder { get; init; }
}
