using System.Net;
using System.Net.Sockets;
using Netcd.Grpc.Dialing;
using Netcd.TestKit;

namespace Netcd.Grpc.Tests;

/// <summary>One port at three addresses: the first is silent, the second refuses, the third accepts.</summary>
public sealed class TcpDialerTests : IDisposable
{
    private static readonly IPAddress Silent = IPAddress.Parse("127.0.0.2");
    private static readonly IPAddress Refusing = IPAddress.Parse("127.0.0.3");
    private static readonly IPAddress Accepting = IPAddress.Loopback;

    private readonly List<Socket> _sockets = [];
    private readonly int _port;

    public TcpDialerTests()
    {
        _port = Listen(Accepting, backlog: 8);

        // Linux drops attempts to connect while the backlog is full.
        Listen(Silent, backlog: 0);
        _sockets.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
        _sockets[^1].Connect(Silent, _port);
    }

    public void Dispose() => _sockets.ForEach(static socket => socket.Dispose());

    [Fact]
    public async Task Silent_and_refusing_addresses_are_passed_over_and_their_sockets_are_closed()
    {
        List<Socket> tried = [];
        using var socket = await TcpDialer.ConnectAsync([Silent, Refusing, Accepting], _port, tried.Add, TestTimeout.Token());

        Assert.Equal(Accepting, Assert.IsType<IPEndPoint>(socket.RemoteEndPoint).Address.MapToIPv4());
        Assert.Equal([true, true, false], tried.Select(static one => one.SafeHandle.IsClosed));
    }

    // A refusal tells a follower that its leader's process is gone.
    [Fact]
    public async Task A_refusal_is_reported_only_when_no_address_is_left_that_may_answer()
    {
        var refused = await Assert.ThrowsAsync<SocketException>(
            () => TcpDialer.ConnectAsync([Refusing, Refusing], _port, null, TestTimeout.Token()));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);

        List<Socket> tried = [];
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => TcpDialer.ConnectAsync([Silent, Refusing], _port, tried.Add, limit.Token));
        Assert.All(tried, static one => Assert.True(one.SafeHandle.IsClosed));
    }

    [Fact]
    public async Task A_name_is_looked_up()
    {
        using var socket = await TcpDialer.ConnectAsync("localhost", _port, null, TestTimeout.Token());

        Assert.Equal(Accepting, Assert.IsType<IPEndPoint>(socket.RemoteEndPoint).Address.MapToIPv4());
    }

    private int Listen(IPAddress address, int backlog)
    {
        _sockets.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _sockets[^1].Bind(new IPEndPoint(address, _port));
        _sockets[^1].Listen(backlog);
        return Assert.IsType<IPEndPoint>(_sockets[^1].LocalEndPoint).Port;
    }
}
