namespace Netcd.Client;

/// <summary>Grants leases and keeps them alive. <see cref="LeaseClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// leases.GrantAsync(10).Returns(new LeaseGrantResponse { ID = 7, TTL = 10 });
/// </code>
/// </example>
public interface ILeaseClient
{
    /// <summary>
    /// Grants a lease. If the client repeats the call, there may be a second lease, which expires unused.
    /// </summary>
    /// <param name="ttl">Time to live in seconds.</param>
    /// <param name="id">The lease's ID; 0 lets the server choose one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<LeaseGrantResponse> GrantAsync(long ttl, long id = 0, CancellationToken cancellationToken = default);

    /// <summary>Revokes a lease and deletes its keys.</summary>
    Task<LeaseRevokeResponse> RevokeAsync(long id, CancellationToken cancellationToken = default);

    /// <summary>Returns the remaining time of a lease; its TTL is -1 if the lease does not exist.</summary>
    /// <param name="id">The lease's ID.</param>
    /// <param name="withKeys">Whether to return the lease's keys.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<LeaseTimeToLiveResponse> TimeToLiveAsync(
        long id, bool withKeys = false, CancellationToken cancellationToken = default);

    /// <summary>Returns all leases.</summary>
    Task<LeaseLeasesResponse> LeasesAsync(CancellationToken cancellationToken = default);

    /// <summary>Renews a lease once.</summary>
    /// <exception cref="EtcdException">The lease does not exist (<see cref="EtcdErrors.LeaseNotFound"/>), or the call
    /// failed.</exception>
    Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(long id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Keeps a lease alive until the returned object is disposed or the lease has expired. The client renews it after a
    /// third of its TTL, and uses another endpoint if one fails.
    /// </summary>
    ILeaseKeepAlive KeepAlive(long id);

    /// <summary>
    /// Keeps a lease alive while the caller reads the returned sequence of answers. The sequence ends when the lease
    /// has expired.
    /// </summary>
    IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(long id, CancellationToken cancellationToken = default);
}
