using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>A member with closed standard streams, as some start scripts run it.</summary>
public sealed class ClosedStreamTests
{
    [Theory]
    [InlineData("<&- >&- 2>&-")]
    [InlineData("2>&-")]
    public async Task A_member_runs_without_standard_streams(string closed)
    {
        using var directory = new TemporaryDirectory();
        var (clientPort, peerPort) = (FreePorts.Take(), FreePorts.Take());
        var url = $"http://127.0.0.1:{clientPort}";
        await using (var server = EtcdServer.LaunchUnder(
            ["bash", "-c", $"exec \"$@\" {closed}", "bash"],
            ServerKind.Netcd,
            url,
            StartFlags.Of("m1", directory.File("data"), url, $"http://127.0.0.1:{peerPort}")))
        {
            using var client = new V3Client(url);
            await Eventually.UntilAsync("the member does not serve", async () =>
            {
                Assert.False(server.HasExited);
                try
                {
                    await client.PutAsync("k", "v");
                    return true;
                }
                catch (Exception problem) when (EtcdCluster.IsLost(problem))
                {
                    return false;
                }
            });
            Assert.Equal("/dev/null", new FileInfo($"/proc/{server.ProcessId}/fd/2").LinkTarget);
            Assert.Equal(128 + 15, await server.StopAsync());
        }

        // No log line was written to the data files.
        await using var again = await EtcdServer.StartAsync(
            ServerKind.Go, directory.File("data"), clientPort, peerPort);
        using var reader = new V3Client(url);
        Assert.Equal("v", Assert.Single((await reader.EverythingAsync()).Kvs).Value.ToStringUtf8());
    }
}
