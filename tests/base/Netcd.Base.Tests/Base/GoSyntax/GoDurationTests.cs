using Netcd.Base.GoSyntax;

namespace Netcd.Base.Tests.GoSyntax;

public sealed class GoDurationTests
{
    [Theory]
    [InlineData("0", 0, "0s")]
    [InlineData("100ms", 100, "100ms")]
    [InlineData("1.5s", 1500, "1.5s")]
    [InlineData("1m30s", 90_000, "1m30s")]
    [InlineData("2h45m", 9_900_000, "2h45m0s")]
    [InlineData("2h", 7_200_000, "2h0m0s")]
    [InlineData("-5s", -5000, "-5s")]
    public void Durations_are_parsed_and_formatted_as_in_Go(string text, double milliseconds, string printed)
    {
        Assert.True(GoDuration.TryParse(text, out var duration));
        Assert.Equal(milliseconds, duration.TotalMilliseconds);
        Assert.Equal(printed, GoDuration.Format(duration));
    }

    [Theory]
    [InlineData("1ns",          1,   1)]
    [InlineData("-1ns",        -1,  -1)]
    [InlineData("100ns",      100,   1)]
    [InlineData("101ns",      101,   2)]
    [InlineData("1.25us",   1_250,  13)]
    [InlineData("0.9ns",        0,   0)]
    public void Durations_between_two_ticks_are_rounded_away_from_zero(string text, long nanoseconds, long ticks)
    {
        Assert.True(GoDuration.TryParseNanoseconds(text, out var exact));
        Assert.True(GoDuration.TryParse(text, out var duration));
        Assert.Equal((nanoseconds, ticks), (exact, duration.Ticks));
    }

    [Theory]
    [InlineData("")]
    [InlineData("5")]
    [InlineData("x")]
    [InlineData("1.2.3s")]
    [InlineData("5 s")]
    [InlineData("9999999999h")]
    public void Durations_that_are_invalid_in_Go_are_refused(string text) =>
        Assert.False(GoDuration.TryParse(text, out _));
}
