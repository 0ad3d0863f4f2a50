using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Watch;

/// <summary>
/// A Watch call. Its loop owns the watchers and handles the requests in order. Source: server/proxy/grpcproxy/watch.go.
/// </summary>
internal sealed class ProxyWatchCall : IStreamCall
{
    private const long InvalidWatchId = -1;
    private const string DuplicateIdReason = "mvcc: duplicate watch ID provided on the WatchStream";

    private const int BriefWatchersMax = 256;

    // The members drop a progress request while any watch on the proxy's stream reads history, even another client's.
    // It is repeated after these pauses.
    private static readonly TimeSpan FirstAskPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestAskPause = TimeSpan.FromSeconds(5);

    private readonly ProxyWatchMethod _method;
    private readonly CallOutput _call;
    private readonly WatchOutput _output;
    private readonly ForwardedCaller _caller;
    private readonly CancellationTokenSource _over;
    private readonly WatchTurns _turns;
    private readonly Task _running;

    // The requests of the client, which the loop parses. Null only wakes the loop. OnMessage limits them.
    private readonly Channel<byte[]?> _requests = Channel.CreateUnbounded<byte[]?>();

    // As at a member, a watcher that has ended keeps its ID until the client cancels it.
    private readonly Dictionary<long, ProxyWatcher> _watchers = [];

    // The watchers whose progress the current progress request may still need.
    private readonly Queue<ProxyWatcher> _unconfirmed = [];

    // The watcher of the last create request, which may not be answered yet.
    private ProxyWatcher? _newest;
    private long _requestBytes;
    private long _nextId;
    private volatile int _watchersMost;
    private int _isRoom;
    private volatile bool _isProgressAsked;
    private bool _isProgressWanted;
    private int _isAskDue;
    private int _isWoken;
    private TimeSpan _askPause;
    private ITimer? _askTimer;

    /// <param name="method">The state that all calls share.</param>
    /// <param name="output">Receives the responses.</param>
    /// <param name="caller">The caller's metadata.</param>
    /// <param name="over">Canceled when the call has ended.</param>
    public ProxyWatchCall(
        ProxyWatchMethod method, CallOutput output, ForwardedCaller caller, CancellationTokenSource over)
    {
        _over = over;
        _method = method;
        _call = output;
        _output = new WatchOutput(output) { Progressed = OnProgress };
        _caller = caller;
        _turns = method.TurnsOf(output);
        _running = RunAsync();
    }

    /// <summary>Number of requests that may wait, beside one for each watcher.</summary>
    public int RequestsMax { get; init; } = ProxyLimits.WatchRequestsMax;

    /// <summary>How many times the loop has checked a watcher for an answer to a progress request.</summary>
    public long ProgressChecks { get; private set; }

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        _call.Received();
        if (_requests.Reader.Count - _watchersMost >= RequestsMax
            || Interlocked.Add(ref _requestBytes, message.Length) > ProxyLimits.WatchRequestBytesMax
            || !_requests.Writer.TryWrite(message.ToArray()))
        {
            _call.Finish(CallStatus.TooManyRequests);
        }
    }

    public void OnHalfClose()
    {
        // As at a member, the watches go on until the client cancels the call.
    }

    public void OnWritable()
    {
        if (_output.SendWaiting())
        {
            Volatile.Write(ref _isRoom, 1);
            Wake();
        }
    }

    public void OnClosed(StreamCloseReason reason)
    {
        _call.Closed(reason);
        _ = CloseAsync();
    }

    private async Task CloseAsync()
    {
        await _turns.Closing.WaitAsync(CancellationToken.None);
        try
        {
            // Otherwise the loop could continue on the socket thread, and remove all watchers there.
            await _over.CancelAsync();
            _requests.Writer.TryComplete();
            await _running;
        }
        finally
        {
            _turns.Closing.Release();
        }
    }

    private async Task RunAsync()
    {
        try
        {
            var taken = 0L;
            await foreach (var request in _requests.Reader.ReadAllAsync(_over.Token))
            {
                Interlocked.Exchange(ref _isWoken, 0);
                if (Interlocked.Exchange(ref _isRoom, 0) != 0)
                {
                    GoOn();
                }

                if (request is not null)
                {
                    // The reader checks for cancellation only when the queue is empty.
                    _over.Token.ThrowIfCancellationRequested();
                    Interlocked.Add(ref _requestBytes, -request.Length);
                    await TakeAsync(WatchRequest.Parser.ParseFrom(request));
                }

                if (++taken % WatchTurns.AtOnce == 0)
                {
                    await Task.Yield();
                }

                await ThreadForWatchers();

                // Asking visits every watcher, so the requests that wait share one round.
                if (_isProgressWanted && _requests.Reader.Count == 0)
                {
                    _isProgressWanted = false;
                    await AskProgressAsync();
                }

                if (_isProgressAsked && TryAnswerProgress())
                {
                    _isProgressAsked = false;
                }

                if (Interlocked.Exchange(ref _isAskDue, 0) != 0 && _isProgressAsked)
                {
                    await AskMembersAsync();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The client has canceled the call.
        }
        catch (InvalidProtocolBufferException problem)
        {
            _call.Finish(GrpcErrors.StreamUnmarshal(new ProtoException(problem.Message)));
        }
        catch (Exception problem)
        {
            _call.Finish(CallStatus.OfMade(problem));
        }
        finally
        {
            await RemoveWatchersAsync();
        }
    }

    private async Task RemoveWatchersAsync()
    {
        if (_askTimer is not null)
        {
            await _askTimer.DisposeAsync();
        }

        // Each removal may queue the end of a watch on the pool. Yielding waits until that work is done.
        foreach (var (number, watcher) in _watchers.Values.Index())
        {
            _method.Hub.Remove(watcher);
            if (number % WatchTurns.AtOnce == 0)
            {
                await Task.Yield();
            }
        }
    }

    // Work for many watchers or requests must not keep a thread of the pool.
    private Workers ThreadForWatchers() =>
        _watchers.Count + _requests.Reader.Count > BriefWatchersMax ? Workers.Connections : Workers.None;

    // Lets watchers that were set aside continue where they stopped.
    private void GoOn()
    {
        foreach (var watcher in _output.TakeAside())
        {
            if (!watcher.IsOver)
            {
                _method.Hub.Add(watcher);
            }
        }
    }

    private async Task TakeAsync(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                await SettleNewestAsync();
                Cancel(request.CancelRequest.WatchId);
                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                _isProgressWanted = true;
                break;
            default:
                _method.Log.Error("not supported request type by gRPC proxy");
                break;
        }
    }

    private async Task AskProgressAsync()
    {
        _unconfirmed.Clear();
        foreach (var watcher in _watchers.Values)
        {
            watcher.Progress = null;
            _unconfirmed.Enqueue(watcher);
        }

        _isProgressAsked = true;
        _askPause = FirstAskPause;
        await AskMembersAsync();
    }

    // The progress of each watcher wakes the loop, so this continues at the watcher that it waited for last time.
    private bool TryAnswerProgress()
    {
        while (_unconfirmed.TryPeek(out var watcher))
        {
            ProgressChecks++;
            if (watcher.Progress is null && !_output.IsEnded(watcher))
            {
                return false;
            }

            _unconfirmed.Dequeue();
        }

        return _output.TryAnswerProgress(_watchers.Values);
    }

    private async Task AskMembersAsync()
    {
        _askTimer ??= _method.Time.CreateTimer(
            _ =>
            {
                Volatile.Write(ref _isAskDue, 1);
                Wake();
            },
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        _askTimer.Change(_askPause, Timeout.InfiniteTimeSpan);
        _askPause = _askPause * 2 < LongestAskPause ? _askPause * 2 : LongestAskPause;
        await _method.Hub.RequestProgressAsync(
            _watchers.Values.Where(static watcher => watcher.Progress is null), _over.Token);
    }

    private void OnProgress()
    {
        if (_isProgressAsked)
        {
            Wake();
        }
    }

    // One signal at a time, because the signals of many watchers would fill the queue and end the call.
    private void Wake()
    {
        if (Interlocked.Exchange(ref _isWoken, 1) == 0)
        {
            _requests.Writer.TryWrite(null);
        }
    }

    private async Task CreateAsync(WatchCreateRequest request)
    {
        var (header, refusal) = await CheckAsync(request);
        await SettleNewestAsync();
        if (refusal is not null)
        {
            Refuse(refusal, header);
        }
        else if (!new KeyInterval(request.Key, request.RangeEnd).IsValid)
        {
            Refuse("", header);
        }
        else if (request.WatchId != 0 && _watchers.ContainsKey(request.WatchId))
        {
            Refuse(DuplicateIdReason, header);
        }
        else
        {
            Add(new ProxyWatcher(_output, PickId(request.WatchId), request, _caller) { KnownHeader = header });
        }
    }

    // Returns a member's header, and the reason if the watch is not allowed.
    private async Task<(ResponseHeader Header, string? Refusal)> CheckAsync(WatchCreateRequest request)
    {
        if (request.StartRevision < 0)
        {
            return (await _method.Headers.GetAsync(_over.Token), EtcdErrors.Compacted);
        }

        await _turns.Creating.WaitAsync(_over.Token);
        try
        {
            return ((await _method.CheckAsync(request, _caller, _over.Token)).Header ?? new ResponseHeader(), null);
        }
        catch (EtcdException problem)
        {
            return (await _method.Headers.GetAsync(_over.Token), problem.Message);
        }
        finally
        {
            _turns.Creating.Release();
        }
    }

    // Requests are answered in order, because a refusal has no ID by which the client could find its request.
    private async Task SettleNewestAsync()
    {
        if (_newest is { } newest)
        {
            await newest.Answered.WaitAsync(_over.Token);
            _newest = null;
            if (newest.IsRefused)
            {
                _watchers.Remove(newest.Id);
            }
        }
    }

    private long PickId(long requested)
    {
        if (requested != 0)
        {
            return requested;
        }

        while (_watchers.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    private void Add(ProxyWatcher watcher)
    {
        _watchers[watcher.Id] = _newest = watcher;
        _watchersMost = Math.Max(_watchersMost, _watchers.Count);
        if (_isProgressAsked)
        {
            _unconfirmed.Enqueue(watcher);
            DropCanceledUnconfirmed();
        }

        _method.Hub.Add(watcher);
        _method.Log.Debug("create watcher", ("watcherId", watcher.Id));
    }

    // A request can wait for a watcher in the future without end, while the client creates and cancels others.
    private void DropCanceledUnconfirmed()
    {
        if (_unconfirmed.Count > 2 * _watchers.Count)
        {
            _unconfirmed.Clear();
            foreach (var watcher in _watchers.Values)
            {
                _unconfirmed.Enqueue(watcher);
            }
        }
    }

    private void Cancel(long id)
    {
        if (_watchers.Remove(id, out var watcher))
        {
            _method.Hub.Remove(watcher);
            watcher.SendCanceled("", 0, null);
        }

        _method.Log.Debug("cancel watcher", ("watcherId", id));
    }

    private void Refuse(string reason, ResponseHeader header) => _output.Post(new WatchResponse
    {
        Header = header, WatchId = InvalidWatchId, Created = true, Canceled = true, CancelReason = reason,
    }.ToByteArray());
}
