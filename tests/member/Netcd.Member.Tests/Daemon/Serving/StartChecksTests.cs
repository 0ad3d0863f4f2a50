using Netcd.Daemon.Serving;

namespace Netcd.Daemon.Tests.Serving;

public sealed class StartChecksTests
{
    [Theory]
    [InlineData("-1h",  "--auto-compaction-retention must not be negative (set to -1h)")]
    [InlineData("-1",   "error parsing CompactionRetention: time: missing unit in duration \"-1\"")]
    [InlineData("1x",   "error parsing CompactionRetention: time: unknown unit \"x\" in duration \"1x\"")]
    public void A_retention_that_cannot_compact_is_rejected(string retention, string expected) =>
        Assert.Equal(expected, Assert.Throws<StartException>(() => Check(retention)).Message);

    [Theory]
    [InlineData("0")]
    [InlineData("-0s")]
    [InlineData("1")]
    [InlineData("5m")]
    public void Valid_retentions_are_accepted(string retention) => Check(retention);

    private static void Check(string retention) =>
        StartChecks.Retention(Options.Of($"--auto-compaction-retention={retention}"));
}
