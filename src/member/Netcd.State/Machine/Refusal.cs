namespace Netcd.State.Machine;

/// <summary>
/// The reason why a member refuses a request. Netcd.Api's error table has one text and one gRPC code for each. Named
/// after upstream's errors (server/etcdserver/errors/errors.go, server/lease/lessor.go, server/auth/store.go,
/// server/storage/mvcc/kvstore.go, server/etcdserver/api/membership/errors.go, server/etcdserver/version/errors.go).
/// </summary>
public enum Refusal : byte
{
    /// <summary>Not refused.</summary>
    None = 0,

    // Key-value store.
    Compacted,
    FutureRevision,
    KeyNotFound,
    NoSpace,
    Corrupt,

    // Leases.
    LeaseNotFound,
    LeaseExists,
    LeaseTtlTooLarge,
    NotPrimaryLessor,

    // Requests and their way through Raft.
    RequestTooLarge,
    TooManyRequests,
    NoLeader,
    NotLeader,
    LeaderChanged,
    Stopped,
    Timeout,
    TimeoutLeaderFailed,
    TimeoutConnectionLost,
    TimeoutWaitAppliedIndex,
    TimeoutLeaderTransfer,

    /// <summary>
    /// No leader accepted the proposal in time: code DeadlineExceeded, <c>context deadline exceeded</c>.
    /// </summary>
    DeadlineExceeded,
    Canceled,
    UnknownMethod,

    // Membership.
    MemberExists,
    PeerUrlExists,
    MemberNotEnoughStarted,
    MemberBadUrls,
    MemberNotFound,
    MemberNotLearner,
    LearnerNotReady,
    TooManyLearners,
    Unhealthy,
    BadLeaderTransferee,
    ClusterIdMismatch,

    // Downgrade.
    ClusterVersionUnavailable,
    WrongDowngradeVersionFormat,
    InvalidDowngradeTargetVersion,
    DowngradeInProgress,
    NoInflightDowngrade,

    // Auth.
    RootUserNotExist,
    RootRoleNotExist,
    UserAlreadyExists,
    UserEmpty,
    UserNotFound,
    RoleAlreadyExists,
    RoleNotFound,
    RoleEmpty,
    AuthFailed,
    NoPasswordUser,
    PermissionNotGiven,
    PermissionDenied,
    RoleNotGranted,
    PermissionNotGranted,
    AuthNotEnabled,
    InvalidAuthToken,
    InvalidAuthManagement,
    AuthOldRevision,

    /// <summary>A string of the request, or the caller's name, is not UTF-8.</summary>
    NotUtf8,

    /// <summary>The member's database is damaged, and the other members serve.</summary>
    Quarantined,

    /// <summary>The request needs a damaged record, and has had no effect.</summary>
    Damaged,

    /// <summary>The request was carried out, but its answer needs a damaged record.</summary>
    DamagedAnswer,

    /// <summary>The only voter has damaged records, so it must stay the only one.</summary>
    DamagedVoter,
}
