namespace Netcd.Live.Reclaiming;

/// <summary>The reasons why space is not reclaimed, or the alarm stays.</summary>
public enum ReclaimObstacleKind
{
    /// <summary>No endpoint has returned the member list.</summary>
    NoMemberList,
    DifferentClusters,
    NoQuorum,

    /// <summary>The cluster has a quorum, but too few of its voters answer this client.</summary>
    Unreachable,
    Corrupt,

    /// <summary>The user lacks the role root.</summary>
    Denied,

    /// <summary>A member is not healthy.</summary>
    MemberDown,

    /// <summary>A learner's file is full, and learners refuse to defragment.</summary>
    FullLearner,
    UnknownQuota,
    LiveKeys,

    /// <summary>The files stay full, and the options keep old revisions.</summary>
    KeptHistory,
    StepFailed,
    Interrupted,

    /// <summary>A member is down or does not run netcd, or copies of its data lie beside its files.</summary>
    NotErased,
}
