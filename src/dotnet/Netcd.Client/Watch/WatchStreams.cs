using System.Threading.Channels;
using Netcd.Client.Calls;
using Netcd.Client.Endpoints;
using Netcd.Client.Namespaces;
using Netcd.Grpc.Client;

namespace Netcd.Client.Watch;

/// <summary>
/// Opens one stream after the other for the watchers that share it (client/v3/watch.go). When a stream breaks, the
/// watches are created again on the next one, starting after the last revision that was queued for each reader.
/// </summary>
internal sealed class WatchStreams(
    RetryingCaller caller, EtcdClientOptions options, CallSettings settings) : IAsyncDisposable
{
    private const string Path = "/etcdserverpb.Watch/Watch";
    private const int RefusalsMax = 3;

    // The message around a create request, and the start revision that it gets later.
    private const int AddedBytesMax = 6 + 11;

    private readonly WatchTable _table = new(options.WatchBatchesMax, options.WatchBytesMax);
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _work = new(0);
    private readonly Lock _lock = new();
    private CancellationTokenSource? _stream;
    private Task _run = Task.CompletedTask;

    /// <summary>Whether there are no watchers.</summary>
    public bool IsIdle => _table.IsEmpty;

    /// <summary>Adds a watcher. The server creates its watch as soon as there is a stream.</summary>
    public EtcdWatcher Begin(WatchCreateRequest request, KeySpace? keySpace, bool createdNotify)
    {
        request.WatchId = 0;
        var watcher = new EtcdWatcher(this, request, keySpace, createdNotify);

        // A request that cannot be sent would hold up those of all later watchers.
        if (request.CalculateSize() + AddedBytesMax is var bytes && bytes > options.SendBytesMax)
        {
            watcher.State = WatcherState.Ended;
            watcher.Complete(new EtcdException(
                StatusCode.ResourceExhausted,
                $"trying to send message larger than max ({bytes} vs. {options.SendBytesMax})"));
            return watcher;
        }

        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, typeof(EtcdClient));
            if (_table.Add(watcher))
            {
                _work.Release();
            }

            if (_run.IsCompleted)
            {
                _run = Task.Run(RunAsync);
            }
        }

        return watcher;
    }

    /// <summary>Requests a progress notification as soon as all watches have been created.</summary>
    public Task RequestProgressAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return _table.RequestProgress()
            ? Task.CompletedTask
            : throw new InvalidOperationException("no stream found for context");
    }

    public void Taken(EtcdWatcher watcher, WatchResponse batch) => _table.Taken(watcher, batch);

    /// <summary>Ends a watcher, and cancels its watch at the server.</summary>
    public void End(EtcdWatcher watcher, Exception? problem)
    {
        if (!_table.Remove(watcher))
        {
            return;
        }

        lock (_lock)
        {
            // This was the last watcher, so close the stream. The next watcher opens another one.
            if (_table.IsEmpty)
            {
                _ = _stream?.CancelAsync();
            }
        }

        watcher.Complete(problem);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Task run;
        lock (_lock)
        {
            run = _run;
        }

        await run.ConfigureAwait(false);
        EndAll(new ObjectDisposedException(nameof(EtcdClient)));
        _stop.Dispose();
        _work.Dispose();
    }

    private async Task RunAsync()
    {
        var (pauses, refusals) = (new StreamPauses(), 0);
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                // A watcher that was added while the others were being ended was not the first, and gave no signal.
                if (_table.IsEmpty)
                {
                    await _work.WaitAsync(_stop.Token).ConfigureAwait(false);
                }

                while (!_table.IsEmpty)
                {
                    var began = options.Time.GetTimestamp();
                    var problem = await ServeAsync().ConfigureAwait(false);
                    if (problem is not null && IsFinal(problem))
                    {
                        EndAll(RetryingCaller.Translated(problem));
                        break;
                    }

                    if (problem?.Status.Message == EtcdErrors.NoLeader)
                    {
                        await caller.PauseForLeaderAsync(++refusals, settings, _stop.Token).ConfigureAwait(false);
                    }

                    var pause = pauses.After(options.Time.GetElapsedTime(began));
                    await Task.Delay(pause, options.Time, _stop.Token).ConfigureAwait(false);
                }
            }
            catch (Exception problem)
            {
                // Usually no token could be obtained: the password is wrong, or no member answered in time. Whatever it
                // is, readers must not wait for a stream that nobody opens. Disposing ends them itself.
                if (!_stop.IsCancellationRequested)
                {
                    EndAll(problem);
                }
            }
        }
    }

    // As in etcd's client, a watch survives only the loss of its member. Learners and members that have just started
    // reject every watch, and some releases do so with a misleading code.
    private bool IsFinal(GrpcException problem) =>
        problem.Status.Message is not (EtcdErrors.NotSupportedForLearner or EtcdErrors.NotCapable)
        && (problem.Code is not (StatusCode.Unavailable or StatusCode.Internal)
            || (problem.Status.Message == EtcdErrors.NoLeader && !settings.WaitsForLeader));

    /// <summary>Opens a stream and serves it until it ends. Returns null if it ended without an error, because the
    /// last watcher left, or because its endpoint was abandoned.</summary>
    private async Task<GrpcException?> ServeAsync()
    {
        using var stream = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var outgoing = Channel.CreateUnbounded<WatchRequest>(new UnboundedChannelOptions { SingleReader = true });
        var sending = Task.CompletedTask;
        try
        {
            lock (_lock)
            {
                _stream = stream;
            }

            var (call, endpoint) = await caller.OpenAsync(Path, WatchResponse.Parser, settings, stream.Token)
                .ConfigureAwait(false);
            var isMovable = settings.Endpoint is null;
            using (call)
            using (isMovable ? endpoint.Abandoned.Register(stream.Cancel) : default)
            using (isMovable && settings.Failover is { WatchCheckInterval: var interval }
                ? caller.Monitor.SuspectEvery(interval, endpoint)
                : null)
            {
                _table.Attach(outgoing.Writer);
                sending = SendAsync(call, outgoing.Reader, stream.Token);
                return await ReceiveAsync(call, endpoint, stream.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            _table.Detach();
            lock (_lock)
            {
                _stream = null;
            }

            outgoing.Writer.Complete();
            await stream.CancelAsync().ConfigureAwait(false);
            await sending.ConfigureAwait(false);
        }
    }

    private async Task<GrpcException?> ReceiveAsync(
        StreamingCall<WatchResponse> call, EndpointState endpoint, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var response in call.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                caller.Succeeded(endpoint);
                if (await TakeAsync(response, cancellationToken).ConfigureAwait(false))
                {
                    continue;
                }

                // The next stream will use a new token.
                return null;
            }

            return null;
        }
        catch (GrpcException problem)
        {
            caller.Ended(endpoint, problem);
            return problem;
        }
    }

    private static async Task SendAsync(
        StreamingCall<WatchResponse> call, ChannelReader<WatchRequest> outgoing, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var request in outgoing.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                await call.WriteAsync(request, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or ChannelClosedException
            or ObjectDisposedException or GrpcException)
        {
            // The stream has ended. The receiving loop reports the reason.
        }
    }

    /// <summary>Handles one answer. Returns false if the stream has to be opened again with another token.</summary>
    private async ValueTask<bool> TakeAsync(WatchResponse response, CancellationToken cancellationToken)
    {
        var (ended, problem) = _table.Take(response);
        if (ended is null)
        {
            return true;
        }

        if (problem is not null && IsTokenRefused(problem) && ended.Refusals++ < RefusalsMax)
        {
            _table.Retry(ended);
            await Task.Delay(options.RetryPause, options.Time, cancellationToken).ConfigureAwait(false);
            return false;
        }

        End(ended, problem);
        return true;
    }

    private bool IsTokenRefused(EtcdException refusal) =>
        options is { Username.Length: > 0, Token: null }
        && (refusal.Description.Contains(EtcdErrors.InvalidAuthToken, StringComparison.Ordinal)
            || refusal.Description.Contains(EtcdErrors.AuthOldRevision, StringComparison.Ordinal));

    private void EndAll(Exception problem)
    {
        foreach (var watcher in _table.All)
        {
            End(watcher, problem);
        }
    }
}
