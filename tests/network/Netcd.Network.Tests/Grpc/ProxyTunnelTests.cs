using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Grpc.Dialing;

namespace Netcd.Grpc.Tests;

public sealed class ProxyTunnelTests : IDisposable
{
    private readonly TcpListener _proxy = new(IPAddress.Loopback, 0);

    public ProxyTunnelTests() => _proxy.Start();

    [Theory]
    [InlineData("etcd.test", "", "")]
    [InlineData("[2001:db8::1]", "me:a%2Fb@c@", "Proxy-Authorization: Basic bWU6YS9iQGM=\r\n")]
    public async Task The_tunnel_starts_right_after_the_answer(string host, string user, string login)
    {
        var request = AnswerAsync("HTTP/1.0 200 Connection established\r\nVia: test\r\n\r\ngreeting");
        using var reader = new StreamReader(await ConnectAsync(host, user));
        Assert.Equal("greeting", await reader.ReadToEndAsync());
        Assert.Equal($"CONNECT {host}:2379 HTTP/1.1\r\nHost: {host}:2379\r\n{login}", await request);
    }

    [Theory]
    [InlineData("HTTP/1.1 407 Who\r\n\r\n", 1, "failed to do connect handshake, response: \"HTTP/1.1 407 Who\"")]
    [InlineData("HTTP/1.1 200 OK\r\n", 1, "reading server HTTP response: unexpected EOF")]
    [InlineData("x", 16 * 1024, "reading server HTTP response: the head is too long")]
    public async Task An_error_names_the_proxy_without_its_password(string answer, int times, string reason)
    {
        var request = AnswerAsync(string.Concat(Enumerable.Repeat(answer, times)));
        var problem = await Assert.ThrowsAsync<TunnelException>(() => ConnectAsync("etcd.test", "me:secret@"));
        Assert.Equal($"proxy {_proxy.LocalEndpoint}: {reason}", problem.Message);
        await request;
    }

    public void Dispose() => _proxy.Dispose();

    private async Task<Stream> ConnectAsync(string host, string user) => await ProxyTunnel.ConnectAsync(
        new DnsEndPoint(host, 2379),
        EnvironmentProxy.ForGrpc(name => name == "HTTPS_PROXY" ? $"http://{user}{_proxy.LocalEndpoint}" : null),
        CancellationToken.None);

    // Returns the lines of the request.
    private async Task<string> AnswerAsync(string answer)
    {
        using var client = await _proxy.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var request = new StringBuilder();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            request.Append(line).Append("\r\n");
        }

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        return request.ToString();
    }
}
