using Netcd.Base;
using Netcd.Http2.Frames;
using Netcd.Http2.Streams;

namespace Netcd.Http2;

/// <content>Sends responses: headers, bodies in turn, and the send windows (RFC 9113 section 5.2).</content>
public sealed partial class Http2Connection
{
    // The number of bytes that we may send on the connection, and the initial window of each new stream.
    private int _sendWindow = InitialWindowBytes;
    private int _initialSendWindow = InitialWindowBytes;

    // No open stream has more credit than this, and none waits for its window unless the flag is set.
    private long _sendCreditMax;
    private bool _hasBlockedStreams;

    // Number of ready streams whose body may be able to end without any window.
    private int _mayEndCount;

    // The table size that the client expects our encoder to use. Our header blocks do not use the table.
    private uint _peerTableBytes = 4096;

    // The state between BeginReply and EndReply: either bytes in the output to advance over, or a body to queue.
    private Http2Stream? _replyStream;
    private BufferedBody? _replyBody;
    private HeaderBlock? _replyHead;
    private int _replyBytes;
    private int _replyDataBytes;

    internal int InitialSendWindow => _initialSendWindow;

    /// <summary>
    /// Begins a complete response of known length: headers, body and trailers. Returns the span for the body, which may
    /// contain old bytes. The caller must fill all of it and then call <see cref="EndReply"/>, with no other call in
    /// between.
    /// </summary>
    public Span<byte> BeginReply(Http2Stream stream, HeaderBlock headers, int length, HeaderBlock? trailers)
    {
        Invariant.Check(_replyStream is null);
        _replyStream = stream;
        if (stream.IsEnded)
        {
            // The stream has ended. The caller fills a buffer that is never sent.
            _replyBody = new BufferedBody(_sendQueue, length, trailers);
            return _replyBody.Content;
        }

        Invariant.Check(!stream.HasHeadersSent);
        stream.HasHeadersSent = true;
        OnSent();
        if (length == 0 || !CanSendNow(stream, length) || headers.Length >= Http2Limits.FrameBytesMax)
        {
            _replyHead = headers;
            _replyBody = new BufferedBody(_sendQueue, length, trailers);
            return _replyBody.Content;
        }

        var trailersBytes = trailers is null ? 0 : FrameWriter.HeadersBytesMax(trailers.Length);
        var span = _output.GetSpan(
            FrameWriter.HeadersBytesMax(headers.Length) + FrameHeader.SizeBytes + length + trailersBytes);
        var at = _output.PutHeaders(span, stream.Id, headers.Bytes, endStream: false);
        var flags = trailers is null ? FrameFlags.EndStream : FrameFlags.None;
        at += FrameHeader.Write(span[at..], length, FrameType.Data, flags, stream.Id);
        var body = span.Slice(at, length);
        at += length;
        if (trailers is not null)
        {
            at += _output.PutHeaders(span[at..], stream.Id, trailers.Bytes, endStream: true);
        }

        _replyBytes = at;
        _replyDataBytes = length;
        return body;
    }

    /// <summary>Sends the reply, or queues it until the windows allow it.</summary>
    public void EndReply()
    {
        Invariant.Check(_replyStream is not null);
        var stream = _replyStream;
        var body = _replyBody;
        _replyStream = null;
        _replyBody = null;
        if (body is null)
        {
            _output.Advance(_replyBytes);
            _sendWindow -= _replyDataBytes;
            stream.SendWindow -= _replyDataBytes;
            FinishStream(stream);
        }
        else if (stream.IsEnded)
        {
            body.Release();
        }
        else
        {
            Invariant.Check(_replyHead is not null);
            _output.WriteHeaders(stream.Id, _replyHead.Bytes, endStream: false);
            SendBody(stream, body);
        }
    }

    /// <summary>
    /// Discards the reply instead of <see cref="EndReply"/>, because writing it failed. Nothing of it has been sent, so
    /// the stream can be answered in another way.
    /// </summary>
    public void AbandonReply()
    {
        Invariant.Check(_replyStream is not null);
        if (!_replyStream.IsEnded)
        {
            _replyStream.HasHeadersSent = false;

            // The discarded headers may have contained the table size update. Repeating it is allowed.
            _output.RequireTableUpdate();
        }

        _replyBody?.Release();
        _replyStream = null;
        _replyBody = null;
    }

    /// <summary>
    /// Sends the response headers. With <paramref name="endStream"/> they are the whole response (trailers-only).
    /// </summary>
    public void SendHeaders(Http2Stream stream, HeaderBlock headers, bool endStream)
    {
        if (stream.IsEnded)
        {
            return;
        }

        Invariant.Check(!stream.HasHeadersSent && _replyStream is null);
        stream.HasHeadersSent = true;
        OnSent();
        _output.WriteHeaders(stream.Id, headers.Bytes, endStream);
        if (endStream)
        {
            FinishStream(stream);
        }
    }

    /// <summary>
    /// Sets the body, after <see cref="SendHeaders"/>. The codec reads it from the next <see cref="Pump"/> on.
    /// </summary>
    public void SendBody(Http2Stream stream, IHttp2Body body)
    {
        if (stream.IsEnded)
        {
            body.Release();
            return;
        }

        Invariant.Check(stream.HasHeadersSent && stream.Body is null && _replyStream is null);
        stream.Body = body;
        BodyReady(stream);
    }

    /// <summary>Called when a body that was <see cref="BodyStep.Waiting"/> has more bytes or has ended.</summary>
    public void BodyReady(Http2Stream stream)
    {
        if (!stream.IsEnded && stream.Body is not null)
        {
            stream.IsBodyWaiting = false;
            SetMayEnd(stream, true);
            _ready.AddLast(stream);
        }
    }

    /// <summary>Ends the stream at once with trailers. The rest of a body is dropped.</summary>
    public void SendTrailers(Http2Stream stream, HeaderBlock trailers)
    {
        if (stream.IsEnded)
        {
            return;
        }

        Invariant.Check(_replyStream is null);
        stream.HasHeadersSent = true;
        OnSent();
        _output.WriteHeaders(stream.Id, trailers.Bytes, endStream: true);
        FinishStream(stream);
    }

    /// <summary>Resets the stream and releases its body.</summary>
    public void Reset(Http2Stream stream, Http2ErrorCode code)
    {
        if (!stream.IsEnded)
        {
            _output.WriteReset(stream.Id, code);
            EndStream(stream, StreamEnd.ResetByServer, code, ClosedBy.Us);
        }
    }

    private bool CanSendNow(Http2Stream stream, int length)
    {
        // While bodies wait for the connection's window, small replies must not use it up again and again. Send one
        // only if the window also has room for a frame of those bodies.
        var needed = _ready.First is null ? length : length + Http2Limits.FrameBytesMax;
        return length <= Http2Limits.FrameBytesMax && length <= stream.SendWindow
            && needed <= _sendWindow && !(IsOutputStuck ? IsOutputFullForBodies : IsOutputFull);
    }

    private void PumpBodies()
    {
        while (_ready.First is { } stream && !IsOutputFullForBodies && !IsOutputStuck && !IsClosed)
        {
            var room = Math.Min(Math.Min(_sendWindow, stream.SendWindow), Http2Limits.BodyFrameBytesMax);
            if (room <= 0 && !stream.MayEnd)
            {
                if (stream.SendWindow > 0)
                {
                    // Only the connection's window is exhausted. Keep the stream in the ring, and let others end that
                    // need no window.
                    if (_mayEndCount == 0)
                    {
                        break;
                    }

                    RotateReady(stream);
                    continue;
                }

                _ready.Remove(stream);
                _hasBlockedStreams = true;
                continue;
            }

            PumpBody(stream, Math.Max(room, 0));
        }
    }

    private void PumpBody(Http2Stream stream, int room)
    {
        var body = stream.Body;
        Invariant.Check(body is not null);
        SetMayEnd(stream, false);
        RotateReady(stream);
        room = Math.Min(room, Math.Max(1, body.SizeHint));
        var span = _output.GetSpan(FrameHeader.SizeBytes + room);
        var count = body.Fill(span.Slice(FrameHeader.SizeBytes, room), out var step);
        Invariant.Check(count <= room && (count > 0 || room == 0 || step != BodyStep.More));
        if (stream.IsEnded)
        {
            return;
        }

        if (step == BodyStep.Abort)
        {
            Reset(stream, Http2ErrorCode.InternalError);
            return;
        }

        var trailers = step == BodyStep.End ? body.Trailers : null;
        var endsWithData = step == BodyStep.End && trailers is null;
        if (count > 0 || endsWithData)
        {
            var flags = endsWithData ? FrameFlags.EndStream : FrameFlags.None;
            FrameHeader.Write(span, count, FrameType.Data, flags, stream.Id);
            _output.Advance(FrameHeader.SizeBytes + count);
            _sendWindow -= count;
            stream.SendWindow -= count;
            OnSent();
        }

        if (step == BodyStep.Waiting && !stream.MayEnd)
        {
            stream.IsBodyWaiting = true;
            _ready.Remove(stream);
        }
        else if (step == BodyStep.End)
        {
            if (trailers is not null)
            {
                _output.WriteHeaders(stream.Id, trailers.Bytes, endStream: true);
            }

            FinishStream(stream);
        }
    }

    private void RotateReady(Http2Stream stream)
    {
        _ready.Remove(stream);
        _ready.AddLast(stream);
    }

    /// <summary>
    /// Ends our side of the stream. If the request is still incomplete, the rest is refused (RFC 9113 section 8.1).
    /// </summary>
    private void FinishStream(Http2Stream stream)
    {
        var by = ClosedBy.EndStream;
        if (!stream.IsRequestComplete)
        {
            _output.WriteReset(stream.Id, Http2ErrorCode.NoError);
            by = ClosedBy.Us;
        }

        _guard.OnStreamFinished();
        EndStream(stream, StreamEnd.Finished, Http2ErrorCode.NoError, by);
    }

    private void OnSent()
    {
        _pings.OnSent();
        _guard.OnUsefulFrame();
    }

    private void SetMayEnd(Http2Stream stream, bool value)
    {
        if (stream.MayEnd != value)
        {
            stream.MayEnd = value;
            _mayEndCount += value ? 1 : -1;
        }
    }

    private static void ReleaseBody(Http2Stream stream)
    {
        var body = stream.Body;
        stream.Body = null;
        body?.Release();
    }

    private void OpenConnectionWindow(int increment)
    {
        if (increment == 0)
        {
            Close(Http2ErrorCode.ProtocolError, "WINDOW_UPDATE with an increment of 0");
        }
        else if ((long)_sendWindow + increment > int.MaxValue)
        {
            Close(Http2ErrorCode.FlowControlError, "connection window overflow");
        }
        else
        {
            _sendWindow += increment;
        }
    }

    private void OpenStreamWindow(Http2Stream stream, int increment)
    {
        if (increment == 0)
        {
            ResetWrong(stream.Id, Http2ErrorCode.ProtocolError);
        }
        else if (!TryOpen(stream, increment))
        {
            ResetWrong(stream.Id, Http2ErrorCode.FlowControlError);
        }
    }

    private void ChangeInitialSendWindow(int value)
    {
        var isLarger = value > _initialSendWindow;
        _initialSendWindow = value;
        if (!isLarger || (!_hasBlockedStreams && _sendCreditMax + value <= int.MaxValue))
        {
            return;
        }

        (_hasBlockedStreams, _sendCreditMax) = (false, 0);
        for (var slot = 0; slot < _streams.Slots; slot++)
        {
            if (_streams.At(slot) is { } stream && !TryOpen(stream, 0))
            {
                Close(Http2ErrorCode.FlowControlError, "stream window overflow");
                return;
            }
        }
    }

    /// <summary>Enlarges a stream's window, and lets its body continue. Returns false if it would overflow.</summary>
    private bool TryOpen(Http2Stream stream, int change)
    {
        var window = stream.SendCredit + _initialSendWindow + change;
        if (window > int.MaxValue)
        {
            return false;
        }

        // The lower bound needs no error. The window gets negative only if the client lowers the initial size, and that
        // is bounded.
        stream.SendWindow = (int)Math.Max(window, int.MinValue);
        _sendCreditMax = Math.Max(_sendCreditMax, stream.SendCredit);
        if (stream.Body is null || stream.IsBodyWaiting)
        {
            return true;
        }

        _hasBlockedStreams |= stream.SendWindow <= 0;
        if (stream.SendWindow > 0)
        {
            _ready.AddLast(stream);
        }

        return true;
    }

    private void OnPeerTableSize(uint value)
    {
        if (value < _peerTableBytes)
        {
            _output.RequireTableUpdate();
            _peerTableBytes = 0;
        }
    }
}
