using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Daemon.Serving;
using Netcd.Grpc.Server;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Serving;

public sealed class TlsSettingsTests
{
    [Fact]
    public async Task Peers_with_self_signed_certificates_connect_whatever_the_flags_about_trust_say()
    {
        using var data = new TemporaryDirectory();
        var options = Options.Of(
            $"--data-dir={data.Path}", "--peer-auto-tls", "--peer-client-cert-auth", "--peer-trusted-ca-file=/nowhere",
            "--peer-cert-allowed-cn=peer");
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = new IPEndPoint(IPAddress.Loopback, 0), Tls = TlsSettings.Peer(options, NullLogger.Instance) }],
            Web = _ => Task.CompletedTask,
        });
        await host.StartAsync();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(host.EndPoints[0]);

        await using var stream = await TlsSettings.PeerClient(options, NullLogger.Instance)!
            .AuthenticateAsync(new NetworkStream(socket), "127.0.0.1", isHttp2: false, TestTimeout.Token());
        await stream.WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());

        using var reader = new StreamReader(stream);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(TestTimeout.Token()));
    }
}
