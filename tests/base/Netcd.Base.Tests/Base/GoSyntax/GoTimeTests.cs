using Netcd.Base.GoSyntax;

namespace Netcd.Base.Tests.GoSyntax;

public sealed class GoTimeTests
{
    [Theory]
    [InlineData(0,    "1970-01-01T00:00:00.000000Z",     "1970-01-01T00:00:00Z")]
    [InlineData(330,  "1970-01-01T05:30:00.000000+0530", "1970-01-01T05:30:00+05:30")]
    [InlineData(-180, "1969-12-31T21:00:00.000000-0300", "1969-12-31T21:00:00-03:00")]
    public void Times_are_local_with_their_offset(int minutes, string precise, string brief)
    {
        var time = DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromMinutes(minutes));
        Assert.Equal((precise, brief), (GoTime.Precise(time), GoTime.Short(time)));
    }
}
