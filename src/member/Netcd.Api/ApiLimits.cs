using Netcd.Base.TestBuilds;

namespace Netcd.Api;

/// <summary>Limits of the API, each with its reason.</summary>
internal static class ApiLimits
{
    /// <summary>
    /// Maximum depth of nested transactions. The default limit of 128 operations allows 128 levels. Beyond 256, the
    /// recursive validation and application could exhaust the stack of a pool thread.
    /// </summary>
    public const int TxnDepthMax = 256;

    /// <summary>
    /// Size of a part of a backup, as in etcd (snapshotSendBufferSize in server/etcdserver/api/v3rpc/maintenance.go).
    /// </summary>
    public const int SnapshotChunkBytes = 32 * 1024;

    /// <summary>
    /// Maximum number of leases on one stream that wait for their renewal, which takes about 10 MB. A client that keeps
    /// more leases alive over one stream is disconnected.
    /// </summary>
    public const int KeepAlivesPending = 256 * 1024;

    /// <summary>
    /// Number of waiting leases on one stream from which repeated requests for the same lease are answered together.
    /// </summary>
    public const int KeepAlivesInOrder = 1024;

    /// <summary>
    /// Number of renewals of one stream that a follower requests from the leader at once, each over its own connection.
    /// </summary>
    public const int RenewalsAtOnce = 4;

    /// <summary>
    /// Maximum number of waiting requests on a watch stream, and of answers that the client has not read. A client with
    /// more is disconnected. This takes about 10 MB. A client that creates as many watchers at once, but reads, never
    /// reaches the limit. Nor does one that cancels all its watchers, however many.
    /// </summary>
    public const int WatchRequestsPending = 64 * 1024;

    /// <summary>
    /// Maximum number of calls that wait for the database file at once, each on its own thread: hashes, and the first
    /// parts of backups.
    /// </summary>
    public const int DiskThreads = 4;

    /// <summary>Maximum number of such calls that wait for a thread. Further ones are rejected.</summary>
    public const int DiskCallsWaiting = 1024;

    /// <summary>
    /// Maximum number of passwords that wait to be hashed, which is about a minute's work. Further logins are rejected.
    /// </summary>
    public const int PasswordsPending = 1024;

    /// <summary>
    /// Number of logins remembered in each of the two generations. Each takes 32 bytes and a few pointers.
    /// </summary>
    public const int LoginsRemembered = 4096;

    /// <summary>Maximum number of attempts for a login if users or roles change in the meantime.</summary>
    public const int LoginAttempts = 8;

    /// <summary>
    /// Maximum number of calls that wait until their token can be checked, and maximum size of their requests.
    /// </summary>
    public const int TokenWaitsMax = 10_000;

    /// <inheritdoc cref="TokenWaitsMax"/>
    public const long TokenWaitBytesMax = 64L * 1024 * 1024;

    /// <summary>
    /// Maximum size of the requests on one stream that wait behind one whose token cannot be checked yet. This is
    /// enough for thousands of watches. A client that sends more is disconnected.
    /// </summary>
    public const int HeldBytesMax = 256 * 1024;

    /// <summary>
    /// Maximum time to wait for another leader, whatever the client's deadline. Raft aborts a transfer after an
    /// election timeout, which is at most 50 s.
    /// </summary>
    public static readonly TimeSpan MoveLeaderMax = TimeSpan.FromMinutes(1);

    /// <summary>Maximum time that a call waits until its token can be checked: as long as a request may take.</summary>
    public static readonly TimeSpan TokenWaitLimit = TimeSpan.FromSeconds(7);

    /// <summary>Interval of the checks whether calls must still wait for their token.</summary>
    public static readonly TimeSpan TokenWaitRound = TimeSpan.FromMilliseconds(5);

    /// <summary>Maximum number of long reads that wait for a thread. Further ones are rejected.</summary>
    public const int LongReadsWaiting = 100_000;

    /// <summary>
    /// Maximum number of long reads that run at once. There are more than processors, so that a few very long reads do
    /// not hold up all lists.
    /// </summary>
    public static int LongReadThreads => Knob.Of(Math.Max(16, 2 * Environment.ProcessorCount), least: 1);

    /// <summary>Maximum number of threads for short work.</summary>
    public static int ShortWorkThreads => Knob.Of(Math.Max(2, Environment.ProcessorCount), least: 1);

    /// <summary>
    /// How long the raft loop or the applier answers brief reads in one step. It leaves the remaining ones to workers.
    /// </summary>
    public static int LoopReadMilliseconds => Knob.Of(5, least: 0);

    /// <summary>Maximum length of a request that those loops carry out.</summary>
    public const int LoopReadBytesMax = 32 * 1024;

    /// <summary>
    /// A hash deliberately takes tens of milliseconds of CPU time. Half of the processors remain free for other
    /// requests.
    /// </summary>
    public static int PasswordThreads => Knob.Of(Math.Max(1, Environment.ProcessorCount / 2), least: 1);
}
