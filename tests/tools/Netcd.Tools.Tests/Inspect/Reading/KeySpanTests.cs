using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Tests.Reading;

public sealed class KeySpanTests
{
    [Theory]
    [InlineData("", "00")]
    [InlineData("6162", "6163")]
    [InlineData("61ff", "62")]
    [InlineData("ffff", "00")]
    public void Span_of_a_prefix_ends_at_the_next_prefix(string prefix, string end) =>
        Assert.Equal(end, Convert.ToHexStringLower(KeySpan.Prefix(Convert.FromHexString(prefix)).End.Span));

    [Theory]
    [InlineData("61", "61", true)]
    [InlineData("61", "6100", true)]
    [InlineData("61", "62", false)]
    [InlineData("ff", "ffff", true)]
    [InlineData("", "ff", true)]
    [InlineData("", "00", true)]
    public void Prefix_contains_the_keys_that_start_with_it(string prefix, string key, bool isInside) =>
        Assert.Equal(isInside, KeySpan.Prefix(Convert.FromHexString(prefix)).Contains(Convert.FromHexString(key)));

    [Fact]
    public void Single_key_contains_only_itself()
    {
        var span = KeySpan.Single(new byte[] { 1 });
        Assert.True(span.Contains([1]));
        Assert.False(span.Contains([1, 0]));
    }
}
