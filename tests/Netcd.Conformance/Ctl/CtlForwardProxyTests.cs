using System.Net;
using System.Net.Sockets;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

public sealed class CtlForwardProxyTests
{
    [Fact]
    public async Task Both_programs_ask_the_proxy_in_the_environment_for_the_same_tunnel()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        foreach (var program in new[] { Programs.GoEtcdctl, Programs.NetcdCtl })
        {
            using var proxy = new TcpListener(IPAddress.Loopback, 0);
            proxy.Start();
            var tunnel = ForwardAsync(proxy, new Uri(server.ClientUrl).Port);
            var result = await ProcessRunner.RunAsync(
                program,
                ["--endpoints=http://etcd.invalid:2379", .. Etcdctl.Patience, "put", "k", "v"],
                environment: new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    ["HTTPS_PROXY"] = $"http://me:secret@{proxy.LocalEndpoint}",
                    ["NO_PROXY"] = ".etcd.invalid",
                });
            Assert.Equal("OK\n", result.Output);
            Assert.Equal(
                ["CONNECT etcd.invalid:2379 HTTP/1.1", "Proxy-Authorization: Basic bWU6c2VjcmV0"],
                (await tunnel).Where(line => line.Split(':')[0] is not ("Host" or "User-Agent")));
        }
    }

    // Connects the first client to the member, whatever it asks for. Returns its request when it has left.
    private static async Task<List<string>> ForwardAsync(TcpListener proxy, int port)
    {
        using var client = await proxy.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var request = new List<string>();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            request.Add(line);
        }

        using var member = new TcpClient();
        await member.ConnectAsync(IPAddress.Loopback, port);
        await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
        await Task.WhenAny(
            client.GetStream().CopyToAsync(member.GetStream()), member.GetStream().CopyToAsync(client.GetStream()));
        return request;
    }
}
