using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Live;
using Netcd.Proto.EtcdServer;

namespace Netcd.Recording;

/// <summary>
/// Reads from one member in the background: the watch, the polls and the checks. If one fails, all end. The client's
/// own watch would resume on any member without a word, even if that belongs to a restored cluster.
/// </summary>
internal sealed class MemberFeeds : IAsyncDisposable
{
    private const int QueuedMax = 2;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private readonly Channel<ClusterNews> _news = Channel.CreateBounded<ClusterNews>(QueuedMax);
    private readonly CancellationTokenSource _stop = new();
    private readonly PollGate _gate = new();
    private readonly List<Task> _feeds = [];
    private readonly EtcdClient _member;
    private readonly SteadyClock _clock;
    private Task _alone = Task.CompletedTask;
    private volatile EtcdStream<WatchResponse>? _watch;

    public MemberFeeds(EtcdClient member, SteadyClock clock, ClusterMoment known)
    {
        (_member, _clock) = (member, clock);
        Leases = new LeasePoller(member, clock, known, _gate, _news.Writer);
    }

    public LeasePoller Leases { get; }

    /// <summary>The bytes that the watch has received, including those of a message that is not complete.</summary>
    public long WatchedBytes => _watch?.ReceivedBytes ?? 0;

    /// <summary>Canceled when the feeds end.</summary>
    public CancellationToken Ended => _stop.Token;

    /// <summary>
    /// Opens the watch, and then reads the member's state. In this order, the state belongs to the watched history.
    /// </summary>
    /// <param name="revision">Where the watch begins.</param>
    /// <param name="inFragments">
    /// Whether the member divides long messages. Go etcd takes minutes to divide the deletion of 100,000 keys.
    /// </param>
    /// <param name="cancellation">Stops the wait.</param>
    /// <exception cref="EtcdException">The member failed or refused.</exception>
    public async Task<SourceState> OpenAsync(long revision, bool inFragments, CancellationToken cancellation)
    {
        var created = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var all = ByteString.CopyFrom(0);
        var request = new WatchCreateRequest
        {
            Key = all,
            RangeEnd = all,
            StartRevision = revision,
            Fragment = inFragments,
        };
        var watching = WatchAsync(request, created, _stop.Token);
        Start(watching);
        try
        {
            var limit = _member.Options.CommandTimeout ?? TimeSpan.FromSeconds(5);
            await await Task.WhenAny(created.Task, watching).WaitAsync(limit, _clock.Time, cancellation);
        }
        catch (TimeoutException problem)
        {
            throw new EtcdException(StatusCode.DeadlineExceeded, "the member does not open a watch", problem);
        }

        return await SourceState.ReadAsync(_member, _clock, cancellation);
    }

    /// <summary>Starts the polls and the checks.</summary>
    public void Poll(EndpointPages pages, RecorderOptions options)
    {
        var access = new AccessMark(pages, options);
        long? quota = null;
        Start(Leases.PollAsync(_stop.Token));
        Start(Leases.AnswerAsync(_stop.Token));
        Start(RepeatAsync(TickInterval, static _ => Task.FromResult<ClusterNews>(new ClusterNews.Tick())));
        Start(RepeatAsync(CheckInterval, stop => _gate.SharedAsync(() => CheckAsync(stop), stop)));

        async Task<ClusterNews> CheckAsync(CancellationToken stop)
        {
            var state = await SourceState.ReadAsync(_member, _clock, stop);
            quota ??= state.QuotaBytes > 0 ? state.QuotaBytes : await MemberQuota.ReadAsync(pages, stop);
            return new ClusterNews.Checked(
                state with { QuotaBytes = quota.Value }, await access.ReadAsync(_member, state, stop));
        }
    }

    /// <summary>Makes a call while the polls and the checks wait. It ends with the feeds.</summary>
    public Task<T> CallAloneAsync<T>(Func<CancellationToken, Task<T>> call)
    {
        var calling = _gate.AloneAsync(() => call(_stop.Token), _stop.Token);
        _alone = calling;
        return calling;
    }

    /// <exception cref="EtcdException">A feed has failed, and all news before that were read.</exception>
    public IAsyncEnumerable<ClusterNews> ReadAllAsync(CancellationToken cancellation) =>
        _news.Reader.ReadAllAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_feeds);
        await _alone.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _gate.Dispose();
    }

    private void Start(Task feed) => _feeds.Add(feed.ContinueWith(
        ended => _news.Writer.TryComplete(ended.Exception?.InnerException), CancellationToken.None,
        TaskContinuationOptions.None, TaskScheduler.Default));

    private async Task RepeatAsync(TimeSpan pause, Func<CancellationToken, Task<ClusterNews>> read)
    {
        while (true)
        {
            await _news.Writer.WriteAsync(await read(_stop.Token), _stop.Token);
            await Task.Delay(pause, _clock.Time, _stop.Token);
        }
    }

    private async Task WatchAsync(WatchCreateRequest request, TaskCompletionSource created, CancellationToken stop)
    {
        using var stream = await _member.OpenStreamAsync("/etcdserverpb.Watch/Watch", WatchResponse.Parser, stop);
        _watch = stream;
        await stream.WriteAsync(new WatchRequest { CreateRequest = request }, stop);
        await foreach (var response in stream.ReadAllAsync(stop))
        {
            if (response is { Canceled: true, CompactRevision: 0 })
            {
                throw new EtcdException(
                    response.Created ? StatusCode.PermissionDenied : StatusCode.Unavailable,
                    $"the member canceled the watch of all keys: {response.CancelReason}");
            }

            created.TrySetResult();
            await _news.Writer.WriteAsync(new ClusterNews.Watched(response, _clock.Now()), stop);
        }

        throw new EtcdException(StatusCode.Unavailable, "the member ended the watch");
    }
}
