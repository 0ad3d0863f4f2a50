using System.Buffers;
using System.Text;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Http2.Frames;
using Netcd.Http2.Hpack;
using Netcd.Http2.Policy;
using Netcd.Http2.Streams;

namespace Netcd.Http2;

/// <summary>
/// The server side of an HTTP/2 connection (RFC 9113) as a state machine without I/O: it takes bytes, calls the handler
/// and writes bytes. It has no thread, lock or clock, so only one thread may call it at a time. One turn of its driver
/// is:
/// 1. Call <see cref="Process(in ReadOnlySequence{byte}, long)"/>, or answer finished calls and then call <see
/// cref="Pump"/>.
/// 2. While <see cref="UnflushedBytes"/> is not zero, flush the output, call <see cref="MarkFlushed"/>, and pump again.
/// 3. If <see cref="IsClosed"/>, close the transport.
/// Calls for a stream that has ended do nothing.
/// </summary>
public sealed partial class Http2Connection
{
    private const int InitialWindowBytes = 65535;

    // IsTimeUp is called again after 16 frames, or fewer long ones.
    private const int BytesBetweenChecks = 16 * 1024;
    private const int CountedFrameBytesMin = 1024;

    private readonly Http2Settings _settings;
    private readonly IHttp2Handler _handler;
    private readonly FrameWriter _output;
    private readonly HpackDecoder _decoder = new();
    private readonly Http2Headers _headers;
    private readonly StreamTable _streams = new();
    private readonly ClosedStreams _closed = new();
    private readonly ReadyRing _ready = new();
    private readonly SendQueue _sendQueue;
    private readonly Stack<Http2Stream> _pool = new();
    private readonly long _patienceTicks;

    // Ended streams, in order, for which OnClosed has not been called yet.
    private readonly List<Http2Stream> _ended = [];

    private AbuseGuard _guard;
    private PingStrikes _pings;
    private BandwidthPings _bandwidthPings;
    private Keepalive _keepalive;

    // The timestamp of the current turn.
    private long _now;
    private long _started;
    private int _bytesUnchecked;
    private bool _isStarted;
    private bool _isReportingEnds;
    private long _drainPingDue;
    private DrainStep _drain;

    /// <param name="settings">Windows and limits.</param>
    /// <param name="handler">Handles the requests.</param>
    /// <param name="output">Receives the frames to send. Only this object writes to it, and the driver flushes
    /// it.</param>
    public Http2Connection(Http2Settings settings, IHttp2Handler handler, IBufferWriter<byte> output)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(settings.StreamWindowBytes, InitialWindowBytes, nameof(settings));
        ArgumentOutOfRangeException.ThrowIfLessThan(
            settings.ConnectionWindowBytes, InitialWindowBytes, nameof(settings));
        _settings = settings;
        _handler = handler;
        _output = new FrameWriter(output);
        _headers = new Http2Headers(handler);
        _sendQueue = new SendQueue(settings.SendQueueBytesMax);
        _guard = new AbuseGuard(settings.TimestampFrequency);
        _pings = new PingStrikes(settings);
        _keepalive = new Keepalive(settings);
        _receiveWindow = settings.ConnectionWindowBytes;
        _patienceTicks = Timestamps.Of(Http2Limits.ResetPatience, settings.TimestampFrequency);
    }

    /// <summary>The steps of a graceful shutdown.</summary>
    private enum DrainStep
    {
        None,
        FirstGoAwaySent,
        LastGoAwaySent,
    }

    /// <summary>Whether the connection has ended. Flush the output, then close the transport.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Why the connection was closed, for the log; null after a clean end.</summary>
    public string? CloseReason { get; private set; }

    /// <summary>The code of the GOAWAY that was sent, or <see cref="Http2ErrorCode.NoError"/>.</summary>
    public Http2ErrorCode CloseCode { get; private set; }

    /// <summary>Number of bytes written to the output since <see cref="MarkFlushed"/>.</summary>
    public int UnflushedBytes => _output.UnflushedBytes;

    /// <summary>
    /// Whether input was left unprocessed because the output is full, the time is up or the handler wants it so.
    /// Flush, then process it again without waiting for more.
    /// </summary>
    public bool IsInputPaused { get; private set; }

    /// <summary>Called after every few frames. If it returns true, the input pauses.</summary>
    public Func<bool>? IsTimeUp { get; init; }

    /// <summary>
    /// Set while the client has not accepted what was flushed. Bodies then wait, and short replies leave room, so that
    /// requests can still be processed.
    /// </summary>
    public bool IsOutputStuck { get; set; }

    /// <summary>
    /// Whether the responses that wait for the client's window have reached the limit. Hold back new calls until <see
    /// cref="IHttp2Handler.OnSendQueueDrained"/>.
    /// </summary>
    public bool IsSendQueueFull => _sendQueue.IsFull;

    /// <summary>
    /// Whether the answer to a PING waits for the next output. Call <see cref="Tick"/> after
    /// <see cref="Http2Limits.HeldPingTime"/> then.
    /// </summary>
    public bool HoldsPing => _bandwidthPings.IsHeld;

    public int OpenStreams => _streams.Count;

    /// <summary>Whether any open stream matches a condition.</summary>
    public bool HasStream(Predicate<Http2Stream> match)
    {
        for (var slot = 0; slot < _streams.Slots; slot++)
        {
            if (_streams.At(slot) is { } stream && match(stream))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether no input is processed until the output is flushed.</summary>
    public bool IsOutputFull => _output.UnflushedBytes >= _settings.OutputBytesMax;

    // Bodies use only half of the output. Otherwise a long body would fill it after every flush, and no input would be
    // processed until the body ends.
    private bool IsOutputFullForBodies => _output.UnflushedBytes >= _settings.OutputBytesMax / 2;

    /// <summary>
    /// Processes the complete frames at the start of the input, calls the handler, writes responses, and sends bodies.
    /// The caller keeps the rest and passes it again, followed by new input. The rest is at most one partial frame,
    /// unless <see cref="IsInputPaused"/>.
    /// </summary>
    /// <param name="input">Received bytes. The first ones are the client's preface.</param>
    /// <param name="now">The current timestamp, in units of <see cref="Http2Settings.TimestampFrequency"/>.</param>
    /// <returns>The number of bytes processed.</returns>
    public long Process(in ReadOnlySequence<byte> input, long now)
    {
        if (input.IsSingleSegment)
        {
            return Process(input.FirstSpan, now);
        }

        BeginTurn(now);
        _keepalive.OnRead(now);
        var taken = TakeSegments(input);
        Pump(now);
        return IsClosed ? input.Length : taken;
    }

    /// <inheritdoc cref="Process(in ReadOnlySequence{byte}, long)"/>
    public int Process(ReadOnlySpan<byte> input, long now)
    {
        BeginTurn(now);
        if (!input.IsEmpty)
        {
            _keepalive.OnRead(now);
        }

        var taken = TakeFrames(input);
        Pump(now);
        return IsClosed ? input.Length : taken;
    }

    /// <summary>
    /// Sends what bodies have and windows allow, and reports ended streams. Call it after answering from outside a
    /// handler call.
    /// </summary>
    public void Pump(long now)
    {
        BeginTurn(now);
        do
        {
            PumpBodies();
        }
        while (ReportEnds());
        if (_output.UnflushedBytes > 0 && !IsClosed)
        {
            _bandwidthPings.Release(_output);
        }
    }

    /// <summary>
    /// Call this after flushing the output. Then process waiting input before pumping, because bodies would fill the
    /// output again each time and the client's frames would never be processed.
    /// </summary>
    public void MarkFlushed() => _output.OnFlushed();

    /// <summary>
    /// Call this if bytes have arrived that cannot be processed yet. They show that the client is alive.
    /// </summary>
    public void OnSignOfLife(long now) => _keepalive.OnRead(now);

    /// <summary>
    /// Handles keepalive and other deadlines. Call it at or after the timestamp that it last returned.
    /// </summary>
    /// <returns>The timestamp of the next deadline; <see cref="long.MaxValue"/> for none.</returns>
    public long Tick(long now)
    {
        BeginTurn(now);
        var next = TickHandshake();
        if (!IsClosed && _drain == DrainStep.FirstGoAwaySent)
        {
            if (now >= _drainPingDue)
            {
                SendLastGoAway();
            }
            else
            {
                next = Math.Min(next, _drainPingDue);
            }
        }

        if (!IsClosed)
        {
            _bandwidthPings.Release(_output);
            if (!_keepalive.TryTick(now, out var sendPing, out var nextKeepalive))
            {
                Close(Http2ErrorCode.NoError, "keepalive ping not answered");
            }
            else if (sendPing)
            {
                _output.WritePing(KeepalivePing, acknowledge: false);
            }

            next = Math.Min(next, nextKeepalive);
        }

        ReportEnds();
        return IsClosed ? long.MaxValue : next;
    }

    /// <summary>Returns an open stream by ID and generation; null if it has ended.</summary>
    public Http2Stream? Find(int streamId, int generation) =>
        _streams.Find(streamId) is { } stream && stream.Generation == generation ? stream : null;

    /// <summary>Returns an open stream by ID; null if there is none.</summary>
    public Http2Stream? Find(int streamId) => _streams.Find(streamId);

    /// <summary>
    /// Starts a graceful shutdown. It sends a GOAWAY, then a PING to find out when the GOAWAY has arrived, and then a
    /// second GOAWAY. The connection closes after the last stream.
    /// </summary>
    public void BeginDrain(long now)
    {
        BeginTurn(now);
        if (IsClosed || _drain != DrainStep.None)
        {
            return;
        }

        // The first GOAWAY names no last stream, so that requests already in flight are still accepted (RFC 9113
        // section 6.8).
        _drain = DrainStep.FirstGoAwaySent;
        _drainPingDue = now + Timestamps.Of(Http2Limits.DrainPingTimeout, _settings.TimestampFrequency);
        _output.WriteGoAway(int.MaxValue, Http2ErrorCode.NoError, "graceful_stop"u8);
        _output.WritePing(DrainPing, acknowledge: false);
    }

    /// <summary>
    /// Closes the connection at once with GOAWAY. All streams end; the next <see cref="Pump"/> reports them.
    /// </summary>
    public void Close(Http2ErrorCode code, string reason)
    {
        if (IsClosed)
        {
            return;
        }

        var debugData = new byte[Encoding.ASCII.GetByteCount(reason)];
        Encoding.ASCII.GetBytes(reason, debugData);
        _output.WriteGoAway(_lastStreamId, code, debugData);
        End(code, reason);
    }

    /// <summary>Ends all streams without writing anything, because the transport is closed.</summary>
    public void Abandon()
    {
        if (!IsClosed)
        {
            End(Http2ErrorCode.NoError, "transport closed");
        }

        ReportEnds();
    }

    private void BeginTurn(long now)
    {
        _now = now;
        if (_isStarted)
        {
            return;
        }

        _isStarted = true;
        _started = now;
        _keepalive.OnRead(now);
        _output.WriteSettings(
        [
            (SettingId.HeaderTableSize, (uint)_settings.HeaderTableBytes),
            (SettingId.MaxConcurrentStreams, _settings.ConcurrentStreamsMax),
            (SettingId.InitialWindowSize, (uint)_settings.StreamWindowBytes),
            (SettingId.MaxFrameSize, FrameHeader.PayloadBytesMax),
            (SettingId.MaxHeaderListSize, (uint)_settings.HeaderListBytesMax),
        ]);
        _decoder.OnLimitSent(_settings.HeaderTableBytes);
        if (_settings.ConnectionWindowBytes > InitialWindowBytes)
        {
            _output.WriteWindowUpdate(0, _settings.ConnectionWindowBytes - InitialWindowBytes);
        }
    }

    private long TakeSegments(in ReadOnlySequence<byte> input)
    {
        var rest = input;
        byte[]? straddling = null;
        while (!IsClosed)
        {
            var isLast = rest.IsSingleSegment;
            var segmentBytes = rest.FirstSpan.Length;
            var taken = TakeFrames(rest.FirstSpan);
            rest = rest.Slice(taken);
            if (IsClosed || IsInputPaused || isLast)
            {
                break;
            }

            if (taken == segmentBytes && taken > 0)
            {
                continue;
            }

            // The rest of the first segment is the beginning of a frame that continues in the next one.
            straddling ??= Pool.Rent<byte>(FrameHeader.SizeBytes + FrameHeader.PayloadBytesMax);
            var length = (int)Math.Min(rest.Length, NextUnitBytes(rest));
            rest.Slice(0, length).CopyTo(straddling);
            taken = TakeFrames(straddling.AsSpan(0, length));
            if (taken == 0)
            {
                break;
            }

            rest = rest.Slice(taken);
        }

        if (straddling is not null)
        {
            Pool.Return(straddling);
        }

        return input.Length - rest.Length;
    }

    /// <summary>
    /// Returns the length of the preface or frame at the start of the input, as far as it is known, up to our limit.
    /// </summary>
    private int NextUnitBytes(in ReadOnlySequence<byte> input)
    {
        if (_input == InputState.Preface)
        {
            return Preface.Length;
        }

        if (input.Length < FrameHeader.SizeBytes)
        {
            return FrameHeader.SizeBytes;
        }

        Span<byte> header = stackalloc byte[FrameHeader.SizeBytes];
        input.Slice(0, FrameHeader.SizeBytes).CopyTo(header);
        return FrameHeader.SizeBytes + Math.Min(FrameHeader.Read(header).Length, FrameHeader.PayloadBytesMax);
    }

    private int TakeFrames(ReadOnlySpan<byte> input)
    {
        var taken = 0;
        IsInputPaused = false;
        if (_input == InputState.Preface)
        {
            taken = TakePreface(input);
            if (taken == 0)
            {
                return 0;
            }
        }

        while (!IsClosed && input.Length - taken >= FrameHeader.SizeBytes)
        {
            if (IsOutputFull || MustYield())
            {
                IsInputPaused = true;
                break;
            }

            var header = FrameHeader.Read(input[taken..]);
            if (header.Length > FrameHeader.PayloadBytesMax)
            {
                Close(Http2ErrorCode.FrameSizeError, "frame longer than SETTINGS_MAX_FRAME_SIZE");
                break;
            }

            var end = taken + FrameHeader.SizeBytes + header.Length;
            if (end > input.Length)
            {
                break;
            }

            if (!_handler.MayProcess(header.Type == FrameType.Data ? header.StreamId : 0, header.Length))
            {
                IsInputPaused = true;
                break;
            }

            _bytesUnchecked += Math.Max(header.Length, CountedFrameBytesMin);
            OnFrame(header, input[(taken + FrameHeader.SizeBytes)..end]);
            taken = end;
            ReportEnds();
        }

        return taken;
    }

    private bool MustYield()
    {
        if (_bytesUnchecked < BytesBetweenChecks)
        {
            return false;
        }

        _bytesUnchecked = 0;
        return IsTimeUp?.Invoke() == true;
    }

    private int TakePreface(ReadOnlySpan<byte> input)
    {
        var length = Math.Min(input.Length, Preface.Length);
        if (!input[..length].SequenceEqual(Preface[..length]))
        {
            Close(Http2ErrorCode.ProtocolError, "invalid connection preface");
            return 0;
        }

        if (length < Preface.Length)
        {
            return 0;
        }

        _input = InputState.FirstSettings;
        return length;
    }

    private long TickHandshake()
    {
        if (_input == InputState.Frames || _settings.HandshakeTimeout == TimeSpan.Zero)
        {
            return long.MaxValue;
        }

        var due = _started + Timestamps.Of(_settings.HandshakeTimeout, _settings.TimestampFrequency);
        if (_now >= due)
        {
            Close(Http2ErrorCode.SettingsTimeout, "timeout while waiting for the preface");
        }

        return due;
    }

    private void SendLastGoAway()
    {
        _drain = DrainStep.LastGoAwaySent;
        _output.WriteGoAway(_lastStreamId, Http2ErrorCode.NoError, []);
        CloseIfDrained();
    }

    private void CloseIfDrained()
    {
        if (_drain == DrainStep.LastGoAwaySent && _streams.Count == 0)
        {
            IsClosed = true;
        }
    }

    private void End(Http2ErrorCode code, string reason)
    {
        IsClosed = true;
        IsInputPaused = false;
        CloseCode = code;
        CloseReason = reason;
        _assembly.Clear();

        // Ending a stream moves the others in the table.
        var open = new List<Http2Stream>(_streams.Count);
        for (var slot = 0; slot < _streams.Slots; slot++)
        {
            if (_streams.At(slot) is { } stream)
            {
                open.Add(stream);
            }
        }

        foreach (var stream in open)
        {
            EndStream(stream, StreamEnd.ConnectionLost, code, ClosedBy.Us);
        }
    }

    private void EndStream(Http2Stream stream, StreamEnd end, Http2ErrorCode code, ClosedBy by)
    {
        Invariant.Check(!stream.IsEnded);
        stream.IsEnded = true;
        stream.End = end;
        stream.EndCode = code;
        _streams.Remove(stream.Id);
        _closed.Add(stream.Id, by, _streams.Count);
        _ended.Add(stream);
        SetMayEnd(stream, false);
        _ready.Remove(stream);
        ReleaseBody(stream);
        if (!IsClosed)
        {
            CreditConnection(stream.UnconsumedBytes - SettleAdvance(stream, stream.UnconsumedBytes));
            stream.UnconsumedBytes = 0;
            CloseIfDrained();
        }
    }

    /// <summary>
    /// Calls the handler for ended streams. Returns true if it was called, because it may have answered other streams.
    /// </summary>
    private bool ReportEnds()
    {
        if ((_ended.Count == 0 && !_sendQueue.IsDrainDue) || _isReportingEnds)
        {
            return false;
        }

        _isReportingEnds = true;

        // The handler may end more streams during this loop.
        for (var i = 0; i < _ended.Count; i++)
        {
            var stream = _ended[i];
            _handler.OnClosed(stream, stream.End, stream.EndCode);
            stream.State = null;
            stream.Generation++;
            if (_pool.Count < Http2Limits.PooledStreamsMax)
            {
                _pool.Push(stream);
            }
        }

        _ended.Clear();
        if (_sendQueue.TakeDrained() && !IsClosed)
        {
            _handler.OnSendQueueDrained();
        }

        _isReportingEnds = false;
        return true;
    }
}
