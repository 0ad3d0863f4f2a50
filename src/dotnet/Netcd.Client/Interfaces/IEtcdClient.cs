namespace Netcd.Client;

/// <summary>A client of an etcd cluster. <see cref="EtcdClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// client.Kv.GetStringAsync("greeting").Returns("hello");
/// </code>
/// </example>
public interface IEtcdClient : IAsyncDisposable, IDisposable
{
    /// <summary>Reads and writes keys.</summary>
    IKvClient Kv { get; }

    /// <summary>Grants leases and keeps them alive.</summary>
    ILeaseClient Leases { get; }

    /// <summary>Receives changes of keys.</summary>
    IWatchClient Watch { get; }

    /// <summary>Lists and changes the members of the cluster.</summary>
    IClusterClient Cluster { get; }

    /// <summary>Status, alarms, snapshots and other maintenance.</summary>
    IMaintenanceClient Maintenance { get; }

    /// <summary>Manages users and roles.</summary>
    IAuthClient Auth { get; }

    /// <summary>The endpoints in use.</summary>
    IReadOnlyList<string> Endpoints { get; }

    /// <summary>
    /// What the client ignores of its endpoints and their settings, such as certificates for <c>http://</c>. A client
    /// with logging logs these.
    /// </summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>The options that the client was created with.</summary>
    EtcdClientOptions Options { get; }

    /// <summary>Replaces the endpoints for new calls. Open streams stay where they are.</summary>
    void SetEndpoints(IEnumerable<string> endpoints);

    /// <summary>Sets the endpoints to the client addresses of all started voting members.</summary>
    Task SyncEndpointsAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the same client for keys with a prefix. The client adds the prefix to requests and removes it from
    /// answers.
    /// </summary>
    IEtcdClient InNamespace(EtcdBytes prefix);

    /// <summary>Returns the same client with another time limit for each call; null means no limit.</summary>
    IEtcdClient WithTimeout(TimeSpan? timeout);

    /// <summary>
    /// Returns the same client for callers that must not wait for an election: calls and watches fail with
    /// <see cref="EtcdErrors.NoLeader"/> if their member has no leader.
    /// </summary>
    IEtcdClient WithRequireLeader();

    /// <summary>
    /// Returns the same client for calls and watches that must not wait at a member that is cut off or paused. They
    /// move to a member that reaches a quorum, and wait for an election. A write that such a member may have received
    /// fails with Unavailable after about three seconds. Locks, elections and the other packages use this view.
    /// </summary>
    IEtcdClient WithFailover(FailoverOptions? options = null) => this;

    /// <summary>
    /// Returns the same client with <see cref="EtcdClientOptions.FailsFast"/> on: calls fail at once with Unavailable
    /// while no endpoint accepts connections.
    /// </summary>
    IEtcdClient WithFailFast();

    /// <summary>
    /// Returns the same client with all calls going to one endpoint, which need not be in <see cref="Endpoints"/>.
    /// </summary>
    IEtcdClient ForEndpoint(string endpoint);

    /// <summary>
    /// Returns the same client with another user's token, for programs that act for other users, such as proxies. The
    /// token is never renewed.
    /// </summary>
    IEtcdClient WithToken(string token);

    /// <summary>
    /// Logs in now, within the dial timeout, instead of with the first call, so that a wrong name or password is found
    /// early. Does nothing if the options name no user, or if authentication is off.
    /// </summary>
    /// <exception cref="EtcdException">The name or password is wrong, or no member answers.</exception>
    Task LogInAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits for a lock. It has a session of its own, so it also excludes the other tasks of this process. It works
    /// together with <see cref="EtcdLock"/> and with the locks of etcd's Go client.
    /// </summary>
    /// <param name="name">The lock's name. Keys that begin with it and a slash belong to the lock.</param>
    /// <param name="ttlSeconds">Time in seconds after which the lock of a dead process ends; at least 2.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="EtcdLockException">The session was lost while waiting.</exception>
    /// <exception cref="InvalidOperationException">A key without a lease lies under the name.</exception>
    Task<IHeldLock> LockAsync(EtcdBytes name, long ttlSeconds = 60, CancellationToken cancellationToken = default);

    /// <summary>Takes a lock like <see cref="LockAsync"/>, but returns null if another task holds it.</summary>
    Task<IHeldLock?> TryLockAsync(EtcdBytes name, long ttlSeconds = 60, CancellationToken cancellationToken = default);
}
