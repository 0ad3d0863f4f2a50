using System.Buffers.Binary;
using System.Numerics;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>The hash RIPEMD-160, which OpenSSL knows, but neither Go's verifier nor .NET.</summary>
internal static class Ripemd160
{
    // The order of the words in a round is this permutation of the order in the round before.
    private static readonly int[] NextWord = [7, 4, 13, 1, 10, 6, 15, 3, 12, 0, 9, 5, 2, 14, 11, 8];

    // By round and word.
    private static readonly int[][] Shifts =
    [
        [11, 14, 15, 12, 5, 8, 7, 9, 11, 13, 14, 15, 6, 7, 9, 8],
        [12, 13, 11, 15, 6, 9, 9, 7, 12, 15, 11, 13, 7, 8, 7, 7],
        [13, 15, 14, 11, 7, 7, 6, 8, 13, 14, 13, 12, 5, 5, 6, 9],
        [14, 11, 12, 14, 8, 6, 5, 5, 15, 12, 15, 14, 9, 9, 8, 6],
        [15, 12, 13, 13, 9, 5, 8, 6, 14, 11, 12, 11, 8, 6, 5, 5],
    ];

    private static readonly uint[] LeftConstants = [0, 0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xa953fd4e];
    private static readonly uint[] RightConstants = [0x50a28be6, 0x5c4dd124, 0x6d703ef3, 0x7a6d76e9, 0];

    public static byte[] Hash(byte[] content)
    {
        var padded = new byte[(content.Length + 72) / 64 * 64];
        content.CopyTo(padded, 0);
        padded[content.Length] = 0x80;
        BinaryPrimitives.WriteInt64LittleEndian(padded.AsSpan(^8), content.Length * 8L);
        uint[] state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];
        foreach (var block in padded.Chunk(64))
        {
            var (before, left, right) = (state, Line(state, block, isLeft: true), Line(state, block, isLeft: false));
            state = [.. Enumerable.Range(1, 5).Select(i => before[i % 5] + left[(i + 1) % 5] + right[(i + 2) % 5])];
        }

        var hash = new byte[20];
        for (var i = 0; i < state.Length; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(hash.AsSpan(4 * i), state[i]);
        }

        return hash;
    }

    private static uint[] Line(uint[] state, byte[] block, bool isLeft)
    {
        var (a, b, c, d, e) = (state[0], state[1], state[2], state[3], state[4]);
        int[] order = [.. Enumerable.Range(0, 16).Select(i => isLeft ? i : ((9 * i) + 5) % 16)];
        for (var round = 0; round < 5; round++)
        {
            foreach (var word in order)
            {
                var sum = a + Mix(isLeft ? round : 4 - round, b, c, d)
                    + BinaryPrimitives.ReadUInt32LittleEndian(block.AsSpan(4 * word))
                    + (isLeft ? LeftConstants : RightConstants)[round];
                var next = BitOperations.RotateLeft(sum, Shifts[round][word]) + e;
                (a, b, c, d, e) = (e, next, b, BitOperations.RotateLeft(c, 10), d);
            }

            order = [.. order.Select(word => NextWord[word])];
        }

        return [a, b, c, d, e];
    }

    private static uint Mix(int function, uint x, uint y, uint z) => function switch
    {
        0 => x ^ y ^ z,
        1 => (x & y) | (~x & z),
        2 => (x | ~y) ^ z,
        3 => (x & z) | (y & ~z),
        _ => x ^ (y | ~z),
    };
}
