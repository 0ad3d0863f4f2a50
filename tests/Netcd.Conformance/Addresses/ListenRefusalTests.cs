using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Addresses;

/// <summary>If it is not possible to listen on an address, the start fails with one line that names it.</summary>
public sealed class ListenRefusalTests
{
    // An address for documentation (RFC 5737), which no machine has.
    private const string Elsewhere = "192.0.2.1";

    [Theory]
    [InlineData("--listen-client-urls")]
    [InlineData("--listen-client-http-urls")]
    [InlineData("--listen-peer-urls")]
    [InlineData("--listen-metrics-urls")]
    public async Task An_address_of_another_machine_is_rejected_like_by_etcd(string flag)
    {
        var port = FreePorts.Take();
        var problem = $"listen tcp {Elsewhere}:{port}: bind: cannot assign requested address";
        Assert.Equal(problem, await RefusalOfAsync(ServerKind.Go, flag, $"http://{Elsewhere}:{port}"));
        Assert.Equal(problem, await RefusalOfAsync(ServerKind.Netcd, flag, $"http://{Elsewhere}:{port}"));
    }

    [Theory]
    [InlineData("missing/socket", "no such file or directory")]
    [InlineData("with a name of more bytes than the system takes", "invalid argument")]
    public async Task A_socket_that_cannot_be_created_is_rejected_like_by_etcd(string name, string reason)
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File(reason == "invalid argument" ? name.Replace(' ', '-').PadRight(120, '-') : name);
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            Assert.StartsWith(
                $"listen unix {file}: bind: {reason}",
                await RefusalOfAsync(kind, "--listen-client-urls", $"unix://{file}"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("--listen-client-urls")]
    [InlineData("--listen-client-http-urls")]
    [InlineData("--listen-metrics-urls")]
    public async Task A_port_that_cannot_be_shared_is_refused_before_any_file_is_written(string flag)
    {
        using var directory = new TemporaryDirectory();
        using var other = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        other.Start();
        var (client, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        var run = await ProcessRunner.RunAsync(
            Programs.Netcd,
            [
                $"--data-dir={directory.File("data")}", "--socket-reuse-port", $"--listen-client-urls={client}",
                $"--advertise-client-urls={client}", $"--listen-peer-urls={peer}", $"{flag}=http://{other.LocalEndpoint}",
            ]);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"listen tcp {other.LocalEndpoint}: bind: address already in use", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.File("data/member")));
    }

    [Theory]
    [InlineData("--listen-client-urls=http://0.0.0.0:PORT,http://127.0.0.1:PORT")]
    [InlineData("--listen-client-urls=http://127.0.0.1:PORT,http://[::]:PORT")]
    [InlineData("--listen-metrics-urls=http://0.0.0.0:PORT")]
    [InlineData("--listen-metrics-urls=http://127.0.0.1:PORT")]
    [InlineData("--listen-peer-urls=http://0.0.0.0:PORT")]
    public async Task Addresses_that_overlap_are_refused_before_any_file_is_written(string flag)
    {
        using var directory = new TemporaryDirectory();
        var (port, peer) = (FreePorts.Take(), $"http://127.0.0.1:{FreePorts.Take()}");
        var run = await ProcessRunner.RunAsync(
            "unshare",
            [
                "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "-", Programs.Netcd,
                $"--data-dir={directory.File("data")}", $"--listen-client-urls=http://127.0.0.1:{port}",
                $"--advertise-client-urls=http://127.0.0.1:{port}", $"--listen-peer-urls={peer}",
                flag.Replace("PORT", $"{port}", StringComparison.Ordinal),
            ]);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains($":{port}: bind: address already in use", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.File("data/member")));
    }

    [Theory]
    [InlineData("closed/new",           "permission denied")]
    [InlineData("closed/old",           "permission denied")]
    [InlineData("sticky/old",           "permission denied")]
    [InlineData("open/new,link/new",    "address already in use")]
    [InlineData("open/old,link/old",    "address already in use")]
    public async Task A_socket_that_cannot_be_bound_is_refused_before_any_file_is_written(string names, string reason)
    {
        Needs.Root();
        using var directory = new TemporaryDirectory();
        Directory.CreateSymbolicLink(directory.File("link"), Directory.CreateDirectory(directory.File("open")).FullName);
        Directory.CreateDirectory(directory.File("closed"));
        using var inOpen = Listen(directory.File("open/old"));
        using var inClosed = Listen(directory.File("closed/old"));
        await ProcessRunner.RunAsync("chmod", ["555", directory.File("closed")]);
        using var inSticky = Listen(Path.Combine(Directory.CreateDirectory(directory.File("sticky")).FullName, "old"));
        await ProcessRunner.RunAsync("chmod", ["1777", directory.File("sticky")]);
        await ProcessRunner.RunAsync("chown", ["-R", "nobody", directory.File("sticky")]);
        var urls = string.Join(',', names.Split(',').Select(name => $"unix://{directory.File(name)}"));

        // Even a rename there and back would change this time.
        var changed = (await ProcessRunner.RunAsync("stat", ["-c", "%z", directory.File("open/old")])).Success;

        // Without its capabilities, root is bound by the mode of the directory.
        var run = await ProcessRunner.RunAsync(
            "setpriv",
            [
                "--bounding-set=-all", "--inh-caps=-all", Programs.Netcd, $"--data-dir={directory.File("data")}",
                $"--listen-client-urls={urls}", $"--advertise-client-urls=http://127.0.0.1:{FreePorts.Take()}",
                $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}",
            ]);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"bind: {reason}", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.File("data/member")));
        Assert.Equal([directory.File("open/old")], Directory.GetFiles(directory.File("open")));
        Assert.Equal(changed, (await ProcessRunner.RunAsync("stat", ["-c", "%z", directory.File("open/old")])).Success);
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await client.ConnectAsync(new UnixDomainSocketEndPoint(directory.File("open/old")));

        static Socket Listen(string path)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Bind(new UnixDomainSocketEndPoint(path));
            socket.Listen();
            return socket;
        }
    }

    [Fact]
    public async Task A_named_pipe_is_not_replaced()
    {
        using var directory = new TemporaryDirectory();
        await ProcessRunner.RunAsync("mkfifo", [directory.File("pipe")]);
        var problem = await RefusalOfAsync(ServerKind.Netcd, "--listen-client-urls", $"unix://{directory.File("pipe")}");
        Assert.EndsWith("there is a file that is not a socket", problem, StringComparison.Ordinal);
    }

    /// <summary>Go etcd deletes such a file.</summary>
    [Fact]
    public async Task A_file_that_is_not_a_socket_is_not_replaced()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File("notes");
        await File.WriteAllTextAsync(file, "precious");
        var problem = await RefusalOfAsync(ServerKind.Netcd, "--listen-client-urls", $"unix://{file}");
        Assert.StartsWith($"listen unix {file}: bind: address already in use", problem, StringComparison.Ordinal);
        Assert.Equal("precious", await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("gateway")]
    [InlineData("grpc-proxy")]
    public async Task A_proxy_reports_the_address_that_it_cannot_listen_on(string command)
    {
        using var other = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        other.Start();
        foreach (var (address, reason) in new[]
        {
            ($"{Elsewhere}:{FreePorts.Take()}", "cannot assign requested address"),
            ($"{other.LocalEndpoint}", "address already in use"),
        })
        {
            foreach (var program in new[] { Programs.GoEtcd, Programs.Netcd })
            {
                var run = await ProcessRunner.RunAsync(
                    program,
                    [command, "start", $"--listen-addr={address}", $"--endpoints=127.0.0.1:{FreePorts.Take()}"]);
                Assert.Equal(1, run.ExitCode);
                Assert.Contains($"listen tcp {address}: bind: {reason}", run.Output + run.Error);
            }
        }
    }

    private static async Task<string> RefusalOfAsync(ServerKind kind, string flag, string url)
    {
        var own = $"http://127.0.0.1:{FreePorts.Take()}";
        var client = flag == "--listen-client-urls" ? url : $"http://127.0.0.1:{FreePorts.Take()}";
        await using var member = new ListeningMember(
            kind, own, $"--listen-client-urls={client}", $"--advertise-client-urls=http://127.0.0.1:{FreePorts.Take()}",
            $"--listen-peer-urls={own}", $"{flag}={url}");
        Assert.Equal(1, await member.Server.WaitForExitAsync());
        var last = member.Server.Log.TrimEnd('\n').Split('\n')[^1];
        return JsonElement.Parse(last).GetProperty("error").GetString() ?? "";
    }
}
