using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Watch;

/// <summary>
/// A Watch call. Its loop owns the watchers and handles the requests in order. Source: server/proxy/grpcproxy/watch.go.
/// </summary>
internal sealed class ProxyWatchCall : IStreamCall
{
    private const long InvalidWatchId = -1;

    // Number of new watchers after which the watchers that the members have canceled are removed.
    private const int WatchersBetweenSweeps = 256;

    // The members drop a progress request while any watch on the proxy's stream reads history, even another client's.
    // It is repeated after these pauses.
    private static readonly TimeSpan FirstAskPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestAskPause = TimeSpan.FromSeconds(5);

    private readonly ProxyWatchMethod _method;
    private readonly CallOutput _call;
    private readonly WatchOutput _output;
    private readonly ForwardedCaller _caller;
    private readonly CancellationTokenSource _over;

    // The requests of the client. Null only wakes the loop. OnMessage limits their number.
    private readonly Channel<WatchRequest?> _requests = Channel.CreateUnbounded<WatchRequest?>();
    private readonly Dictionary<long, ProxyWatcher> _watchers = [];
    private long _nextId;
    private volatile int _watchersMost;
    private int _isRoom;
    private volatile bool _isProgressAsked;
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
        _ = RunAsync();
    }

    /// <summary>Number of requests that may wait, beside one for each watcher.</summary>
    public int RequestsMax { get; init; } = ProxyLimits.WatchRequestsMax;

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        _call.Received();
        try
        {
            if (_requests.Reader.Count - _watchersMost >= RequestsMax
                || !_requests.Writer.TryWrite(WatchRequest.Parser.ParseFrom(message)))
            {
                _call.Finish(CallStatus.TooManyRequests);
            }
        }
        catch (InvalidProtocolBufferException problem)
        {
            _call.Finish(GrpcErrors.StreamUnmarshal(new ProtoException(problem.Message)));
        }
    }

    public void OnHalfClose() => _call.Finish(CallStatus.Canceled);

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
        _over.Cancel();
        _requests.Writer.TryComplete();
    }

    private async Task RunAsync()
    {
        try
        {
            await foreach (var request in _requests.Reader.ReadAllAsync(_over.Token))
            {
                Interlocked.Exchange(ref _isWoken, 0);
                if (Interlocked.Exchange(ref _isRoom, 0) != 0)
                {
                    GoOn();
                }

                if (request is not null)
                {
                    await TakeAsync(request);
                }

                if (_isProgressAsked && _output.TryAnswerProgress(_watchers.Values))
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
        catch (Exception problem)
        {
            _call.Finish(CallStatus.OfMade(problem));
        }
        finally
        {
            if (_askTimer is not null)
            {
                await _askTimer.DisposeAsync();
            }

            foreach (var watcher in _watchers.Values)
            {
                _method.Hub.Remove(watcher);
            }
        }
    }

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
                Cancel(request.CancelRequest.WatchId);
                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                await AskProgressAsync();
                break;
            default:
                _method.Log.Error("not supported request type by gRPC proxy");
                break;
        }
    }

    private async Task AskProgressAsync()
    {
        foreach (var watcher in _watchers.Values)
        {
            watcher.Progress = null;
        }

        _isProgressAsked = true;
        _askPause = FirstAskPause;
        await AskMembersAsync();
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
        if (request.StartRevision < 0)
        {
            Refuse(EtcdErrors.Compacted, new ResponseHeader());
            return;
        }

        RangeResponse allowed;
        try
        {
            allowed = await _method.CheckAsync(request, _caller, _over.Token);
        }
        catch (EtcdException problem)
        {
            Refuse(problem.Message, new ResponseHeader());
            return;
        }

        var watcher = new ProxyWatcher(_output, _nextId, request, _caller)
        {
            KnownRevision = allowed.Header?.Revision ?? 0,
        };
        if (!watcher.Interval.IsValid)
        {
            Refuse("", null);
            return;
        }

        if (_nextId++ % WatchersBetweenSweeps == 0)
        {
            Sweep();
        }

        _watchers[watcher.Id] = watcher;
        _watchersMost = Math.Max(_watchersMost, _watchers.Count);
        _method.Hub.Add(watcher);
        _method.Log.Debug("create watcher", ("watcherId", watcher.Id));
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

    private void Sweep()
    {
        foreach (var watcher in _watchers.Values.Where(static watcher => watcher.IsOver).ToArray())
        {
            _watchers.Remove(watcher.Id);
        }
    }

    private void Refuse(string reason, ResponseHeader? header) => _output.Post(new WatchResponse
    {
        Header = header, WatchId = InvalidWatchId, Created = true, Canceled = true, CancelReason = reason,
    }.ToByteArray());
}
