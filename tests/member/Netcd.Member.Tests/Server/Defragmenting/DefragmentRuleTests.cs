using System.Globalization;
using Netcd.Server.Loops;

namespace Netcd.Server.Tests.Defragmenting;

public sealed class DefragmentRuleTests
{
    [Theory]
    [InlineData("",               "13:00:00Z",      true)]
    [InlineData("01:00-05:00",    "00:59:59Z",      false)]
    [InlineData("01:00-05:00",    "01:00:00Z",      true)]
    [InlineData("01:00-05:00",    "04:59:59Z",      true)]
    [InlineData("01:00-05:00",    "05:00:00Z",      false)]
    [InlineData("01:00-05:00",    "06:00:00+02:00", true)]
    [InlineData(" 1:00 - 5:00 ",  "02:00:00Z",      true)]
    [InlineData("22:30-04:00",    "22:29:59Z",      false)]
    [InlineData("22:30-04:00",    "23:59:59Z",      true)]
    [InlineData("22:30-04:00",    "00:00:00Z",      true)]
    [InlineData("22:30-04:00",    "04:00:00Z",      false)]
    [InlineData("22:30-24:00",    "23:59:59Z",      true)]
    [InlineData("22:30-24:00",    "00:00:00Z",      false)]
    [InlineData("00:00-24:00",    "12:00:00Z",      true)]
    public void A_window_includes_its_beginning_and_not_its_end(string text, string time, bool isInside)
    {
        Assert.True(DailyWindow.TryParse(text, out var window));
        Assert.Equal(isInside, window.Contains(DateTimeOffset.Parse($"2030-01-05T{time}", CultureInfo.InvariantCulture)));
    }

    [Theory]
    [InlineData("01:00")]
    [InlineData("1-5")]
    [InlineData("01:00-01:00")]
    [InlineData("24:00-01:00")]
    [InlineData("01:00-24:01")]
    [InlineData("01:60-02:00")]
    [InlineData("01:0-02:00")]
    [InlineData("+1:00-02:00")]
    [InlineData("01:00-02:00-03:00")]
    [InlineData("01:00-02:00 CET")]
    [InlineData("٠١:٠٠-٠٢:٠٠")]
    public void Other_text_is_no_window(string text) => Assert.False(DailyWindow.TryParse(text, out _));

    [Theory]
    [InlineData(200,    100,    true)]
    [InlineData(201,    101,    false)]
    [InlineData(100,    1,      false)]
    [InlineData(16_000, 7_000,  true)]
    [InlineData(16_000, 15_000, false)]
    public void By_default_half_of_the_file_and_100_megabytes_must_be_free(long megabytes, long inUse, bool isMet) =>
        Assert.Equal(isMet, new DefragmentRule().IsMetBy(megabytes << 20, inUse << 20));
}
