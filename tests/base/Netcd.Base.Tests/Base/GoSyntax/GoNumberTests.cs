using Netcd.Base.GoSyntax;

namespace Netcd.Base.Tests.GoSyntax;

/// <summary>Expected values are those of Go's strconv.</summary>
public sealed class GoNumberTests
{
    [Theory]
    [InlineData("10", 10, 10)]
    [InlineData("-10", 10, -10)]
    [InlineData("+7", 10, 7)]
    [InlineData("1f", 16, 31)]
    [InlineData("0x1F", 0, 31)]
    [InlineData("017", 0, 15)]
    [InlineData("0b11", 0, 3)]
    [InlineData("1_000", 0, 1000)]
    [InlineData("0", 0, 0)]
    [InlineData("-9223372036854775808", 10, long.MinValue)]
    public void Integers_are_parsed_as_in_Go(string text, int numberBase, long expected)
    {
        Assert.True(GoNumber.TryParseInt64(text, numberBase, out var value, out _));
        Assert.Equal(expected, value);
    }

    [Theory]
    [InlineData("x", 0, "strconv.ParseInt: parsing \"x\": invalid syntax")]
    [InlineData("", 10, "strconv.ParseInt: parsing \"\": invalid syntax")]
    [InlineData("-", 10, "strconv.ParseInt: parsing \"-\": invalid syntax")]
    [InlineData("1__0", 0, "strconv.ParseInt: parsing \"1__0\": invalid syntax")]
    [InlineData("1_000", 10, "strconv.ParseInt: parsing \"1_000\": invalid syntax")]
    [InlineData("9223372036854775808", 10, "strconv.ParseInt: parsing \"9223372036854775808\": value out of range")]
    [InlineData("99999999999999999999", 0, "strconv.ParseInt: parsing \"99999999999999999999\": value out of range")]
    public void Invalid_integers_are_refused_with_the_errors_of_Go(string text, int numberBase, string expected)
    {
        Assert.False(GoNumber.TryParseInt64(text, numberBase, out _, out var error));
        Assert.Equal(expected, error);
    }

    [Theory]
    [InlineData("zz", "strconv.ParseUint: parsing \"zz\": invalid syntax")]
    [InlineData("-1", "strconv.ParseUint: parsing \"-1\": invalid syntax")]
    [InlineData("10000000000000000", "strconv.ParseUint: parsing \"10000000000000000\": value out of range")]
    public void Unsigned_numbers_have_no_sign_and_64_bits(string text, string expected)
    {
        Assert.False(GoNumber.TryParseUInt64(text, 16, out _, out var error));
        Assert.Equal(expected, error);
    }

    // Base 0.
    [Theory]
    [InlineData("0",                      true,  NumberFault.None,          "0")]
    [InlineData("-0",                     true,  NumberFault.None,          "0")]
    [InlineData("+5",                     true,  NumberFault.None,          "5")]
    [InlineData("+5",                     false, NumberFault.InvalidSyntax, "0")]
    [InlineData("-5",                     false, NumberFault.InvalidSyntax, "0")]
    [InlineData("010",                    true,  NumberFault.None,          "8")]
    [InlineData("08",                     true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("0x1F",                   false, NumberFault.None,          "31")]
    [InlineData("0X1f",                   false, NumberFault.None,          "31")]
    [InlineData("0o17",                   false, NumberFault.None,          "15")]
    [InlineData("0b101",                  false, NumberFault.None,          "5")]
    [InlineData("-0x10",                  true,  NumberFault.None,          "-16")]
    [InlineData("1_000",                  true,  NumberFault.None,          "1000")]
    [InlineData("0x_f",                   true,  NumberFault.None,          "15")]
    [InlineData("0_7",                    true,  NumberFault.None,          "7")]
    [InlineData("_1",                     true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("1_",                     true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("1__0",                   true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("",                       true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("-",                      true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("0x",                     true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("1.0",                    true,  NumberFault.InvalidSyntax, "0")]
    [InlineData(" 1",                     true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("1e3",                    true,  NumberFault.InvalidSyntax, "0")]
    [InlineData("9223372036854775807",    true,  NumberFault.None,          "9223372036854775807")]
    [InlineData("9223372036854775808",    true,  NumberFault.OutOfRange,    "0")]
    [InlineData("-9223372036854775808",   true,  NumberFault.None,          "-9223372036854775808")]
    [InlineData("-9223372036854775809",   true,  NumberFault.OutOfRange,    "0")]
    [InlineData("18446744073709551615",   false, NumberFault.None,          "18446744073709551615")]
    [InlineData("18446744073709551616",   false, NumberFault.OutOfRange,    "0")]
    [InlineData("99999999999999999999x",  false, NumberFault.OutOfRange,    "0")]
    [InlineData("99999999999999999999__", true,  NumberFault.OutOfRange,    "0")]
    public void Prefix_and_underscores_are_read(string text, bool isSigned, NumberFault expected, string number)
    {
        var (fault, value) = isSigned
            ? (GoNumber.Parse(text, 0, out long signed), (Int128)signed)
            : (GoNumber.Parse(text, 0, out ulong unsigned), (Int128)unsigned);
        Assert.Equal((expected, number), (fault, value.ToString()));
    }
}
