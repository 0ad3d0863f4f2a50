using Netcd.Base;
using Netcd.Http2;
using Netcd.Http2.Hpack;
using Netcd.Load.Connections;

namespace Netcd.Fuzzing.Targets;

/// <summary>The header blocks of a connection, each after a byte with its length.</summary>
internal sealed class HpackTarget() : FuzzTarget("hpack", inputBytesMax: 160)
{
    // Small, so that short inputs evict entries and exceed the list's size.
    private const int TableBytes = 200;
    private const int ListBytesMax = 600;

    public override IEnumerable<byte[]> Seeds()
    {
        var encoder = new HpackEncoder(TableBytes);
        List<byte> blocks = [];
        for (var i = 0; i < 3; i++)
        {
            var block = new byte[256];
            var length = encoder.Encode(block, ":path", "/kv/Put");
            length += encoder.Encode(block.AsSpan(length), "token", "abc.1");
            blocks.AddRange([(byte)length, .. block[..length]]);
        }

        var huffman = new byte[Huffman.EncodedBytes("gzip, {a}"u8)];
        Huffman.Encode("gzip, {a}"u8, huffman);
        yield return [.. blocks];
        yield return [(byte)HeaderBlock.GrpcHead.Length, .. HeaderBlock.GrpcHead.Bytes];
        yield return [(byte)(huffman.Length + 4), 0x3F, 0x40, 0x50, (byte)(0x80 | huffman.Length), .. huffman];
    }

    protected override bool Run(byte[] input)
    {
        CheckHuffman(input.AsSpan(1, Math.Min(input.Length - 1, 12)));
        var decoder = new HpackDecoder();
        var headers = new Http2Headers();
        uint last = 0;
        for (var rest = input.AsSpan(); rest is [var length, .. var after];)
        {
            var block = after[..Math.Min(length, after.Length)];
            rest = after[block.Length..];
            if (block.IsEmpty)
            {
                // Stands for the acknowledgement of a lower limit, which the next block must respect.
                decoder.OnLimitAcknowledged(TableBytes);
                continue;
            }

            var isRepeated = decoder.IsRepeated(block);
            headers.Reset(ListBytesMax);
            if (decoder.Decode(block, headers) is not null)
            {
                Expect(!isRepeated);
                return false;
            }

            uint digest = 0;
            for (var i = 0; i < headers.Count; i++)
            {
                digest = Crc32C.Update(Crc32C.Update(digest + 1, headers.Name(i)) + 1, headers.Value(i));
            }

            // A connection does not decode a repeated block, so it must have the fields of the last one.
            Expect(!isRepeated || digest == last);
            last = digest;
        }

        return true;
    }

    // A text has only one valid encoding.
    private static void CheckHuffman(ReadOnlySpan<byte> encoded)
    {
        Span<byte> text = stackalloc byte[Huffman.DecodedBytesMax(encoded.Length)];
        if (Huffman.Decode(encoded, text) is var length and >= 0)
        {
            Span<byte> again = stackalloc byte[Huffman.EncodedBytes(text[..length])];
            Huffman.Encode(text[..length], again);
            Expect(encoded.SequenceEqual(again));
        }
    }
}
