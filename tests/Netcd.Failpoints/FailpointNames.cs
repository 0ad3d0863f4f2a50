namespace Netcd.Failpoints;

/// <summary>The names that the sources pass to <c>Failpoint.Hit</c>, in order. A test compares the two.</summary>
internal static class FailpointNames
{
    public static IReadOnlyList<string> All { get; } =
    [
        "afterCommit",
        "afterStartDBTxn",
        "afterWritebackBuf",
        "applyAfterOpenSnapshot",
        "applyBeforeOpenSnapshot",
        "beforeApplyOneConfChange",
        "beforeCommit",
        "beforeSendWatchResponse",
        "beforeStartDBTxn",
        "beforeWritebackBuf",
        "commitAfterPreCommitHook",
        "commitBeforePreCommitHook",
        "compactAfterCommitBatch",
        "compactAfterCommitScheduledCompact",
        "compactAfterSetFinishedCompact",
        "compactBeforeCommitBatch",
        "compactBeforeCommitScheduledCompact",
        "compactBeforeSetFinishedCompact",
        "defragBeforeCopy",
        "defragBeforeRename",
        "raftAfterApplySnap",
        "raftAfterSave",
        "raftAfterSaveSnap",
        "raftAfterWALRelease",
        "raftBeforeApplySnap",
        "raftBeforeFollowerSend",
        "raftBeforeLeaderSend",
        "raftBeforeSave",
        "raftBeforeSaveSnap",
        "walAfterSync",
        "walBeforeSync",
    ];
}
