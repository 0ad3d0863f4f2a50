using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

public sealed class DefaultRouteTests
{
    private const string Link = "ip link set lo up && ip link add v0 type veth peer name v1 && ip link set v0 up && "
        + "ip link set v1 up && ip address add 192.0.2.1/24 dev v0 && ip address add 192.0.2.2/24 dev v0";

    /// <summary>Each member has a network namespace of its own.</summary>
    [Theory]
    [InlineData("192.0.2.1", "ip route add default dev v0")]
    [InlineData("192.0.2.2", "ip route add default dev v0 && ip route add default dev v0 metric 9 src 192.0.2.2")]
    public async Task Both_programs_advertise_the_same_address(string expected, string routes)
    {
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            using var directory = new TemporaryDirectory();
            await using var server = EtcdServer.LaunchUnder(
                ["unshare", "--net", "sh", "-c", $"{Link} && {routes} && exec \"$@\"", "sh"],
                kind,
                "",
                "--name=m", $"--data-dir={directory.File("data")}", "--listen-peer-urls=http://0.0.0.0:7380");
            await server.WaitForLogAsync("initial-advertise-peer-urls", TimeSpan.FromMinutes(1));
            Assert.Contains(
                $"\"initial-advertise-peer-urls\":[\"http://{expected}:7380\"]", server.Log, StringComparison.Ordinal);
        }
    }
}
