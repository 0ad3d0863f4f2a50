using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Conformance;

/// <summary>
/// Requests other than gRPC get the same answers over HTTP/1.1 and HTTP/2, on the port that serves gRPC.
/// </summary>
public sealed class WebTests
{
    public static readonly Version[] Versions = [HttpVersion.Version11, HttpVersion.Version20];

    [Fact]
    public async Task Plain_requests_are_answered_on_both_versions()
    {
        await using var server = await TestServer.StartAsync();
        using var client = new HttpClient();

        foreach (var version in Versions)
        {
            using var health = await SendAsync(client, server, version, HttpMethod.Get, "/health");
            using var query = await SendAsync(client, server, version, HttpMethod.Delete, "/query?a=b%20c&d");
            using var missing = await SendAsync(client, server, version, HttpMethod.Get, "/nothing");
            using var broken = await SendAsync(client, server, version, HttpMethod.Get, "/throw");

            Assert.Equal(version, health.Version);
            Assert.Equal("""{"health":"true","reason":""}""", await health.Content.ReadAsStringAsync());
            Assert.Equal("text/plain; charset=utf-8", health.Content.Headers.ContentType?.ToString());
            Assert.Equal("DELETE http hello", await query.Content.ReadAsStringAsync());
            Assert.Equal("?a=b%20c&d", query.Headers.GetValues("x-query").Single());
            Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
            Assert.Equal("404 page not found\n", await missing.Content.ReadAsStringAsync());
            Assert.Equal(HttpStatusCode.InternalServerError, broken.StatusCode);
        }
    }

    // Otherwise each would get a turn of its own with the workers.
    [Fact]
    public async Task The_requests_of_one_HTTP2_connection_count_as_one_client()
    {
        System.Collections.Concurrent.ConcurrentQueue<object?> seen = [];
        await using var server = await TestServer.StartAsync(web: context =>
        {
            seen.Enqueue(context.Features.Get<PeerIdentity>() is { } peer ? (peer with { CommonName = "copy" }).Connection : null);
            return Task.CompletedTask;
        });
        using HttpClient one = new(), other = new();

        foreach (var client in new[] { one, other, one, one })
        {
            (await SendAsync(client, server, HttpVersion.Version20, HttpMethod.Get, "/")).Dispose();
        }

        Assert.Equal([3, 1], seen.OfType<object>().CountBy(connection => connection).Select(pair => pair.Value));
    }

    [Fact]
    public async Task A_client_that_closes_its_side_after_the_request_gets_the_answer()
    {
        await using var server = await TestServer.StartAsync();
        for (var i = 0; i < 50; i++)
        {
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.0.1", server.Port);
            using var answer = new StreamReader(client.GetStream());
            await client.Client.SendAsync("GET /health HTTP/1.0\r\n\r\n"u8.ToArray());
            client.Client.Shutdown(SocketShutdown.Send);

            Assert.EndsWith("""{"health":"true","reason":""}""", await answer.ReadToEndAsync(TestTimeout.Token()));
        }
    }

    [Fact]
    public async Task Bodies_of_any_size_are_transferred_in_both_directions()
    {
        await using var server = await TestServer.StartAsync();
        using var client = new HttpClient();

        foreach (var version in Versions)
        {
            foreach (var size in new[] { 0, 1, 70_000, 3_000_000 })
            {
                var body = Encoding.ASCII.GetBytes(new string('x', size));
                using var echo = await SendAsync(client, server, version, HttpMethod.Post, "/echo", body);
                Assert.Equal(size, (await echo.Content.ReadAsByteArrayAsync()).Length);
            }

            using var large = await SendAsync(client, server, version, HttpMethod.Get, "/large");
            Assert.Equal(5_000_000, (await large.Content.ReadAsByteArrayAsync()).Length);
        }
    }

    [Fact]
    public async Task The_answer_to_a_HEAD_request_has_no_body()
    {
        await using var server = await TestServer.StartAsync();
        using var client = new HttpClient();

        foreach (var version in Versions)
        {
            using var head = await SendAsync(client, server, version, HttpMethod.Head, "/health");
            Assert.Equal(HttpStatusCode.OK, head.StatusCode);
            Assert.Empty(await head.Content.ReadAsByteArrayAsync());
        }
    }

    [Fact]
    public async Task A_listener_without_web_requests_rejects_everything_except_gRPC()
    {
        await using var server = await TestServer.StartAsync(servesWeb: false);
        using var client = new HttpClient();
        using var caller = new GrpcCaller(server.Address);

        using var http2 = await SendAsync(client, server, HttpVersion.Version20, HttpMethod.Get, "/health");
        using var http1 = await SendAsync(client, server, HttpVersion.Version11, HttpMethod.Get, "/health");

        Assert.Equal(HttpStatusCode.UnsupportedMediaType, http2.StatusCode);
        Assert.Equal("invalid gRPC request content-type \"\"", http2.Headers.GetValues("grpc-message").Single());
        Assert.Equal(HttpStatusCode.NotFound, http1.StatusCode);
        Assert.Equal("hello", (await caller.CallAsync("Echo", "hello")).Text);
    }

    [Fact]
    public async Task An_idle_connection_stays_open()
    {
        // Kestrel checks its connections every second.
        var rest = TimeSpan.FromSeconds(2.5);
        await using var server = await TestServer.StartAsync();
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", server.Port);
        await using var stream = socket.GetStream();
        using var reader = new StreamReader(stream);
        await using var client = await RawHttp2.OpenAsync(server);
        await client.ReadUntilAsync(RawHttp2.Settings);

        for (var i = 0; i < 2; i++)
        {
            await stream.WriteAsync("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray());
            Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(TestTimeout.Token()));
            while (await reader.ReadLineAsync(TestTimeout.Token()) is { Length: > 0 })
            {
                // Skip the headers.
            }

            // A chunked body: length, content, end, blank line.
            for (var line = 0; line < 4; line++)
            {
                await reader.ReadLineAsync(TestTimeout.Token());
            }

            await client.CallAsync((2 * i) + 1, "Echo", []);
            Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync((2 * i) + 1))[^1].Type);
            await Task.Delay(rest);
        }
    }

    private static async Task<HttpResponseMessage> SendAsync(
        HttpClient client, TestServer server, Version version, HttpMethod method, string path, byte[]? body = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(server.Address, path))
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body is null ? null : new ByteArrayContent(body),
        };
        request.Headers.Add("x-test", "hello");
        return await client.SendAsync(request, TestTimeout.Token());
    }
}
