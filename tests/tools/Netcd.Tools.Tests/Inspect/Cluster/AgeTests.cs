using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Tests.Cluster;

public sealed class AgeTests
{
    [Theory]
    [InlineData("-00:00:05", "<invalid>")]
    [InlineData("-00:00:01", "0s")]
    [InlineData("00:00:00", "0s")]
    [InlineData("00:01:59", "119s")]
    [InlineData("00:02:00", "2m")]
    [InlineData("00:09:59", "9m59s")]
    [InlineData("00:10:30", "10m")]
    [InlineData("02:59:59", "179m")]
    [InlineData("03:00:00", "3h")]
    [InlineData("07:59:00", "7h59m")]
    [InlineData("08:30:00", "8h")]
    [InlineData("1.23:59:00", "47h")]
    [InlineData("2.00:00:00", "2d")]
    [InlineData("7.23:00:00", "7d23h")]
    [InlineData("8.23:00:00", "8d")]
    [InlineData("729.00:00:00", "729d")]
    [InlineData("730.00:00:00", "2y")]
    [InlineData("800.00:00:00", "2y70d")]
    [InlineData("3000.00:00:00", "8y")]
    public void Durations_are_formatted_as_in_kubectl(string duration, string text) =>
        Assert.Equal(text, Age.Format(TimeSpan.Parse(duration)));
}
