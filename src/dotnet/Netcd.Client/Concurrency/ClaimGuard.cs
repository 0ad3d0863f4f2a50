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
    private const int CheckSecondsMax = 10;
    private const int SecondsMax = 24 * 24 * 60 * 60;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // Nobody waits a whole TTL for a cluster that is away. The attempts are short, because a request that a member has
    // passed to a failed leader gets no answer for seven seconds.
    private const int RevocationsMax = 2;
    private static readonly TimeSpan RevocationLimit = TimeSpan.FromSeconds(2.5);

    // More attempts follow in the background, for about ten minutes. A new leader restarts the TTL, and the next holder
    // would wait for all of it.
    private const int LateRevocationsMax = 60;
    private static readonly TimeSpan LateRevocationLimit = TimeSpan.FromSeconds(10);

    private readonly EtcdClient _client;

    // It is never disposed, which would drop callbacks that have not run yet. Canceling ends its timer.
    private readonly CancellationTokenSource _doubt;
    private readonly TaskCompletionSource _renewed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isDisposed;

    private ClaimGuard(EtcdClient client, EtcdSession session, LeaseKeepAlive renewals)
    {
        (Session, _client) = (session, client);
        _doubt = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _client.Options.Time);
        _ = DoubtAfterAsync(UntilExpiredAsync(renewals));
    }

    public EtcdSession Session { get; }

    /// <summary>Canceled when the claim is in doubt, or has ended.</summary>
    public CancellationToken Doubt => _doubt.Token;

    /// <summary>Returns a view whose watches leave a silent member well within the TTL.</summary>
    public static EtcdClient FailoverOf(EtcdClient client, long ttlSeconds) => client.WithFailover(
        new FailoverOptions { WatchCheckInterval = TimeSpan.FromSeconds(Math.Min(ttlSeconds / 3.0, CheckSecondsMax)) });

    /// <summary>Opens a session for one claim.</summary>
    /// <exception cref="InvalidOperationException">An ordinary key would keep the claim waiting for ever.</exception>
    public static async Task<ClaimGuard> OpenAsync(
        EtcdClient client, EtcdBytes name, long ttlSeconds, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ttlSeconds, TtlSecondsMin);
        client = FailoverOf(client, ttlSeconds);
        var oldest = GetOptions.FirstCreated with { Limit = 16 };
        var queue = await client.Kv.GetAsync((byte[])[.. name.Bytes.Span, (byte)'/'], oldest, cancellation)
            .ConfigureAwait(false);
        if (queue.Kvs.FirstOrDefault(static one => one.Lease == 0) is { } ordinary)
        {
            throw new InvalidOperationException(
                $"the key {GoText.Quote(ordinary.Key.ToStringUtf8())} would hold {GoText.Quote(name.ToString())} for "
                + "ever, because it lies under that name and has no lease: choose another name");
        }

        // The guard's holder comes before the session's, so that it gets the first answer.
        var lease = (await client.Leases.GrantAsync(ttlSeconds, 0, cancellation).ConfigureAwait(false)).ID;
        var renewals = client.Leases.KeepAlive(lease);
        var session = await EtcdSession.OpenAsync(client, ttlSeconds, lease, cancellation).ConfigureAwait(false);
        return new ClaimGuard(client, session, renewals);
    }

    /// <summary>
    /// Also doubts when the key that has won is deleted. It waits for the first renewal, because only that tells how
    /// long the lease lasts.
    /// </summary>
    public Task FollowAsync(EtcdBytes key, long created, CancellationToken cancellation)
    {
        _ = DoubtAfterAsync(UntilDeletedAsync(key, created));
        return _renewed.Task.WaitAsync(cancellation);
    }

    /// <summary>Ends the claim by revoking its lease.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _ = _doubt.CancelAsync();
        await Session.OrphanAsync().ConfigureAwait(false);
        if (!await TryRevokeAsync(RevocationsMax, RevocationLimit).ConfigureAwait(false))
        {
            _ = TryRevokeAsync(LateRevocationsMax, LateRevocationLimit);
        }
    }

    // Returns false if another attempt may help.
    private async Task<bool> TryRevokeAsync(int attempts, TimeSpan limit)
    {
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            try
            {
                await _client.WithTimeout(limit).Leases.RevokeAsync(Session.Lease).ConfigureAwait(false);
                return true;
            }
            catch (EtcdException problem) when (problem.Code is StatusCode.DeadlineExceeded or StatusCode.Unavailable)
            {
                // There is no quorum.
            }
            catch (Exception problem) when (problem is EtcdException or ObjectDisposedException)
            {
                // The lease has expired, or will.
                return true;
            }
        }

        return false;
    }

    // Whatever ends a follower leaves the claim unguarded.
    private async Task DoubtAfterAsync(Task follower)
    {
        await follower.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _doubt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task UntilExpiredAsync(LeaseKeepAlive renewals)
    {
        await using (renewals.ConfigureAwait(false))
        {
            await foreach (var renewal in renewals.ReadAllAsync(Doubt).ConfigureAwait(false))
            {
                var left = renewals.TimeLeft.TotalSeconds - (renewal.TTL * (1 - TtlShare));
                if (left <= 0)
                {
                    return;
                }

                _doubt.CancelAfter(TimeSpan.FromSeconds(Math.Min(left, SecondsMax)));
                _renewed.TrySetResult();
            }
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
                var changes = _client.Watch.WatchAsync(key, later, Doubt);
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
                // The history was compacted, or there is no quorum. The lease covers a longer outage.
                await Task.Delay(RetryPause, _client.Options.Time, Doubt).ConfigureAwait(false);
            }
        }
    }
}
