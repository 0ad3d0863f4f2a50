using System.Buffers;
using System.Text;
using Netcd.Base;
using Netcd.Peer.Connections;
using Netcd.Peer.Streams;
using Netcd.Raft.Messages;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// A stream from a peer. The first byte selects its kind, whether it has an HTTP head and chunks, and the size of the
/// pieces in which it arrives. The messages must be the same as if it arrived at once.
/// </summary>
internal sealed class PeerStreamTarget() : FuzzTarget("peer-stream", inputBytesMax: 256)
{
    private const int MessageBytesMax = 1 << 20;

    public override IEnumerable<byte[]> Seeds()
    {
        for (byte kind = 0; kind < 2; kind++)
        {
            var body = new ArrayBufferWriter<byte>();
            var encoder = StreamEncoder.For(KindOf(kind));
            encoder.WriteLinkHeartbeat(body);
            foreach (var message in SeedMessages.RaftMessages[..(kind == 0 ? 2 : 3)])
            {
                encoder.Write(body, message);
            }

            var head = $"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{body.WrittenCount:x}\r\n";
            yield return [(byte)(kind | 40), .. body.WrittenSpan];
            yield return [(byte)(kind | 42), .. Encoding.ASCII.GetBytes(head), .. body.WrittenSpan, .. "\r\n0;a\r\n\r\n"u8];
        }
    }

    protected override bool Run(byte[] input)
    {
        if (Receive(input, pieceBytes: 1 + (input[0] / 4)) is not { } messages)
        {
            return false;
        }

        var whole = Receive(input, input.Length);
        Expect(whole is not null && whole.Count == messages.Count);
        foreach (var (one, other) in whole.Zip(messages))
        {
            Expect(one with { Entries = default, Context = default, Snapshot = null }
                == other with { Entries = default, Context = default, Snapshot = null });
            Expect(one.Entries.Length == other.Entries.Length && one.Context.Span.SequenceEqual(other.Context.Span));
        }

        return true;
    }

    private static StreamKind KindOf(byte mode) => mode % 2 == 0 ? StreamKind.MsgApp : StreamKind.Message;

    // Returns null if the stream is refused.
    private static List<Message>? Receive(byte[] input, int pieceBytes)
    {
        var decoder = StreamDecoder.For(KindOf(input[0]), new MemberId(1), new MemberId(2), MessageBytesMax);
        var rest = input.AsSpan(1);
        List<Message> messages = [];
        using var buffer = new ReadBuffer(MessageBytesMax);
        try
        {
            ChunkDecoder? chunks = null;
            if ((input[0] & 2) != 0)
            {
                if (ResponseHead.TryParse(rest, out var headBytes) is not { } head)
                {
                    return null;
                }

                Expect(head.ContentLength is null or >= 0);
                chunks = head.IsChunked ? new ChunkDecoder() : null;
                rest = rest[headBytes..];
            }

            while (!rest.IsEmpty)
            {
                var piece = rest[..Math.Min(pieceBytes, rest.Length)];
                rest = rest[piece.Length..];
                piece.CopyTo(buffer.Free().Span);
                buffer.Append(piece.Length);
                buffer.Decode(chunks);
                for (; decoder.TryFindEnd(buffer.Bytes, out var length); buffer.Consume(length))
                {
                    if (decoder.Read(buffer.Bytes[..length].ToArray()) is { } message)
                    {
                        messages.Add(message);
                    }
                }
            }

            return messages;
        }
        catch (StreamException)
        {
            return null;
        }
    }
}
