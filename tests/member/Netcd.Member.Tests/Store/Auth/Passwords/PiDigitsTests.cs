using System.Numerics;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Store.Tests.Auth.Passwords;

public sealed class PiDigitsTests
{
    // J. Machin's formula: pi = 16 arctan(1/5) - 4 arctan(1/239).
    [Fact]
    public void The_table_has_the_fractional_bits_of_pi()
    {
        const int Count = 18 + (4 * 256);
        const int Bits = (32 * Count) + 64;
        var pi = (16 * ArcCotangent(5, Bits)) - (4 * ArcCotangent(239, Bits));
        var expected = Enumerable.Range(1, Count).Select(word => (uint)((pi >> (Bits - (32 * word))) & uint.MaxValue));
        Assert.Equal(expected, PiDigits.Words.ToArray());
    }

    // The series of arctan(1/x), scaled by two to the power of bits.
    private static BigInteger ArcCotangent(int x, int bits)
    {
        var term = (BigInteger.One << bits) / x;
        var sum = term;
        for (var i = 3; !term.IsZero; i += 2)
        {
            term /= -x * x;
            sum += term / i;
        }

        return sum;
    }
}
