using System.Text;
using Microsoft.AspNetCore.Connections;
using Netcd.Base;
using Netcd.Grpc.Server.Web;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Starts unary calls, streams and web requests for the codec's requests, and forwards events to them. Everything runs
/// on the connection's owner.
/// </summary>
/// <remarks>
/// A socket's thread is the owner only for 5 ms, and only while a constant bounds each step (ADR 19). Otherwise a
/// worker becomes the owner, between two frames.
/// </remarks>
internal sealed class CallDispatcher : IHttp2Handler
{
    // Closing a connection, changing its window and taking its replies all take time for each stream.
    private const int BriefStreamsMax = 2048;

    // So long a transaction has thousands of operations, whose checks take a few milliseconds.
    private const int BriefMessageBytesMax = 32 * 1024;

    // Such a frame may have 200 messages.
    private const int BriefStreamFrameBytesMax = 1024;

    private readonly CodecServer _server;
    private readonly ConnectionDriver _driver;
    private readonly ConnectionContext _transport;
    private readonly ListenerOptions _listener;
    private readonly PeerIdentity _peer;
    private Http2Connection? _connection;
    private UnaryCalls? _unary;
    private StreamCalls? _streams;

    // What the codec's current headers mean, if they have started a unary call. Otherwise the method is null.
    private Method? _knownMethod;
    private RequestHead _knownHead;
    private bool _compresses;
    private bool _splitsMessages;

    public CallDispatcher(CodecServer server, ConnectionDriver driver, ConnectionContext transport)
    {
        var listener = transport.Features.Get<ListenerOptions>();
        Invariant.Check(listener is not null);
        _server = server;
        _driver = driver;
        _transport = transport;
        _listener = listener;
        _peer = transport.Features.Get<PeerIdentity>() ?? new PeerIdentity(transport.RemoteEndPoint, null, "");
        transport.Features.Set(_peer);
    }

    public PeerIdentity Peer => _peer;

    /// <summary>
    /// Whether no constant limits the work of a turn: there are many streams, messages are compressed, or sending may
    /// start calls that were held back.
    /// </summary>
    public bool NeedsWorker => Connection.OpenStreams > BriefStreamsMax || _compresses || Unary.HoldsCalls;

    private Http2Connection Connection
    {
        get
        {
            Invariant.Check(_connection is not null);
            return _connection;
        }
    }

    private UnaryCalls Unary
    {
        get
        {
            Invariant.Check(_unary is not null);
            return _unary;
        }
    }

    private StreamCalls Streams
    {
        get
        {
            Invariant.Check(_streams is not null);
            return _streams;
        }
    }

    /// <summary>Whether a server that stops waits for this stream to end.</summary>
    public static bool EndsByItself(Http2Stream stream) =>
        stream.State is not GrpcStreamCall { Method.IsEndless: true };

    /// <summary>Sets the codec's connection, which needs this object for its own construction.</summary>
    public void Attach(Http2Connection connection)
    {
        _connection = connection;
        _unary = new UnaryCalls(_server, _driver, connection, _peer);
        _streams = new StreamCalls(_server, _driver, connection, _peer);
    }

    public object? ResolvePath(ReadOnlySpan<byte> path) => _server.Methods.TryGet(path, out var method) ? method : null;

    public bool MayProcess(int dataStreamId, int length) =>
        !(Streams.TakeCrowded() && _driver.IsSliceOver())
        && (!(NeedsWorker || (dataStreamId != 0 && IsLong(dataStreamId, length))) || _driver.TryWorkLong());

    public void OnRequest(Http2Stream stream, Http2Headers headers, bool endStream)
    {
        if (_knownMethod is { } known)
        {
            Unary.Begin(stream, known, _knownHead, headers, endStream);
        }
        else
        {
            Dispatch(stream, headers, endStream);
        }
    }

    public void OnHeadersExpiring()
    {
        _knownMethod = null;
        Unary.KeepMetadata();
    }

    public int OnData(Http2Stream stream, ReadOnlySpan<byte> data, bool endStream)
    {
        // A request whose reset has arrived already is not handled. Unary calls refuse themselves, which ends their
        // streams, so that the resets of many that timed out do not look like an attack.
        switch (stream.State is GrpcUnaryCall || !_driver.IsAbandoned(stream.Id) ? stream.State : null)
        {
            case GrpcUnaryCall unary:
                var credit = Unary.OnData(stream, unary, data, endStream);
                _splitsMessages |= unary.Reader.IsInsideMessage;
                return credit;
            case GrpcStreamCall call:
                Streams.OnData(call, data, endStream);
                _splitsMessages |= call.Reader.IsInsideMessage;
                return data.Length;
            case WebExchange exchange:
                return exchange.OnData(data, endStream);
            default:
                // The request was rejected. Discard the rest of it.
                return data.Length;
        }
    }

    public void OnTrailers(Http2Stream stream, Http2Headers trailers) => OnData(stream, [], endStream: true);

    // In an outage, a busy client gives up all its calls at their deadlines, however short. It must keep its watches.
    public ResetCost JudgeReset(Http2Stream stream) => stream.State switch
    {
        GrpcUnaryCall { HasMessage: true } => Unary.HasTooManyAbandoned ? ResetCost.Full : ResetCost.None,
        GrpcStreamCall or WebExchange => ResetCost.Request,
        _ => ResetCost.Full,
    };

    public void OnClosed(Http2Stream stream, StreamEnd end, Http2ErrorCode code)
    {
        switch (stream.State)
        {
            case GrpcUnaryCall unary:
                Unary.OnClosed(unary);
                break;
            case GrpcStreamCall call:
                Streams.OnClosed(call, end);
                break;
            case WebExchange exchange:
                exchange.OnClosed();
                break;
            default:
                break;
        }
    }

    public void OnSendQueueDrained() => Unary.Resume();

    /// <summary>Handles an item that another thread has posted.</summary>
    public void Apply(in InboxItem item)
    {
        var stream = Connection.Find(item.StreamId, item.Generation);
        var state = stream?.State;
        switch (stream?.State)
        {
            case GrpcUnaryCall { IsPending: true } call when item.Kind == InboxKind.Reply:
                Unary.Answer(stream, call, item.Reply);
                break;
            case GrpcUnaryCall call when item.Kind == InboxKind.Deadline:
                Unary.Expire(stream, call);
                break;
            case GrpcStreamCall call when item.Kind == InboxKind.Deadline:
                Streams.OnDeadline(call);
                break;
            case GrpcStreamCall call when item.Kind == InboxKind.Output:
                Streams.OnOutput(call);
                break;
            case WebExchange exchange:
                exchange.Apply(Connection, item);
                break;
            default:
                // The call has ended.
                item.Reply.Release();
                Unary.OnLate(item.Kind);
                break;
        }

        if (item.Kind == InboxKind.Reply)
        {
            Unary.OnReplied(item.StreamId, state as GrpcUnaryCall);
        }
    }

    /// <summary>
    /// Starts the deadlines of unfinished calls, and notifies handlers that they can write again. This must not happen
    /// during the pump, because handlers may write at once.
    /// </summary>
    public void AfterPump()
    {
        Unary.AfterTurn();
        Streams.AfterPump();
    }

    private static RequestHead Parse(Http2Headers headers, out bool isGrpc)
    {
        var head = default(RequestHead);
        isGrpc = false;
        for (var i = 0; i < headers.Count; i++)
        {
            switch (headers.NameOf(i))
            {
                case HeaderName.ContentType:
                    isGrpc |= RequestHead.IsGrpc(headers.Value(i));
                    head.AddContentType(headers.Value(i));
                    break;
                case HeaderName.GrpcTimeout:
                    head.AddTimeout(headers.Value(i));
                    break;
                case HeaderName.GrpcEncoding:
                    head.AddEncoding(headers.Value(i));
                    break;
                case HeaderName.Other:
                    head.AddOther(headers.Name(i), headers.Value(i));
                    break;
                default:
                    break;
            }
        }

        return head;
    }

    // Most frames are short and hold a whole message, so their stream need not be looked up.
    private bool IsLong(int streamId, int length) =>
        (length > BriefStreamFrameBytesMax || _splitsMessages) && IsLong(Connection.Find(streamId)?.State, length);

    private static bool IsLong(object? state, int length) => state switch
    {
        GrpcUnaryCall call => call.Reader.CompletesLonger(BriefMessageBytesMax, length),
        GrpcStreamCall call => length > BriefStreamFrameBytesMax
            || call.Reader.CompletesLonger(BriefMessageBytesMax, length),
        _ => false,
    };

    private void Dispatch(Http2Stream stream, Http2Headers headers, bool endStream)
    {
        var head = Parse(headers, out var isGrpc);
        _compresses |= head.Encoding == MessageEncoding.Gzip;
        if (!_listener.ServesGrpc || (!isGrpc && _server.Application.ServesWeb(_listener)))
        {
            var exchange = new WebExchange(_server, _driver, _transport, _listener, stream);
            stream.State = exchange;
            exchange.Begin(headers, endStream);
        }
        else if (head.Check(headers.Method) is { } refusal)
        {
            Refuse(stream, head, refusal);
        }
        else if (headers.ResolvedPath is not Method method)
        {
            var path = Encoding.Latin1.GetString(headers.Path);
            Refuse(stream, head, new HeaderRefusal(200, _server.Methods.Unimplemented(path)));
        }
        else if (head.Encoding == MessageEncoding.Unknown)
        {
            Refuse(stream, head, new HeaderRefusal(200, GrpcErrors.EncodingUnknown(head.EncodingName ?? "")));
        }
        else if (method.Unary is not null)
        {
            (_knownMethod, _knownHead) = (method, head);
            Unary.Begin(stream, method, head, headers, endStream);
        }
        else
        {
            Streams.Begin(stream, method, head, headers, endStream);
        }
    }

    private void Refuse(Http2Stream stream, in RequestHead head, HeaderRefusal refusal)
    {
        var block = StatusBlocks.TrailersOnly(refusal.Status, head.Subtype, refusal.HttpStatus);
        Connection.SendHeaders(stream, block, endStream: true);
    }
}
