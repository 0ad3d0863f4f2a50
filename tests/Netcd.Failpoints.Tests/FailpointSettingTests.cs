namespace Netcd.Failpoints.Tests;

public sealed class FailpointSettingTests
{
    [Theory]
    [InlineData("sleep(250)", 250)]
    [InlineData("sleep(\"1s\")", 1000)]
    [InlineData("100.0%sleep(\"1m1.5s\")", 61_500)]
    [InlineData("sleep(\"20ms\")", 20)]
    public void A_sleep_takes_milliseconds_or_a_duration(string terms, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), new FailpointSetting(terms).Next()!.Duration);

    [Fact]
    public void Each_term_applies_as_often_as_it_says()
    {
        var setting = new FailpointSetting("0%print->2*off->1*panic(\"text\")");
        Assert.Equal(
            [FailpointAction.Off, FailpointAction.Off, FailpointAction.Panic, null],
            Enumerable.Range(0, 4).Select(_ => setting.Next()?.Action));
        Assert.Equal(3, setting.Count);
    }

    [Theory]
    [InlineData("")]
    [InlineData("sleep")]
    [InlineData("sleep(\"soon\")")]
    [InlineData("panic->")]
    [InlineData("return(\"text\")")]
    public void Other_terms_are_refused(string terms) => Assert.Throws<FormatException>(() => new FailpointSetting(terms));
}
