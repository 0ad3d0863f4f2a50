using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Proxy.Discovery;
using Netcd.Proxy.Tcp;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Tcp;

public sealed class TcpProxyTests : IDisposable
{
    private readonly EchoServer _first = new("1");
    private readonly EchoServer _second = new("2");

    [Fact]
    public async Task Connections_go_to_the_endpoints_in_turn()
    {
        await using var proxy = Start(new ManualTime());
        var answers = new List<string>();
        for (var i = 0; i < 4; i++)
        {
            answers.Add(await AskAsync(proxy));
        }

        Assert.Equal(["1x", "1x", "2x", "2x"], answers.Order());
    }

    [Fact]
    public async Task The_delay_may_be_longer_than_a_timer_can_wait()
    {
        await using var proxy = new TcpProxy(new TcpProxyOptions
        {
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Endpoints = [new SrvEndpoint(_first.Endpoint, 0, 0)],
            RetryDelay = TimeSpan.FromDays(365),
        });
        Assert.Equal("1x", await AskAsync(proxy));
    }

    [Fact]
    public async Task A_failed_endpoint_is_skipped_and_used_again_after_the_delay()
    {
        var time = new ManualTime();
        var log = new ConcurrentQueue<string>();
        await using var proxy = Start(time, log);
        _second.Stop();
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal("1x", await AskAsync(proxy));
        }

        Assert.Equal([$"deactivated endpoint {_second.Endpoint}"], log);
        _second.Start();
        Assert.Equal("1x", await AskAsync(proxy));
        time.Advance(TimeSpan.FromMinutes(1));
        while (await AskAsync(proxy) != "2x")
        {
            await Task.Yield();
        }

        // The endpoint is used before the log line is written.
        while (!log.Contains($"activated {_second.Endpoint}"))
        {
            await Task.Yield();
        }
    }

    [Fact]
    public async Task A_silent_endpoint_does_not_keep_another_one_inactive()
    {
        var time = new ManualTime();
        var log = new ConcurrentQueue<string>();
        _first.Stop();
        _second.Stop();
        await using var proxy = Start(time, log);
        Assert.Equal("", await AskAsync(proxy));
        using var silent = _first.StartSilent();
        _second.Start();

        time.Advance(TimeSpan.FromMinutes(1));

        await Eventually.MatchesAsync(() => log.Count, seen => seen > 2);
        Assert.Equal($"activated {_second.Endpoint}", log.ElementAt(2));
        Assert.Equal("2x", await AskAsync(proxy));
    }

    [Fact]
    public async Task A_connection_is_closed_if_no_endpoint_answers()
    {
        _first.Stop();
        _second.Stop();
        await using var proxy = Start(new ManualTime());
        Assert.Equal("", await AskAsync(proxy));
    }

    [Theory]
    [InlineData("127.0.0.1:2379",        "127.0.0.1:2379")]
    [InlineData("http://localhost:80",   "localhost:80")]
    [InlineData("https://[::1]:2379/",   "[::1]:2379")]
    [InlineData("localhost",             null)]
    [InlineData(":2379",                 null)]
    [InlineData("::1:2379",              null)]
    [InlineData("http://u:p@host:1",     "host:1")]
    [InlineData("http://u:1/p@host:1",   null)]
    [InlineData("host:99999",            null)]
    public void Endpoints_are_parsed_with_and_without_a_scheme(string text, string? endpoint) =>
        Assert.Equal(endpoint, MemberEndpoint.TryParse(text, out var read) ? read.ToString() : null);

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public async Task Connections_are_served_after_accepting_one_has_failed()
    {
        var attempts = 0;
        await using var proxy = new TcpProxy(
            new TcpProxyOptions
            {
                Listen = new IPEndPoint(IPAddress.Loopback, 0), Endpoints = [new SrvEndpoint(_first.Endpoint)],
            },
            (listener, stop) => ++attempts <= 2
                ? throw new SocketException((int)SocketError.TooManyOpenSockets)
                : listener.AcceptSocketAsync(stop));
        Assert.Equal("1x", await AskAsync(proxy).WaitAsync(TimeSpan.FromSeconds(50)));
    }

    [Fact]
    public async Task The_system_probes_both_sides_of_a_quiet_connection()
    {
        Socket? incoming = null;
        var record = new SrvEndpoint(_first.Endpoint);
        await using var proxy = new TcpProxy(
            new TcpProxyOptions { Listen = new IPEndPoint(IPAddress.Loopback, 0), Endpoints = [record] },
            async (listener, stop) => incoming = await listener.AcceptSocketAsync(stop));
        using var client = new TcpClient();
        await client.ConnectAsync(proxy.EndPoint);

        // The member closes a connection when it has answered, so this one stays quiet.
        await Eventually.TrueAsync(() => incoming?.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime) is 15
            && incoming.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive) is 1);
        using var outgoing = await new Remote(record).TryConnectAsync(TestTimeout.Token());

        Assert.All([incoming, outgoing], static socket =>
        {
            Assert.NotNull(socket);
            Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
            Assert.Equal(15, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        });
    }

    private static async Task<string> AskAsync(TcpProxy proxy)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(proxy.EndPoint);
        await using var stream = client.GetStream();
        try
        {
            await stream.WriteAsync("x"u8.ToArray());
            var answer = new byte[2];
            var read = await stream.ReadAtLeastAsync(answer, 2, throwOnEndOfStream: false);
            return Encoding.ASCII.GetString(answer, 0, read);
        }
        catch (IOException)
        {
            return "";
        }
    }

    private TcpProxy Start(TimeProvider time, ConcurrentQueue<string>? log = null) => new(new TcpProxyOptions
    {
        Listen = new IPEndPoint(IPAddress.Loopback, 0),
        Endpoints = [new SrvEndpoint(_first.Endpoint), new SrvEndpoint(_second.Endpoint)],
        Time = time,
        Log = (_, message, endpoint) => log?.Enqueue($"{message} {endpoint}"),
    });
}
