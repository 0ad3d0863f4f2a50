using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// The unary calls of a connection: collects their messages, calls the handlers and sends the replies. Used only by the
/// connection's owner.
/// </summary>
internal sealed class UnaryCalls(
    CodecServer server, ConnectionDriver driver, Http2Connection connection, PeerIdentity peer) : IReplySink
{
    private const int PrefixBytes = MessagePrefix.Bytes;
    private const int PooledCallsMax = 256;
    private const int ViewedCallsMax = 64;

    // Longer messages are sent without copying them first.
    private const int CopiedBytesMax = Http2Limits.FrameBytesMax - PrefixBytes;

    // Longer responses are sent uncompressed. They are produced while the client reads them, whereas a compressed
    // message must be complete before its first byte is sent.
    private const int CompressedSourceBytesMax = 1024 * 1024;

    private readonly Stack<GrpcUnaryCall> _pool = new();
    private readonly WaitingCalls _waiting = new(server, connection);
    private readonly WriteShare _writes = new(server);
    private readonly KeptRequests _kept = new(server.Limits.KeptRequestBytesMax);

    // The last calls, which all had the codec's current headers. The metadata of such a call is copied only if other
    // headers arrive before its handler starts.
    private readonly ViewMetadata _view = new();
    private readonly List<GrpcUnaryCall> _viewed = [];

    // The call whose handler is running, and its reply: a message in progress, an error or a source. Set through
    // IReplySink.
    private Http2Stream? _stream;
    private GrpcUnaryCall? _call;
    private bool _hasBegun;
    private Status? _error;
    private IReplySource? _source;

    // The message in progress, if the observer needs it or it will be compressed. It is copied to the connection's
    // output afterwards.
    private byte[]? _shown;

    // Calls that have ended by a reset or their deadline, and whose handlers have not replied yet.
    private int _abandoned;

    public bool HasTooManyAbandoned => _abandoned >= server.Limits.AbandonedCallsMax;

    public bool HoldsCalls => _waiting.MustHold || _writes.HoldsCalls;

    private bool HasReply => _hasBegun || _error is not null || _source is not null;

    public void Begin(Http2Stream stream, Method method, in RequestHead head, Http2Headers headers, bool endStream)
    {
        var call = _pool.Count > 0 ? _pool.Pop() : new GrpcUnaryCall(driver, server.Time) { Connection = driver };
        call.Begin(method, head, server.Limits.ReceiveBytesMax, server.Due(head, driver.ArrivedAt));
        if (_viewed.Count == ViewedCallsMax)
        {
            KeepMetadata();
        }

        _view.Over(headers);
        _viewed.Add(call);
        call.IsViewed = true;
        stream.State = call;
        if (endStream)
        {
            OnData(stream, call, [], endStream: true);
        }
        else
        {
            _waiting.OnBegun(stream, call);
        }
    }

    /// <summary>Copies the metadata of the last calls if it is still needed.</summary>
    public void KeepMetadata()
    {
        foreach (var call in _viewed)
        {
            if (TakeView(call))
            {
                _view.CopyTo(call.Metadata);
            }
        }

        _viewed.Clear();
    }

    /// <summary>Processes a part of a request. Returns how many bytes the client may send in its place.</summary>
    public int OnData(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> data, bool endStream)
    {
        var length = data.Length;
        if (call.HasMessage)
        {
            // A unary call has one message. Ignore what follows it, as grpc-go does.
            return length;
        }

        if (call.Reader.TryRead(ref data, out var message, out var error))
        {
            call.HasMessage = true;
            if (_waiting.MustHold)
            {
                _waiting.Hold(stream, call, message);
                return 0;
            }

            Admit(stream, call, message);
        }
        else if (error is not null)
        {
            call.HasMessage = true;
            Refuse(stream, call, error);
        }
        else if (endStream)
        {
            call.HasMessage = true;
            Refuse(stream, call, call.Reader.IsInsideMessage ? GrpcErrors.UnaryTruncated : GrpcErrors.NoMessage);
        }

        return call.HasMessage ? length : _waiting.Credit(stream, length);
    }

    public void AfterTurn() => _waiting.AfterTurn();

    /// <summary>
    /// Called when the client has read enough. Starts calls that were held back, until too many bytes wait again.
    /// </summary>
    public void Resume()
    {
        while (!connection.IsSendQueueFull && _writes.Take() is { } write)
        {
            Start(write.Stream, write.Call, write.Message);
        }

        while (_waiting.Take() is { } held)
        {
            Admit(held.Stream, held.Call, held.Message);
        }
    }

    /// <summary>Called after each reply of a handler, also if its call has ended.</summary>
    public void OnReplied(int streamId, GrpcUnaryCall? call)
    {
        _kept.OnReplied(streamId);
        if (_writes.OnReplied(streamId, call))
        {
            Resume();
        }
    }

    /// <summary>Called for an item whose call has ended.</summary>
    public void OnLate(InboxKind kind) => _abandoned -= kind == InboxKind.Reply ? 1 : 0;

    /// <summary>Ends a call whose deadline has passed.</summary>
    public void Expire(Http2Stream stream, GrpcUnaryCall call)
    {
        // The handler's reply may be the next item, and the end of the stream is only reported after that.
        _writes.OnEnded(call);
        if (call.IsPending)
        {
            _abandoned++;
            Answer(stream, call, Reply.Error(GrpcErrors.DeadlineExceeded));
        }
        else if (call.IsWatched)
        {
            _waiting.Forget(call);
            call.HasMessage = true;
            Refuse(stream, call, GrpcErrors.DeadlineExceeded);
        }
    }

    /// <summary>Sends the reply to a pending call.</summary>
    public void Answer(Http2Stream stream, GrpcUnaryCall call, in Reply reply)
    {
        call.IsPending = false;
        if (call.Due > 0)
        {
            server.Deadlines.Cancel(call.Deadline);
        }

        Observe(
            call, reply.Status.Code, call.Request.Span, reply.Message is { } whole ? whole.Span : [], reply.Source);
        if (reply.Source is { } source)
        {
            SendSource(stream, call, source);
        }
        else if (reply.Message is not { } message)
        {
            Refuse(stream, call, reply.Status);
        }
        else if (call.IsGzip && Gzip.Compress(message.Span) is { } compressed)
        {
            message.Release();
            Send(stream, call, compressed, isCompressed: true);
        }
        else
        {
            Send(stream, call, message, isCompressed: false);
        }
    }

    public void OnClosed(GrpcUnaryCall call)
    {
        _waiting.Forget(call);
        _writes.OnEnded(call);
        TakeView(call);
        if (call.IsPending)
        {
            _abandoned++;
            server.Deadlines.Cancel(call.Deadline);
            Observe(call, StatusCode.Canceled, call.Request.Span);
        }

        call.End();
        if (_pool.Count < PooledCallsMax)
        {
            _pool.Push(call);
        }
    }

    public Span<byte> BeginMessage(int length)
    {
        Invariant.Check(!HasReply && _stream is not null && _call is not null);
        Invariant.Check(length <= IReplySink.InlineBytesMax);
        _hasBegun = true;
        if (_call.IsGzip || server.Observer is { ReadsAnswers: true })
        {
            return _shown = new byte[length];
        }

        var head = StatusBlocks.Head(_call.Subtype, isGzip: false);
        return Prefixed(connection.BeginReply(_stream, head, PrefixBytes + length, HeaderBlock.GrpcOk), length);
    }

    public void Error(Status status)
    {
        Invariant.Check(!HasReply);
        _error = status;
    }

    public void Source(IReplySource source)
    {
        Invariant.Check(!HasReply);
        _source = source;
    }

    public void Keep(ReadOnlyMemory<byte> request)
    {
        Invariant.Check(_call is not null);
        _call.Request = request;
    }

    public void LeaveShare()
    {
        Invariant.Check(_call is not null);
        _call.TakesShare = false;
    }

    private static Span<byte> Prefixed(Span<byte> frame, int length, bool isCompressed = false)
    {
        MessagePrefix.Write(frame, length, isCompressed);
        return frame[PrefixBytes..];
    }

    private void Send(Http2Stream stream, GrpcUnaryCall call, SharedBytes message, bool isCompressed)
    {
        var head = StatusBlocks.Head(call.Subtype, call.IsGzip);
        if (message.Length > CopiedBytesMax)
        {
            connection.SendHeaders(stream, head, endStream: false);
            connection.SendBody(stream, new SharedBody(message, isCompressed));
        }
        else
        {
            var frame = connection.BeginReply(stream, head, PrefixBytes + message.Length, HeaderBlock.GrpcOk);
            message.Span.CopyTo(Prefixed(frame, message.Length, isCompressed));
            connection.EndReply();
            message.Release();
        }
    }

    private void Admit(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        var lacksRoom = _kept.LacksRoomFor(message.Length);
        if (call.TakesShare && (lacksRoom || _writes.MustHold))
        {
            call.TakesShare = NeedsShare(call, message);
        }

        if (call.TakesShare ? !_writes.MustHold : !lacksRoom)
        {
            Start(stream, call, message);
        }
        else if (call.TakesShare && _writes.TryHold(stream, call, message))
        {
            _waiting.Watch(stream, call);
        }
        else
        {
            _waiting.Forget(call);
            Refuse(stream, call, WriteShare.TooMany);
        }
    }

    private bool NeedsShare(GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        var method = call.Method;
        Invariant.Check(method?.Unary is not null);
        var head = new CallHead(method, call.Due, call.IsViewed ? _view : call.Metadata, peer);
        return method.Unary.NeedsShare(head, message);
    }

    private void Start(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        // The end of a stream is reported a little later.
        if (stream.IsEnded)
        {
            return;
        }

        if (_waiting.TryBegin(call) && !driver.IsAbandoned(stream.Id))
        {
            Invoke(stream, call, message);
        }
        else
        {
            Refuse(stream, call, GrpcErrors.DeadlineExceeded);
        }
    }

    private void Invoke(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        var method = call.Method;
        Invariant.Check(method?.Unary is not null && _stream is null);
        _stream = stream;
        _call = call;
        var writer = new ReplyWriter(this);
        try
        {
            var head = new CallHead(method, call.Due, TakeView(call) ? _view : call.Metadata, peer);
            if (server.Observer is { ObservesAll: true } observer)
            {
                call.StartedAt = server.Time.GetTimestamp();
                call.Observed = observer.Began(head);
            }

            call.Await(stream.Id);
            var ticket = new CallTicket(driver, stream.Id, stream.Generation) { State = call };
            var step = method.Unary.Invoke(head, message, ref writer, ticket);
            Invariant.Check(HasReply == (step == CallStep.Done));
            if (step == CallStep.Pending)
            {
                Await(stream, call);
                if (call.TakesShare)
                {
                    _writes.OnRunning(call, stream.Id, message.Length);
                }
                else
                {
                    _kept.Add(stream.Id, message.Length);
                }
            }
        }
        catch (Exception error)
        {
            TakeBack();
            _error = server.Fault.Answer(error, method);
        }

        if (!call.IsPending)
        {
            Observe(call, _error?.Code ?? StatusCode.OK, message, _shown, _source);
        }

        SendReply(stream, call);
        _stream = null;
        _call = null;
    }

    // Returns whether the call's metadata is in the view. It is not copied afterwards.
    private static bool TakeView(GrpcUnaryCall call)
    {
        var wasViewed = call.IsViewed;
        call.IsViewed = false;
        return wasViewed;
    }

    private void Observe(
        GrpcUnaryCall call,
        StatusCode code,
        ReadOnlySpan<byte> request,
        ReadOnlySpan<byte> answer = default,
        IReplySource? source = null)
    {
        if (call.StartedAt == 0 || server.Observer is not { } observer || call.Method is not { } method)
        {
            return;
        }

        // An observer that only looks for slow calls needs no exact time.
        var now = observer.ObservesAll ? server.Time.GetTimestamp() : driver.Now;
        var took = server.Time.GetElapsedTime(call.StartedAt, now);
        call.StartedAt = 0;
        observer.Ended(new CallEnd
        {
            State = call.Observed,
            Method = method,
            Code = code,
            Took = took,
            Peer = peer,
            Request = request,
            Answer = answer,
            Source = source,
        });
    }

    private void Await(Http2Stream stream, GrpcUnaryCall call)
    {
        call.IsPending = true;
        if (server.Observer is not null && call.StartedAt == 0)
        {
            call.StartedAt = driver.Now;
        }

        if (call.Due > 0)
        {
            server.Deadlines.Schedule(call.Deadline, stream.Id, stream.Generation, call.Due);
        }
    }

    // Discards the reply of a handler that failed after starting it.
    private void TakeBack()
    {
        if (_hasBegun && _shown is null)
        {
            connection.AbandonReply();
        }

        _hasBegun = false;
        _shown = null;

        _source?.Release();
        _source = null;
    }

    private void SendReply(Http2Stream stream, GrpcUnaryCall call)
    {
        if (_hasBegun)
        {
            _hasBegun = false;
            CopyShown(stream, call);
            connection.EndReply();
        }
        else if (_error is not null)
        {
            Refuse(stream, call, _error);
            _error = null;
        }
        else if (_source is not null)
        {
            SendSource(stream, call, _source);
            _source = null;
        }
    }

    private void CopyShown(Http2Stream stream, GrpcUnaryCall call)
    {
        if (_shown is { } message)
        {
            _shown = null;
            var compressed = call.IsGzip ? Gzip.Compress(message) : null;
            var content = compressed is null ? message : compressed.Span;
            var head = StatusBlocks.Head(call.Subtype, call.IsGzip);
            var frame = connection.BeginReply(stream, head, PrefixBytes + content.Length, HeaderBlock.GrpcOk);
            content.CopyTo(Prefixed(frame, content.Length, compressed is not null));
            compressed?.Release();
        }
    }

    private void SendSource(Http2Stream stream, GrpcUnaryCall call, IReplySource source)
    {
        Invariant.Check(call.Method is not null);
        if (call.IsGzip && source.Length <= CompressedSourceBytesMax)
        {
            SendCompressed(stream, call, call.Method, source);
            return;
        }

        connection.SendHeaders(stream, StatusBlocks.Head(call.Subtype, call.IsGzip), endStream: false);
        connection.SendBody(stream, new SourceBody(source, call.Method, server.Fault));
    }

    private void SendCompressed(Http2Stream stream, GrpcUnaryCall call, Method method, IReplySource source)
    {
        var whole = SharedBytes.Rent((int)source.Length);
        try
        {
            for (var filled = 0; filled < whole.Length;)
            {
                filled += source.Fill(whole.Span[filled..]);
            }
        }
        catch (Exception error)
        {
            whole.Release();
            var status = error is ReplyEndedException ended ? ended.Status : server.Fault.Answer(error, method);
            Refuse(stream, call, status);
            return;
        }
        finally
        {
            source.Release();
        }

        var compressed = Gzip.Compress(whole.Span);
        if (compressed is not null)
        {
            whole.Release();
        }

        Send(stream, call, compressed ?? whole, compressed is not null);
    }

    private void Refuse(Http2Stream stream, GrpcUnaryCall call, Status status) =>
        connection.SendHeaders(stream, StatusBlocks.TrailersOnly(status, call.Subtype), endStream: true);
}
