using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Tls;

/// <summary>
/// The server ends a TLS connection with close_notify, as Go does, so that clients do not report a truncated
/// connection.
/// </summary>
public sealed class TlsEndTests : IDisposable
{
    private const byte Alert = 21;

    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task The_last_record_of_an_answer_over_http1_is_an_alert()
    {
        await using var server = await TestServer.StartAsync(tls: Tls());
        var record = await TalkAsync(server, "GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"u8.ToArray());
        Assert.Equal(Alert, record);
    }

    [Fact]
    public async Task The_last_record_of_a_refused_http2_connection_is_an_alert()
    {
        await using var server = await TestServer.StartAsync(tls: Tls());

        // A SETTINGS frame whose length is not a multiple of six bytes.
        var record = await TalkAsync(
            server, [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 5, 4, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5]);
        Assert.Equal(Alert, record);
    }

    [Fact]
    public async Task The_last_record_of_a_server_that_stops_is_an_alert()
    {
        var server = await TestServer.StartAsync(tls: Tls());
        await using var recording = await ConnectAsync(server);
        await using var stream = await HandshakeAsync(recording);
        await stream.WriteAsync("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray(), TestTimeout.Token());
        var answer = new byte[4096];
        Assert.True(await stream.ReadAsync(answer, TestTimeout.Token()) > 0);
        await server.Host.StopAsync(TestTimeout.Token());
        while (await stream.ReadAsync(answer, TestTimeout.Token()) > 0)
        {
            // Skip the rest of the answer.
        }

        Assert.Equal(Alert, recording.RecordTypes()[^1]);
        await server.DisposeAsync();
    }

    [Fact]
    public async Task A_client_that_closes_its_side_after_its_first_request_gets_the_answer()
    {
        await using var server = await TestServer.StartAsync(tls: Tls());
        await Parallel.ForAsync(0, 100, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, _) =>
        {
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.0.1", server.Port, TestTimeout.Token());
            await using var stream = new SslStream(client.GetStream());
            await stream.AuthenticateAsClientAsync(TrustingClient.Options(null), TestTimeout.Token());
            stream.Write("GET /health HTTP/1.0\r\n\r\n"u8);
            client.Client.Shutdown(SocketShutdown.Send);

            using var answer = new StreamReader(stream);
            Assert.Contains("health", await answer.ReadToEndAsync(TestTimeout.Token()), StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_client_that_does_not_read_does_not_delay_the_end()
    {
        // More than the buffers of the sockets can hold.
        const int BodyBytes = 16 * 1024 * 1024;
        var server = await TestServer.StartAsync(tls: Tls());
        await using var recording = await ConnectAsync(server);
        await using var stream = await HandshakeAsync(recording);
        await stream.WriteAsync(
            System.Text.Encoding.ASCII.GetBytes($"POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: {BodyBytes}\r\n\r\n"),
            TestTimeout.Token());
        await stream.WriteAsync(new byte[BodyBytes], TestTimeout.Token());
        var first = new byte[1];
        Assert.Equal(1, await stream.ReadAsync(first, TestTimeout.Token()));
        var stop = server.DisposeAsync().AsTask();
        await Task.WhenAny(stop).WaitAsync(TestTimeout.Token());
    }

    private TlsServerOptions Tls() => new() { CertFile = _pki.CertFile, KeyFile = _pki.KeyFile };

    private static async Task<byte> TalkAsync(TestServer server, byte[] request)
    {
        await using var recording = await ConnectAsync(server);
        await using var stream = await HandshakeAsync(recording);
        await stream.WriteAsync(request, TestTimeout.Token());
        var answer = new byte[4096];
        while (await stream.ReadAsync(answer, TestTimeout.Token()) > 0)
        {
            // Read to the end, without an error.
        }

        return recording.RecordTypes()[^1];
    }

    private static async Task<RecordingStream> ConnectAsync(TestServer server)
    {
        var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", server.Port, TestTimeout.Token());
        return new RecordingStream(socket.GetStream());
    }

    private static async Task<SslStream> HandshakeAsync(RecordingStream recording)
    {
        var stream = new SslStream(recording);
        var options = TrustingClient.Options(null);

        // TLS 1.3 encrypts the type of a record.
        options.EnabledSslProtocols = SslProtocols.Tls12;
        await stream.AuthenticateAsClientAsync(options, TestTimeout.Token());
        return stream;
    }
}
