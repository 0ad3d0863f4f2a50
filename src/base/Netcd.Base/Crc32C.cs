using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Netcd.Base;

/// <summary>CRC-32C (Castagnoli), the checksum of WAL records, snapshot files and store hashes.</summary>
public static class Crc32C
{
    // With fewer words, joining the lanes costs more than they save.
    private const int LaneWordsMin = 4;
    private const int LaneWordsMax = 128;

    // Element n moves a register past n words of zeros. It is x^(64n - 33), because Round multiplies with x^33.
    private static readonly uint[] Factors = Tabulate();

    /// <summary>
    /// Continues the checksum <paramref name="crc"/> (0 to begin) over <paramref name="data"/>. Two calls over two
    /// parts give the same result as one call over both.
    /// </summary>
    public static uint Update(uint crc, ReadOnlySpan<byte> data)
    {
        // A native program must not assume SSE 4.2, so there BitOperations asks for it again with every word.
        if (Sse42.X64.IsSupported && Pclmulqdq.IsSupported)
        {
            return ~InLanes(~crc, data);
        }

        var register = ~crc;
        for (; data.Length >= 8; data = data[8..])
        {
            register = BitOperations.Crc32C(register, BinaryPrimitives.ReadUInt64LittleEndian(data));
        }

        foreach (var one in data)
        {
            register = BitOperations.Crc32C(register, one);
        }

        return ~register;
    }

    // The processor's instruction takes three cycles, but can start in every cycle, so three independent checksums
    // cost no more than one.
    private static uint InLanes(ulong register, ReadOnlySpan<byte> data)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(data);
        while (words.Length >= 3 * LaneWordsMin)
        {
            var count = Math.Min(words.Length / 3, LaneWordsMax);
            register = Round(register, words, count, Vector128.Create(Factors[2 * count], (ulong)Factors[count]));
            words = words[(3 * count)..];
        }

        foreach (var word in words)
        {
            register = Sse42.X64.Crc32(register, word);
        }

        var last = (uint)register;
        if ((data.Length & 4) != 0)
        {
            last = Sse42.Crc32(last, BinaryPrimitives.ReadUInt32LittleEndian(data[(data.Length & ~7)..]));
        }

        foreach (var one in data[(data.Length & ~3)..])
        {
            last = Sse42.Crc32(last, one);
        }

        return last;
    }

    // The register after A and B is the register after A and as many zeros as B has, XOR the register after B alone.
    // If this is inlined, the native compiler keeps the three registers on the stack, which takes twice as long.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ulong Round(ulong register, ReadOnlySpan<ulong> words, int count, Vector128<ulong> factors)
    {
        var a = words[..count];
        var b = words.Slice(count, count);
        var c = words.Slice(2 * count, count);
        ulong first = register, second = 0, third = 0;
        for (var i = 0; i < count; i++)
        {
            first = Sse42.X64.Crc32(first, a[i]);
            second = Sse42.X64.Crc32(second, b[i]);
            third = Sse42.X64.Crc32(third, c[i]);
        }

        var registers = Vector128.Create(first, second);
        var moved = Pclmulqdq.CarrylessMultiply(registers, factors, 0x00)
            ^ Pclmulqdq.CarrylessMultiply(registers, factors, 0x11);
        return Sse42.X64.Crc32(0, moved.ToScalar()) ^ third;
    }

    private static uint[] Tabulate()
    {
        // The lowest bit of a register stands for x^31.
        var factors = new uint[(2 * LaneWordsMax) + 1];
        factors[1] = 1;
        for (var words = 2; words < factors.Length; words++)
        {
            factors[words] = BitOperations.Crc32C(factors[words - 1], 0UL);
        }

        return factors;
    }
}
