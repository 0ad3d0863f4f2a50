using Netcd.Base;
using Netcd.Grpc.Server.Timers;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>The streaming calls of a connection. Used only by its owner.</summary>
internal sealed class StreamCalls(
    CodecServer server, ConnectionDriver driver, Http2Connection connection, PeerIdentity peer)
{
    private readonly ViewMetadata _view = new();
    private readonly List<GrpcStreamCall> _writable = [];
    private bool _wasCrowded;

    /// <summary>Whether a frame has had several messages since the last call of this.</summary>
    public bool TakeCrowded()
    {
        var wasCrowded = _wasCrowded;
        _wasCrowded = false;
        return wasCrowded;
    }

    public void Begin(Http2Stream stream, Method method, in RequestHead head, Http2Headers headers, bool endStream)
    {
        var call = new GrpcStreamCall(this, driver, stream, method, head, server.Limits);
        stream.State = call;
        var due = server.Due(head, driver.ArrivedAt);
        if (due > 0)
        {
            call.Deadline = new WheelTimer(driver);
            server.Deadlines.Schedule(call.Deadline, stream.Id, stream.Generation, due);
        }

        Invariant.Check(method.Stream is not null);
        try
        {
            var callHead = new CallHead(method, due, _view.Over(headers), peer);
            if (server.Observer is { } observer
                && (observer.ObservesAll || !(method.IsClientStreaming || method.IsServerStreaming)))
            {
                call.StartedAt = server.Time.GetTimestamp();
                call.Observed = observer.ObservesAll ? observer.Began(callHead) : null;
            }

            call.Handler = method.Stream.Open(callHead, call);
        }
        catch (Exception error)
        {
            call.Finish(server.Fault.Answer(error, method));
        }

        if (endStream)
        {
            OnData(call, [], endStream: true);
        }
    }

    public void OnData(GrpcStreamCall call, ReadOnlySpan<byte> data, bool endStream)
    {
        Status? error = null;
        for (var count = 0; !call.IsEnding && call.Reader.TryRead(ref data, out var message, out error); count++)
        {
            OnMessage(call, message);
            _wasCrowded |= count > 0;
        }

        if (error is not null)
        {
            call.Finish(error);
        }
        else if (endStream && !call.IsEnding)
        {
            OnEnd(call);
        }
    }

    /// <summary>Called when the empty queue of a call has received its first message or its end.</summary>
    public void OnOutput(GrpcStreamCall call)
    {
        call.OnNoticed();
        if (call.HasHeadersSent)
        {
            connection.BodyReady(call.Stream);
        }
        else if (call.EndIfEmpty() is { } end)
        {
            End(call, end);
        }
        else
        {
            call.HasHeadersSent = true;
            connection.SendHeaders(call.Stream, StatusBlocks.Head(call.Subtype, call.IsGzip), endStream: false);
            connection.SendBody(call.Stream, call);
        }
    }

    public void OnDeadline(GrpcStreamCall call)
    {
        call.IsExpired = true;
        End(call, GrpcErrors.DeadlineExceeded);
    }

    public void OnClosed(GrpcStreamCall call, StreamEnd end)
    {
        if (call.Deadline is not null)
        {
            server.Deadlines.Cancel(call.Deadline);
        }

        if (call.StartedAt != 0 && server.Observer is { } observer)
        {
            var code = call.IsExpired ? StatusCode.DeadlineExceeded : call.EndCode ?? StatusCode.Canceled;
            var took = server.Time.GetElapsedTime(call.StartedAt);
            observer.Ended(new CallEnd
            {
                State = call.Observed,
                Method = call.Method,
                Code = code,
                Took = took,
                Peer = peer,
            });
        }

        call.Close();
        var reason = end switch
        {
            StreamEnd.ConnectionLost => StreamCloseReason.ConnectionLost,
            _ when call.IsExpired => StreamCloseReason.DeadlineExceeded,
            StreamEnd.Finished => StreamCloseReason.Finished,
            _ => StreamCloseReason.Canceled,
        };
        try
        {
            call.Handler?.OnClosed(reason);
        }
        catch (Exception error)
        {
            server.Fault.Report(error, call.Method);
        }
    }

    /// <summary>
    /// Called when bytes of a call's queue have been sent, because its handler may be waiting to write.
    /// </summary>
    public void OnRead(GrpcStreamCall call)
    {
        if (call.TakeWritable())
        {
            _writable.Add(call);
        }
    }

    /// <summary>
    /// Notifies handlers that they can write again. This must not happen during the pump, because they may write at
    /// once.
    /// </summary>
    public void AfterPump()
    {
        for (var i = 0; i < _writable.Count; i++)
        {
            Guard(_writable[i], static handler => handler.OnWritable());
        }

        _writable.Clear();
    }

    private void OnMessage(GrpcStreamCall call, ReadOnlySpan<byte> message)
    {
        if (call.HasRequest && !call.Method.IsClientStreaming)
        {
            // The client may send only one message in this call. Ignore everything after it, as for unary calls.
            if (call.Method.IsServerStreaming)
            {
                call.Finish(GrpcErrors.SecondRequest);
            }

            return;
        }

        call.HasRequest = true;
        try
        {
            call.Handler?.OnMessage(message);
        }
        catch (Exception error)
        {
            call.Finish(server.Fault.Answer(error, call.Method));
        }
    }

    private void OnEnd(GrpcStreamCall call)
    {
        if (call.Reader.IsInsideMessage)
        {
            call.Finish(GrpcErrors.StreamTruncated);
        }
        else if (!call.HasRequest && !call.Method.IsClientStreaming)
        {
            call.Finish(call.Method.IsServerStreaming ? GrpcErrors.NoRequest : GrpcErrors.NoMessage);
        }
        else
        {
            Guard(call, static handler => handler.OnHalfClose());
        }
    }

    private void Guard(GrpcStreamCall call, Action<IStreamCall> action)
    {
        try
        {
            if (!call.IsClosed && !call.IsEnding && call.Handler is { } handler)
            {
                action(handler);
            }
        }
        catch (Exception error)
        {
            call.Finish(server.Fault.Answer(error, call.Method));
        }
    }

    // Ends a call at once and drops what is queued.
    private void End(GrpcStreamCall call, Status status)
    {
        if (call.HasHeadersSent)
        {
            connection.SendTrailers(call.Stream, StatusBlocks.Trailers(status));
        }
        else
        {
            connection.SendHeaders(call.Stream, StatusBlocks.TrailersOnly(status, call.Subtype), endStream: true);
        }
    }
}
