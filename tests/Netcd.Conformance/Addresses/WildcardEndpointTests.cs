using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Addresses;

/// <summary>A listen address can also be used as an address to connect to, by clients and peers.</summary>
public sealed class WildcardEndpointTests
{
    [Theory]
    [InlineData("0.0.0.0:{port}")]
    [InlineData("[::]:{port}")]
    [InlineData(":{port}")]
    [InlineData("HTTP://127.0.0.1:{port}")]
    public async Task Etcdctl_connects_to_the_local_machine(string endpoint)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var address = endpoint.Replace("{port}", $"{new Uri(server.ClientUrl).Port}", StringComparison.Ordinal);
        foreach (var program in new[] { Programs.GoEtcdctl, Programs.NetcdCtl })
        {
            var run = await ProcessRunner.RunAsync(program, [$"--endpoints={address}", .. Etcdctl.Patience, "put", "k", "v"]);
            Assert.Equal("OK\n", run.Success);
        }
    }

    [Theory]
    [InlineData("gateway", "0.0.0.0")]
    [InlineData("gateway", "[::]")]
    [InlineData("grpc-proxy", "0.0.0.0")]
    [InlineData("grpc-proxy", "[::]")]
    public async Task A_proxy_finds_its_member_and_serves_both_versions_of_IP(string command, string host)
    {
        Needs.IPv6();
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var port = FreePorts.Take();
        await using var proxy = EtcdServer.Launch(
            ServerKind.Netcd, "", command, "start", $"--listen-addr={host}:{port}",
            $"--endpoints={host}:{new Uri(server.ClientUrl).Port}");
        using var http = new HttpClient();
        foreach (var address in new[] { "127.0.0.1", "[::1]" })
        {
            // The metrics page of a grpc-proxy is that of the member.
            await Eventually.UntilAsync($"no metrics on {address}", async () =>
            {
                Assert.False(proxy.HasExited, proxy.Log);
                try
                {
                    var page = await http.GetStringAsync(new Uri($"http://{address}:{port}/metrics"));
                    return page.Contains("etcd_server_has_leader 1", StringComparison.Ordinal);
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            });
        }
    }
}
