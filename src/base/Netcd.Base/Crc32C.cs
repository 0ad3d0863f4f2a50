using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Netcd.Base;

/// <summary>CRC-32C (Castagnoli), the checksum of WAL records, snapshot files and store hashes.</summary>
public static class Crc32C
{
    // Long data is checksummed in rounds of three lanes of this size.
    private const int LaneBytes = 512;

    /// <summary>
    /// Continues the checksum <paramref name="crc"/> (0 to begin) over <paramref name="data"/>. Two calls over two
    /// parts give the same result as one call over both.
    /// </summary>
    public static uint Update(uint crc, ReadOnlySpan<byte> data)
    {
        var c = ~crc;

        // A native program must not assume SSE 4.2, so there BitOperations asks for it again with every word.
        if (Sse42.X64.IsSupported)
        {
            if (data.Length >= 3 * LaneBytes)
            {
                var length = data.Length - (data.Length % (3 * LaneBytes));
                c = Lanes.Update(c, data[..length]);
                data = data[length..];
            }

            ulong register = c;
            for (; data.Length >= 8; data = data[8..])
            {
                register = Step(register, data);
            }

            c = (uint)register;
        }

        while (data.Length >= 8)
        {
            c = BitOperations.Crc32C(c, BinaryPrimitives.ReadUInt64LittleEndian(data));
            data = data[8..];
        }

        foreach (var b in data)
        {
            c = BitOperations.Crc32C(c, b);
        }

        return ~c;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Step(ulong register, ReadOnlySpan<byte> word) =>
        Sse42.X64.Crc32(register, BinaryPrimitives.ReadUInt64LittleEndian(word));

    /// <summary>
    /// The processor's instruction takes three cycles, but can start in every cycle, so three independent checksums
    /// cost no more than one. They are joined by linearity: the register after A and B is the register after A and as
    /// many zeros as B has bytes, XOR the register after B alone.
    /// </summary>
    private static class Lanes
    {
        // For each of the register's four bytes and each value: the register after a lane of zeros.
        private static readonly uint[] AfterZeros = Tabulate();

        public static uint Update(uint register, ReadOnlySpan<byte> rounds)
        {
            for (; !rounds.IsEmpty; rounds = rounds[(3 * LaneBytes)..])
            {
                ulong first = register, second = 0, third = 0;
                for (var rest = rounds[..(3 * LaneBytes)]; rest.Length >= (2 * LaneBytes) + 8; rest = rest[8..])
                {
                    first = Step(first, rest);
                    second = Step(second, rest.Slice(LaneBytes, 8));
                    third = Step(third, rest.Slice(2 * LaneBytes, 8));
                }

                register = SkipLane(SkipLane((uint)first) ^ (uint)second) ^ (uint)third;
            }

            return register;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static uint SkipLane(uint register) =>
            AfterZeros[(byte)register] ^ AfterZeros[256 + (byte)(register >> 8)]
            ^ AfterZeros[512 + (byte)(register >> 16)] ^ AfterZeros[768 + (register >> 24)];

        private static uint[] Tabulate()
        {
            var table = new uint[4 * 256];
            for (var index = 0; index < table.Length; index++)
            {
                var register = (ulong)(index % 256) << (8 * (index / 256));
                for (var at = 0; at < LaneBytes; at += 8)
                {
                    register = Sse42.X64.Crc32(register, 0);
                }

                table[index] = (uint)register;
            }

            return table;
        }
    }
}
