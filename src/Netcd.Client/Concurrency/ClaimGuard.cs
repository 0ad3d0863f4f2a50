using Netcd.Base.GoSyntax;
using Netcd.Proto.Mvcc;

namespace Netcd.Client.Concurrency;

/// <summary>
/// Tells the holder of a lock or a lead that it may have lost it. A session says so only when the TTL has passed, and
/// by then the next holder may be at work. It also misses a key that somebody has deleted. Netcd.Extensions.Hosting
/// compiles this file too.
/// </summary>
internal sealed class ClaimGuard : IAsyncDisposable
{
    /// <summary>The client renews leases only twice a second, which is too seldom for a shorter TTL.</summary>
    public const int TtlSecondsMin = 2;

    // The client renews a lease after a third of the TTL, and turns to another member after three fifths.
    private const double TtlShare = 0.8;
    private const int SecondsMax = 24 * 24 * 60 * 60;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // Nobody waits a whole TTL for a cluster that is away. The lease then expires by itself.
    private static readonly TimeSpan RevocationLimit = TimeSpan.FromSeconds(5);

    private readonly EtcdClient _client;

    // It is never disposed, which would drop callbacks that have not run yet. Canceling ends its timer.
    private readonly CancellationTokenSource _doubt;
    private int _isDisposed;

    private ClaimGuard(EtcdSession session, long ttlSeconds)
    {
        (Session, _client) = (session, session.Client);
        _doubt = new CancellationTokenSource(ShareOf(ttlSeconds), _client.Options.Time);
        _ = DoubtAfterAsync(UntilExpiredAsync());
    }

    public EtcdSession Session { get; }

    /// <summary>Canceled when the claim is in doubt, or has ended.</summary>
    public CancellationToken Doubt => _doubt.Token;

    /// <summary>Opens a session for one claim.</summary>
    /// <exception cref="InvalidOperationException">An ordinary key would keep the claim waiting for ever.</exception>
    public static async Task<ClaimGuard> OpenAsync(
        EtcdClient client, EtcdBytes name, long ttlSeconds, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ttlSeconds, TtlSecondsMin);
        var oldest = GetOptions.FirstCreated with { Limit = 16 };
        var queue = await client.Kv.GetAsync((byte[])[.. name.Bytes.Span, (byte)'/'], oldest, cancellation)
            .ConfigureAwait(false);
        if (queue.Kvs.FirstOrDefault(static one => one.Lease == 0) is { } ordinary)
        {
            throw new InvalidOperationException(
                $"the key {GoText.Quote(ordinary.Key.ToStringUtf8())} would hold {GoText.Quote(name.ToString())} for "
                + "ever, because it lies under that name and has no lease: choose another name");
        }

        return new ClaimGuard(
            await EtcdSession.OpenAsync(client, ttlSeconds, 0, cancellation).ConfigureAwait(false), ttlSeconds);
    }

    /// <summary>Also doubts when the key that has won is deleted.</summary>
    public void Follow(EtcdBytes key, long created) => _ = DoubtAfterAsync(UntilDeletedAsync(key, created));

    /// <summary>Ends the claim by revoking its lease.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _ = _doubt.CancelAsync();
        await Session.OrphanAsync().ConfigureAwait(false);
        try
        {
            await _client.WithTimeout(RevocationLimit).Leases.RevokeAsync(Session.Lease).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is EtcdException or ObjectDisposedException)
        {
            // The lease has expired, or will.
        }
    }

    private static TimeSpan ShareOf(long ttlSeconds) =>
        TimeSpan.FromSeconds(Math.Min(ttlSeconds, SecondsMax) * TtlShare);

    // Whatever ends a follower leaves the claim unguarded.
    private async Task DoubtAfterAsync(Task follower)
    {
        await follower.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _doubt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task UntilExpiredAsync()
    {
        await foreach (var renewal in _client.Leases.KeepAliveAsync(Session.Lease, Doubt).ConfigureAwait(false))
        {
            _doubt.CancelAfter(ShareOf(renewal.TTL));
        }
    }

    private async Task UntilDeletedAsync(EtcdBytes key, long created)
    {
        while (true)
        {
            try
            {
                var read = await _client.Kv.GetAsync(key, null, Doubt).ConfigureAwait(false);
                if (read.Kvs is not [var own] || own.CreateRevision != created)
                {
                    return;
                }

                var later = new WatchOptions { StartRevision = read.Header.Revision + 1 };
                var changes = _client.WithRequireLeader().Watch.WatchAsync(key, later, Doubt);
                await foreach (var batch in changes.ConfigureAwait(false))
                {
                    if (batch.Events.Any(static change => change.Type == Event.Types.EventType.Delete))
                    {
                        return;
                    }
                }
            }
            catch (EtcdException)
            {
                // The history was compacted, or the member is cut off. The lease covers a longer outage.
                await Task.Delay(RetryPause, _client.Options.Time, Doubt).ConfigureAwait(false);
            }
        }
    }
}
