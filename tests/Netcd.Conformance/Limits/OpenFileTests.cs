using System.Net.Sockets;
using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Limits;

/// <summary>
/// The number of a member's file descriptors is limited. Idle connections, such as those of a leaking client or of a
/// load balancer's checks, may use only the descriptors that are reserved for clients.
/// </summary>
public sealed class OpenFileTests
{
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_member_survives_more_connections_than_its_file_descriptor_limit(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var metrics = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = Launch(kind, directory, limit: 250, $"--listen-metrics-urls={metrics}");
        await server.WaitReadyAsync();
        var idle = new List<TcpClient>();
        var address = new Uri(server.ClientUrl);
        for (var i = 0; i < 300; i++)
        {
            var connection = new TcpClient();
            await connection.ConnectAsync(address.Host, address.Port);
            idle.Add(connection);
        }

        using var client = new HttpClient();
        Assert.Contains("true", await client.GetStringAsync(new Uri($"{metrics}/health")), StringComparison.Ordinal);
        idle.ForEach(connection => connection.Dispose());

        Assert.Equal("OK\n", await new Etcdctl(server.ClientUrl).OkAsync("put", "k", "v"));
    }

    [Theory]
    [InlineData(ServerKind.Go, "")]
    [InlineData(ServerKind.Netcd, "")]
    [InlineData(ServerKind.Netcd, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n")]
    public async Task Idle_connections_to_the_peer_port_leave_file_descriptors_for_files(
        ServerKind kind, string request)
    {
        using var directory = new TemporaryDirectory();
        var peer = FreePorts.Take();
        await using var server = Launch(
            kind, directory, limit: 400, $"--listen-peer-urls=http://127.0.0.1:{peer}");
        await server.WaitReadyAsync();
        var idle = new List<Socket>();
        for (var i = 0; i < 450; i++)
        {
            var connection = new Socket(SocketType.Stream, ProtocolType.Tcp);
            idle.Add(connection);
            await connection.ConnectAsync("127.0.0.1", peer);
            await connection.SendAsync(Encoding.ASCII.GetBytes(request));
        }

        // Go etcd accepts until it has no descriptor left, and closes idle connections after some seconds. A
        // defragmentation before that can end it, because it closes the database and must open it again.
        if (kind == ServerKind.Go)
        {
            Assert.Equal(0, await idle[200].ReceiveAsync(new byte[1], TestTimeout.Token()));
        }

        // Defragmentation creates a new file.
        await Eventually.UntilAsync("the member has no file descriptor left", async () =>
            (await new Etcdctl(server.ClientUrl).RunAsync("defrag", "--command-timeout=30s")).ExitCode == 0);
        Assert.False(server.HasExited);
        idle.ForEach(connection => connection.Dispose());
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_member_without_file_descriptors_for_clients_does_not_start(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = Launch(kind, directory, limit: 150);

        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("file descriptor limit of etcd process is too low", server.Log, StringComparison.Ordinal);
    }

    private static EtcdServer Launch(
        ServerKind kind, TemporaryDirectory directory, int limit, params string[] moreArguments)
    {
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        return EtcdServer.LaunchUnder(
            ["prlimit", $"--nofile={limit}"],
            kind,
            client,
            [
                .. StartFlags.Of("m1", directory.File("data"), client, peer), .. moreArguments,
            ]);
    }
}
