using System.Buffers.Binary;
using System.Numerics;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// The first eight bytes of SHA-1 (FIPS 180-4), from which etcd derives ids. Nothing depends on its strength. The
/// framework's SHA-1 would initialize OpenSSL, which a member without TLS has no other use for at its start.
/// </summary>
internal static class IdHash
{
    private const int BlockBytes = 64;
    private const int Rounds = 80;

    public static ulong Of(ReadOnlySpan<byte> bytes)
    {
        // One bit, zeros and the length in bits fill the last block.
        var padded = new byte[(((bytes.Length + sizeof(ulong)) / BlockBytes) + 1) * BlockBytes];
        bytes.CopyTo(padded);
        padded[bytes.Length] = 0x80;
        BinaryPrimitives.WriteUInt64BigEndian(padded.AsSpan(^sizeof(ulong)), (ulong)bytes.Length * 8);
        Span<uint> state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];
        for (var start = 0; start < padded.Length; start += BlockBytes)
        {
            AddBlock(state, padded.AsSpan(start, BlockBytes));
        }

        return ((ulong)state[0] << 32) | state[1];
    }

    private static void AddBlock(Span<uint> state, ReadOnlySpan<byte> block)
    {
        Span<uint> words = stackalloc uint[Rounds];
        var (a, b, c, d, e) = (state[0], state[1], state[2], state[3], state[4]);
        for (var i = 0; i < Rounds; i++)
        {
            words[i] = i < BlockBytes / sizeof(uint)
                ? BinaryPrimitives.ReadUInt32BigEndian(block[(i * sizeof(uint))..])
                : BitOperations.RotateLeft(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
            var mixed = i switch
            {
                < 20 => ((b & c) | (~b & d)) + 0x5a827999,
                < 40 => (b ^ c ^ d) + 0x6ed9eba1,
                < 60 => ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc,
                _ => (b ^ c ^ d) + 0xca62c1d6,
            };
            var next = BitOperations.RotateLeft(a, 5) + mixed + e + words[i];
            (a, b, c, d, e) = (next, a, BitOperations.RotateLeft(b, 30), c, d);
        }

        state[0] += a;
        state[1] += b;
        state[2] += c;
        state[3] += d;
        state[4] += e;
    }
}
