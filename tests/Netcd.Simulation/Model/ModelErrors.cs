using Netcd.Grpc;

namespace Netcd.Simulation.Model;

/// <summary>etcd's errors, written down apart from the server's table. Source: api/v3rpc/rpctypes/error.go.</summary>
internal static class ModelErrors
{
    public static readonly Status EmptyKey = Of(StatusCode.InvalidArgument, "key is not provided");
    public static readonly Status ValueProvided = Of(StatusCode.InvalidArgument, "value is provided");
    public static readonly Status LeaseProvided = Of(StatusCode.InvalidArgument, "lease is provided");
    public static readonly Status DuplicateKey = Of(StatusCode.InvalidArgument, "duplicate key given in txn request");
    public static readonly Status KeyNotFound = Of(StatusCode.InvalidArgument, "key not found");
    public static readonly Status Compacted = Of(StatusCode.OutOfRange, "mvcc: required revision has been compacted");
    public static readonly Status Future = Of(StatusCode.OutOfRange, "mvcc: required revision is a future revision");
    public static readonly Status NoSpace = Of(StatusCode.ResourceExhausted, "mvcc: database space exceeded");
    public static readonly Status Corrupt = Of(StatusCode.DataLoss, "corrupt cluster");
    public static readonly Status LeaseNotFound = Of(StatusCode.NotFound, "requested lease not found");
    public static readonly Status LeaseExists = Of(StatusCode.FailedPrecondition, "lease already exists");
    public static readonly Status TtlTooLarge = Of(StatusCode.OutOfRange, "too large lease TTL");

    public static readonly Status NotCapable = Of(StatusCode.Unavailable, "not capable");
    public static readonly Status Learner = Of(StatusCode.Unavailable, "rpc not supported for learner");
    public static readonly Status NoLeader = Of(StatusCode.Unavailable, "no leader");
    public static readonly Status NotLeader = Of(StatusCode.FailedPrecondition, "not leader");
    public static readonly Status TooManyRequests = Of(StatusCode.Unknown, "too many requests");
    public static readonly Status DeadlineExceeded = new(StatusCode.DeadlineExceeded, "context deadline exceeded");

    public static readonly Status NotEnoughStarted = Of(StatusCode.Unknown, "re-configuration failed due to not enough started members");
    public static readonly Status Unhealthy = Of(StatusCode.Unavailable, "unhealthy cluster");
    public static readonly Status MemberNotFound = Of(StatusCode.NotFound, "member not found");
    public static readonly Status NotLearner = Of(StatusCode.FailedPrecondition, "can only promote a learner member");
    public static readonly Status LearnerNotReady =
        Of(StatusCode.FailedPrecondition, "can only promote a learner member which is in sync with leader");
    public static readonly Status TooManyLearners = Of(StatusCode.FailedPrecondition, "too many learner members in cluster");
    public static readonly Status BadTransferee = Of(StatusCode.FailedPrecondition, "bad leader transferee");

    public static readonly Status UserEmpty = Of(StatusCode.InvalidArgument, "user name is empty");
    public static readonly Status UserNotFound = Of(StatusCode.FailedPrecondition, "user name not found");
    public static readonly Status PermissionDenied = Of(StatusCode.PermissionDenied, "permission denied");
    public static readonly Status InvalidToken = Of(StatusCode.Unauthenticated, "invalid auth token");
    public static readonly Status OldAuthRevision = Of(StatusCode.InvalidArgument, "revision of auth store is old");
    public static readonly Status NoRootUser = Of(StatusCode.FailedPrecondition, "root user does not exist");
    public static readonly Status NoRootRole = Of(StatusCode.FailedPrecondition, "root user does not have root role");
    public static readonly Status UserExists = Of(StatusCode.FailedPrecondition, "user name already exists");
    public static readonly Status RoleExists = Of(StatusCode.FailedPrecondition, "role name already exists");
    public static readonly Status RoleNotFound = Of(StatusCode.FailedPrecondition, "role name not found");
    public static readonly Status RoleNotGranted = Of(StatusCode.FailedPrecondition, "role is not granted to the user");
    public static readonly Status PermissionNotGranted = Of(StatusCode.FailedPrecondition, "permission is not granted to the role");
    public static readonly Status InvalidManagement = Of(StatusCode.InvalidArgument, "invalid auth management");
    public static readonly Status AuthNotEnabled = Of(StatusCode.FailedPrecondition, "authentication is not enabled");
    public static readonly Status AuthFailed = Of(StatusCode.InvalidArgument, "authentication failed, invalid user ID or password");
    public static readonly Status NoPasswordUser =
        new(StatusCode.Unknown, "auth: authentication failed, password was given for no password user");

    public static readonly Status InvalidDowngradeTarget = Of(StatusCode.InvalidArgument, "invalid downgrade target version");
    public static readonly Status DowngradeInProgress = Of(StatusCode.FailedPrecondition, "cluster has a downgrade job in progress");

    public static readonly Status ApplierBehind = Of(StatusCode.Unavailable, "request timed out, waiting for the applied index took too long");
    public static readonly Status SessionExpired = new(StatusCode.Unknown, "mutex: session is expired");
    public static readonly Status ElectionNotLeader = new(StatusCode.Unknown, "election: not leader");
    public static readonly Status ElectionNoLeader = new(StatusCode.Unknown, "election: no leader");

    private static readonly Status[] Outages =
    [
        NoLeader, TooManyRequests, DeadlineExceeded, ApplierBehind,
        Of(StatusCode.Unavailable, "leader changed"),
        Of(StatusCode.Unavailable, "server stopped"),
        Of(StatusCode.Unavailable, "request timed out"),
        Of(StatusCode.Unavailable, "request timed out, possibly due to previous leader failure"),
        Of(StatusCode.Unavailable, "request timed out, possibly due to connection lost"),
        Of(StatusCode.Unknown, "request timed out, leader transfer took too long"),
        new(StatusCode.Unknown, "not a primary lessor"),
        new(StatusCode.Unavailable, "netcd: this member is in quarantine; use another"),
    ];

    private static readonly Status[] OfCaller = [UserEmpty, UserNotFound, PermissionDenied, InvalidToken, OldAuthRevision];

    private static readonly Status[] OfInnerCalls =
        [.. Outages, .. OfCaller, Compacted, NoSpace, Corrupt, LeaseNotFound, NotCapable, Learner];

    /// <summary>Whether an error says that the cluster could not do its work, whatever the request was.</summary>
    public static bool IsOutage(Status status) => Array.IndexOf(Outages, status) >= 0;

    /// <summary>Whether a write with this error may still take effect.</summary>
    public static bool LeavesOpen(Status status) => IsOutage(status) && status != NoLeader && status != TooManyRequests;

    public static bool RefusesCaller(Status status) => Array.IndexOf(OfCaller, status) >= 0;

    /// <summary>Gives an error its code back, which locks and elections lose.</summary>
    public static Status WithCode(Status status) =>
        status.Code == StatusCode.Unknown ? Array.Find(OfInnerCalls, known => known.Message == status.Message) ?? status : status;

    private static Status Of(StatusCode code, string text) => new(code, "etcdserver: " + text);
}
