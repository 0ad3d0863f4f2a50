using Netcd.Base;
using Netcd.Client.Concurrency;

namespace Netcd.Client;

/// <summary>
/// A lease that is kept alive, for locks and elections. If the process dies, the lease expires, which releases the
/// session's locks and withdraws its candidates.
/// </summary>
/// <example>
/// <code>
/// await using var session = await EtcdSession.OpenAsync(client, ttlSeconds: 10);
/// var mutex = new EtcdLock(session, "jobs");
/// await mutex.LockAsync();
/// </code>
/// </example>
public sealed class EtcdSession : IAsyncDisposable
{
    private readonly LeaseKeepAlive _keepAlive;
    // Upper limit for the time that disposing waits for the lease to be revoked.
    private const long EndSecondsMax = 24 * 60 * 60;

    private readonly long _ttlSeconds;
    private int _isOrphaned;

    private EtcdSession(EtcdClient client, LeaseKeepAlive keepAlive, long ttlSeconds)
    {
        Client = client;
        Failover = ClaimGuard.FailoverOf(client, ttlSeconds);
        _keepAlive = keepAlive;
        _ttlSeconds = ttlSeconds;
    }

    /// <summary>The client that the session uses.</summary>
    public EtcdClient Client { get; }

    /// <summary>The ID of the session's lease.</summary>
    public long Lease => _keepAlive.Id;

    /// <summary>Canceled when the lease has expired or is no longer kept alive.</summary>
    public CancellationToken Lost => _keepAlive.Lost;

    /// <summary>The view of the client for the calls and watches of locks and elections.</summary>
    internal EtcdClient Failover { get; }

    /// <summary>The keys of the session's locks and elections, which all of its tasks share.</summary>
    internal KeyClaims<EtcdBytes> Claims { get; } = new(remembersOwners: true);

    /// <summary>Grants a lease, unless one is given, and keeps it alive.</summary>
    /// <param name="client">The client.</param>
    /// <param name="ttlSeconds">Time in seconds after which the session of a dead process expires.</param>
    /// <param name="lease">An existing lease to use; 0 grants a new one.</param>
    /// <param name="cancellationToken">Cancels opening the session.</param>
    public static async Task<EtcdSession> OpenAsync(
        EtcdClient client, long ttlSeconds = 60, long lease = 0, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ttlSeconds);
        if (lease == 0)
        {
            var answer = await client.WithFailover().Leases.GrantAsync(ttlSeconds, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            lease = answer.ID;
        }

        return new EtcdSession(client, client.Leases.KeepAlive(lease), ttlSeconds);
    }

    /// <summary>Stops keeping the lease alive, so that it expires after its TTL.</summary>
    public ValueTask OrphanAsync()
    {
        Interlocked.Exchange(ref _isOrphaned, 1);
        return _keepAlive.DisposeAsync();
    }

    /// <summary>Ends the session and revokes its lease. If revoking fails, the lease expires after its TTL.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isOrphaned, 1) != 0)
        {
            return;
        }

        await _keepAlive.DisposeAsync().ConfigureAwait(false);
        try
        {
            var limit = TimeSpan.FromSeconds(Math.Min(_ttlSeconds, EndSecondsMax));
            await Failover.WithTimeout(limit).Leases.RevokeAsync(Lease)
                .ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is EtcdException or ObjectDisposedException)
        {
            // The lease has already expired, or will expire by itself.
        }
    }
}
