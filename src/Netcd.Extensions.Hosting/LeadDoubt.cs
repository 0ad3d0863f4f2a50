using Netcd.Client;
using Netcd.Proto.Mvcc;

namespace Netcd.Extensions.Hosting;

/// <summary>
/// Tells a candidate that it may have lost its place. A session says so only when the TTL has passed, and by then the
/// next leader may be at work. It also misses a key that somebody has deleted.
/// </summary>
internal sealed class LeadDoubt(EtcdClient client, int ttlSeconds) : IAsyncDisposable
{
    // The client renews a lease after a third of the TTL, and turns to another member after three fifths.
    private const double TtlShare = 0.8;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // The time runs from before the lease is granted.
    private readonly CancellationTokenSource _doubt =
        new(TimeSpan.FromSeconds(ttlSeconds * TtlShare), client.Options.Time);

    private readonly List<Task> _followers = [];

    public CancellationToken Token => _doubt.Token;

    public void FollowLease(long lease) => _followers.Add(DoubtAfterAsync(UntilExpiredAsync(lease)));

    public void FollowKey(EtcdBytes key, long created) =>
        _followers.Add(DoubtAfterAsync(UntilDeletedAsync(key, created)));

    public async ValueTask DisposeAsync()
    {
        await _doubt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_followers);
        _doubt.Dispose();
    }

    // Whatever ends a follower leaves the lead unguarded.
    private async Task DoubtAfterAsync(Task follower)
    {
        await follower.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _doubt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task UntilExpiredAsync(long lease)
    {
        await foreach (var renewal in client.Leases.KeepAliveAsync(lease, Token))
        {
            _doubt.CancelAfter(TimeSpan.FromSeconds(renewal.TTL * TtlShare));
        }
    }

    private async Task UntilDeletedAsync(EtcdBytes key, long created)
    {
        while (true)
        {
            try
            {
                var read = await client.Kv.GetAsync(key, null, Token);
                if (read.Kvs is not [var own] || own.CreateRevision != created)
                {
                    return;
                }

                var later = new WatchOptions { StartRevision = read.Header.Revision + 1 };
                await foreach (var batch in client.WithRequireLeader().Watch.WatchAsync(key, later, Token))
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
                await Task.Delay(RetryPause, client.Options.Time, Token);
            }
        }
    }
}
