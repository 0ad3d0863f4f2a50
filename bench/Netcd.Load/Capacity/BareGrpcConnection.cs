using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using Netcd.Http2;
using Netcd.Http2.Frames;
using Netcd.Http2.Hpack;
using Netcd.Load.GrpcGo;
using Netcd.Load.Polling;
using Netcd.Native.Tls;

namespace Netcd.Load.Capacity;

/// <summary>As much of a gRPC server as the load generator needs. It trusts the client, and ignores windows.</summary>
internal sealed class BareGrpcConnection : PolledSocket
{
    private const int PrefaceBytes = 24;
    private const int WindowBytes = 1 << 30;

    private readonly BareStore _store;
    private readonly FrameWriter _frames;
    private readonly HpackDecoder _decoder = new();
    private readonly Http2Headers _headers = new();
    private readonly Dictionary<int, string> _methods = [];

    // The client sends one message at a time.
    private readonly ArrayBufferWriter<byte> _message = new();
    private int _skippedBytes = PrefaceBytes;
    private int _unreturnedBytes;

    public BareGrpcConnection(PollLoop loop, Socket socket, TlsContext tls, BareStore store)
        : base(loop, socket, new TlsSession(tls), static _ => CertificateVerdict.Accepted)
    {
        (_store, _frames) = (store, new FrameWriter(Output));
        _frames.WriteSettings([(SettingId.InitialWindowSize, WindowBytes)]);
        _frames.WriteWindowUpdate(0, WindowBytes);
    }

    /// <summary>Sends a message, after which the stream stays open.</summary>
    public void Send(int streamId, ReadOnlySpan<byte> message)
    {
        SendSoon();
        Span<byte> prefix = stackalloc byte[GoCall.PrefixBytes];
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], message.Length);
        for (; !prefix.IsEmpty || !message.IsEmpty; prefix = [])
        {
            var count = Math.Min(message.Length, FrameHeader.PayloadBytesMax - prefix.Length);
            var header = Output.GetSpan(FrameHeader.SizeBytes);
            Output.Advance(FrameHeader.Write(header, prefix.Length + count, FrameType.Data, FrameFlags.None, streamId));
            Output.Write(prefix);
            Output.Write(message[..count]);
            message = message[count..];
        }
    }

    /// <summary>Ends a call with a status of OK, or with an error of fewer than 127 bytes.</summary>
    public void End(int streamId, string error = "")
    {
        _methods.Remove(streamId);
        _frames.WriteHeaders(
            streamId,
            error is "" ? "\0\vgrpc-status\u00010"u8
                : Encoding.ASCII.GetBytes($"\0\vgrpc-status\u000211\0\fgrpc-message{(char)error.Length}{error}"),
            endStream: true);
    }

    protected override int Process(ReadOnlySpan<byte> input)
    {
        var rest = input[Math.Min(input.Length, _skippedBytes)..];
        _skippedBytes -= input.Length - rest.Length;
        while (rest.Length >= FrameHeader.SizeBytes && FrameHeader.Read(rest) is var header
            && rest.Length >= FrameHeader.SizeBytes + header.Length)
        {
            Take(header, rest.Slice(FrameHeader.SizeBytes, header.Length));
            rest = rest[(FrameHeader.SizeBytes + header.Length)..];
        }

        return input.Length - rest.Length;
    }

    protected override void OnClosed(string reason) => _store.OnClientLeft();

    private void Take(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        switch (header.Type)
        {
            case FrameType.Headers:
                _headers.Reset(Http2Limits.HeaderListBytesMax);
                LoadException.ThrowUnless(_decoder.Decode(payload, _headers) is null, "got malformed headers");
                _methods[header.StreamId] = Encoding.ASCII.GetString(_headers.Path["/etcdserverpb.".Length..]);

                // This is :status 200 in HPACK's static table.
                _frames.WriteHeaders(header.StreamId, [0x88], endStream: false);
                break;
            case FrameType.Data:
                TakeData(header.StreamId, payload);
                break;
            case FrameType.Settings when !header.Has(FrameFlags.Ack):
                _frames.WriteSettingsAck();
                break;
            case FrameType.Ping:
                _frames.WritePing(payload, acknowledge: true);
                break;
        }
    }

    private void TakeData(int streamId, ReadOnlySpan<byte> payload)
    {
        _unreturnedBytes += payload.Length;
        if (_unreturnedBytes > WindowBytes / 2)
        {
            _frames.WriteWindowUpdate(0, _unreturnedBytes);
            _unreturnedBytes = 0;
        }

        _message.Write(payload);
        var message = _message.WrittenSpan;
        if (message.Length >= GoCall.PrefixBytes
            && message.Length == GoCall.PrefixBytes + BinaryPrimitives.ReadInt32BigEndian(message[1..]))
        {
            _store.Answer(this, streamId, _methods[streamId], message[GoCall.PrefixBytes..]);
            _message.ResetWrittenCount();
        }
    }
}
