using System.Buffers;
using Netcd.Http2;
using Netcd.Http2.Frames;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// The frames of a client after its preface. The first byte selects the size of the pieces in which they arrive, and
/// whether the server shuts down in the meantime.
/// </summary>
internal sealed class Http2Target() : FuzzTarget("http2", inputBytesMax: 256)
{
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly Lazy<Http2Settings> _settings = new(() => new()
    {
        ConcurrentStreamsMax = 3, HeaderListBytesMax = 600, OutputBytesMax = 512, SendQueueBytesMax = 150,
    });

    public override IEnumerable<byte[]> Seeds()
    {
        var request = HeaderBlock.Encode((":method", "POST"), (":scheme", "http"), (":path", "/")).Bytes.ToArray();
        var sized = HeaderBlock.Encode(("content-length", "2"), ("te", "trailers")).Bytes.ToArray();
        var trailers = HeaderBlock.Encode(("a", "b")).Bytes.ToArray();
        byte[] hello = Frame(4, 0, 0);
        return
        [
            [127, .. hello, .. Frame(1, 4, 1, request), .. Frame(0, 1, 1, 1, 2), .. Frame(4, 1, 0), .. Frame(6, 0, 0, new byte[8])],
            [9, .. hello, .. Frame(1, 0, 3, request), .. Frame(9, 4, 3, sized), .. Frame(0, 8, 3, 1, 7, 7, 0), .. Frame(1, 5, 3, trailers)],
            [30, .. Frame(4, 0, 0, 0, 4, 0, 0, 0, 9), .. Frame(1, 5, 1, request), .. Frame(8, 0, 1, 0, 0, 1, 0), .. Frame(8, 0, 0, 0, 0, 0, 1)],
            [200, .. hello, .. Frame(1, 4, 5, request), .. Frame(1, 4, 7, request), .. Frame(3, 0, 7, 0, 0, 0, 8), .. Frame(7, 0, 0, new byte[8])],
            [64, .. hello, .. Frame(2, 0, 1, 0, 0, 0, 0, 1), .. Frame(1, 0x2D, 9, [1, 0, 0, 0, 0, 1, .. request, 0]), .. Frame(77, 0, 0)],
        ];
    }

    protected override bool Run(byte[] input)
    {
        _output.ResetWrittenCount();
        var handler = new CheckingHandler();
        var connection = new Http2Connection(_settings.Value, handler, _output);
        connection.Process("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, now: 0);
        for (int start = 1, end = 1; end < input.Length && !connection.IsClosed;)
        {
            end = Math.Min(input.Length, end + 8 + (input[0] % 128));
            do
            {
                start += connection.Process(input.AsSpan(start..end), now: end);
                connection.MarkFlushed();
            }
            while (connection.IsInputPaused && !connection.IsClosed);

            if (input[0] >= 128)
            {
                connection.BeginDrain(now: end);
            }
        }

        var isAccepted = connection.CloseCode == Http2ErrorCode.NoError;
        connection.Abandon();
        connection.Pump(now: input.Length);
        Expect(handler.OpenStreams == 0 && connection.OpenStreams == 0);
        for (var rest = _output.WrittenSpan; !rest.IsEmpty;)
        {
            // Throws unless the output consists of whole frames.
            rest = rest[(FrameHeader.SizeBytes + FrameHeader.Read(rest).Length)..];
        }

        return isAccepted;
    }

    private static byte[] Frame(byte type, byte flags, int streamId, params byte[] payload)
    {
        var header = new byte[FrameHeader.SizeBytes];
        FrameHeader.Write(header, payload.Length, (FrameType)type, (FrameFlags)flags, streamId);
        return [.. header, .. payload];
    }
}
