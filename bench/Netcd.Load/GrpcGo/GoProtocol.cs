using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Netcd.Http2;
using Netcd.Http2.Frames;
using Netcd.Http2.Hpack;

namespace Netcd.Load.GrpcGo;

/// <summary>Reads and writes the frames of etcd's Go client. It does no I/O and takes no lock.</summary>
internal sealed class GoProtocol
{
    private readonly Uri _endpoint;
    private readonly FrameWriter _output;
    private readonly GoHeaderEncoder _encoder = new();
    private readonly HpackDecoder _decoder = new();
    private readonly Http2Headers _headers = new();
    private readonly Dictionary<int, GoCall> _calls = [];

    // Messages that wait for the server's windows. Of the first one, _sentBytes have been sent.
    private readonly Queue<(GoCall Call, byte[] Bytes, bool IsLast)> _unsent = new();
    private int _sentBytes;
    private long _sendWindowBytes = GoReceiveWindow.InitialBytes;
    private long _streamWindowBytes = GoReceiveWindow.InitialBytes;
    private int _nextStreamId = 1;

    public GoProtocol(Uri endpoint, IBufferWriter<byte> output)
    {
        _endpoint = endpoint;
        _output = new FrameWriter(output);
        Window = new GoReceiveWindow(_output);
        output.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        _output.WriteSettings([]);
    }

    public GoReceiveWindow Window { get; }

    /// <summary>Sends the headers of a call. Calls without a timeout are streams, which require a leader.</summary>
    public void Start(GoCall call, TimeSpan? timeout)
    {
        (string, string)[] fields =
        [
            (":method", "POST"), (":scheme", _endpoint.Scheme), (":path", $"/etcdserverpb.{call.Method}"),
            (":authority", _endpoint.Authority), ("content-type", "application/grpc"),
            ("user-agent", "grpc-go/1.72.1"), ("te", "trailers"), ("grpc-accept-encoding", "gzip"),
            timeout is { } time ? ("grpc-timeout", TimeLeft(time)) : ("hasleader", "true"),
            ("client-api-version", "3.6"),
        ];
        Span<byte> block = stackalloc byte[1024];
        var length = 0;
        foreach (var (name, value) in fields)
        {
            length += _encoder.Encode(block[length..], name, value);
        }

        call.StreamId = _nextStreamId;
        _nextStreamId += 2;
        _calls.Add(call.StreamId, call);
        _output.WriteHeaders(call.StreamId, block[..length], endStream: false);
    }

    public void Send(GoCall call, IMessage message, bool isLast)
    {
        var bytes = new byte[GoCall.PrefixBytes + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), bytes.Length - GoCall.PrefixBytes);
        message.WriteTo(bytes.AsSpan(GoCall.PrefixBytes));
        _unsent.Enqueue((call, bytes, isLast));
        SendData();
    }

    /// <summary>Processes the complete frames at the start of the input, and returns their length.</summary>
    public int Process(ReadOnlySpan<byte> input)
    {
        var rest = input;
        while (rest.Length >= FrameHeader.SizeBytes && FrameHeader.Read(rest) is var header
            && rest.Length >= FrameHeader.SizeBytes + header.Length)
        {
            Take(header, rest.Slice(FrameHeader.SizeBytes, header.Length));
            rest = rest[(FrameHeader.SizeBytes + header.Length)..];
        }

        SendData();
        return input.Length - rest.Length;
    }

    public void EndAll(string error)
    {
        foreach (var streamId in _calls.Keys.ToList())
        {
            End(streamId, error);
        }
    }

    // A real caller has used a varying part of its time when it makes the call. The header has at most eight digits.
    private static string TimeLeft(TimeSpan timeout) =>
        timeout.TotalSeconds < 100
            ? $"{(long)timeout.TotalMicroseconds - Random.Shared.Next(2000)}u"
            : $"{(long)timeout.TotalMilliseconds}m";

    private void SendData()
    {
        while (_unsent.TryPeek(out var next))
        {
            var left = next.Bytes.Length - _sentBytes;
            var window = Math.Min(_sendWindowBytes, _streamWindowBytes + next.Call.CreditBytes);
            var count = (int)Math.Min(window, Math.Min(left, FrameHeader.PayloadBytesMax));
            if (count <= 0)
            {
                return;
            }

            var frame = _output.GetSpan(FrameHeader.SizeBytes + count);
            var flags = next.IsLast && count == left ? FrameFlags.EndStream : FrameFlags.None;
            var start = FrameHeader.Write(frame, count, FrameType.Data, flags, next.Call.StreamId);
            next.Bytes.AsSpan(_sentBytes, count).CopyTo(frame[start..]);
            _output.Advance(start + count);
            _sendWindowBytes -= count;
            next.Call.CreditBytes -= count;
            _sentBytes += count;
            if (count == left)
            {
                _unsent.Dequeue();
                _sentBytes = 0;
            }
        }
    }

    private void Take(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        var call = _calls.GetValueOrDefault(header.StreamId);
        switch (header.Type)
        {
            case FrameType.Data when !payload.IsEmpty:
                Window.OnData(payload.Length);
                call?.OnData(payload, Window.SizeBytes, _output);
                break;
            case FrameType.Headers:
                TakeHeaders(header, payload);
                break;
            case FrameType.RstStream:
                End(header.StreamId, $"reset: {(Http2ErrorCode)FramePayload.ReadUInt32(payload)}");
                break;
            case FrameType.Settings when !header.Has(FrameFlags.Ack):
                TakeSettings(payload);
                break;
            case FrameType.Ping when header.Has(FrameFlags.Ack):
                Window.OnPingAnswered();
                break;
            case FrameType.Ping:
                _output.WritePing(payload, acknowledge: true);
                break;
            case FrameType.WindowUpdate when header.StreamId == 0:
                _sendWindowBytes += FramePayload.ReadUInt32(payload);
                break;
            case FrameType.WindowUpdate when call is not null:
                call.CreditBytes += FramePayload.ReadUInt32(payload);
                break;
            case FrameType.GoAway:
                throw new LoadException($"the server sent GOAWAY {Encoding.UTF8.GetString(payload[8..])}");
        }
    }

    private void TakeHeaders(FrameHeader header, ReadOnlySpan<byte> block)
    {
        _headers.Reset(Http2Limits.HeaderListBytesMax);
        if (!header.Has(FrameFlags.EndHeaders) || _decoder.Decode(block, _headers) is not null)
        {
            throw new LoadException("the server sent headers that are malformed or longer than a frame");
        }

        if (header.Has(FrameFlags.EndStream))
        {
            _headers.TryGetValue("grpc-status"u8, out var status);
            _headers.TryGetValue("grpc-message"u8, out var text);
            End(header.StreamId, status.SequenceEqual("0"u8) ? null : Encoding.UTF8.GetString(text));
        }
    }

    private void TakeSettings(ReadOnlySpan<byte> payload)
    {
        for (; !payload.IsEmpty; payload = payload[6..])
        {
            if ((SettingId)BinaryPrimitives.ReadUInt16BigEndian(payload) == SettingId.InitialWindowSize)
            {
                _streamWindowBytes = FramePayload.ReadUInt32(payload[2..]);
            }
        }

        _output.WriteSettingsAck();
    }

    private void End(int streamId, string? error)
    {
        if (_calls.Remove(streamId, out var call))
        {
            call.End(error);
        }
    }
}
