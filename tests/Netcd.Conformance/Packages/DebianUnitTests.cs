using Netcd.TestKit;

namespace Netcd.Conformance.Packages;

/// <summary>The unit's restart rule. <c>packaging/debian/check</c> tests its effect with a running systemd.</summary>
public sealed class DebianUnitTests
{
    [Fact]
    public void The_unit_restarts_after_every_failure_with_a_pause_and_without_a_limit()
    {
        string[] relevant = ["[", "Restart", "StartLimit", "SuccessExitStatus"];
        Assert.Equal(
            ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "Restart=on-failure", "RestartSec=5s", "[Install]"],
            File.ReadLines(Path.Combine(Fixtures.RepositoryRoot, "packaging/debian/server/etcd.service"))
                .Where(line => relevant.Any(start => line.StartsWith(start, StringComparison.Ordinal))));
    }
}
