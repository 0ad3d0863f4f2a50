using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.TestKit;

namespace Netcd.Conformance.Clients;

/// <summary>Existing clients with other gRPC implementations work unchanged.</summary>
public sealed class ClientSessionTests
{
    // Each wait in the session has its own limit, and reports its name if it fails.
    private static readonly TimeSpan PatroniLimit = TimeSpan.FromMinutes(25);

    [Theory]
    [InlineData(ServerKind.Go, false)]
    [InlineData(ServerKind.Netcd, false)]
    [InlineData(ServerKind.Netcd, true)]
    public async Task Python_etcd3_works(ServerKind kind, bool isProxied)
    {
        Needs.PythonModule("etcd3");
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var proxy = isProxied ? await GrpcProxy.StartAsync(kind, server.ClientUrl) : null;
        var session = await ProcessRunner.RunAsync("/usr/bin/python3", [Script("session.py"), Port(proxy ?? server)]);
        Assert.Equal("session passed\n", session.Success);
    }

    [Theory]
    [InlineData(ServerKind.Go, false)]
    [InlineData(ServerKind.Netcd, false)]
    [InlineData(ServerKind.Netcd, true)]
    public async Task Npm_etcd3_works(ServerKind kind, bool isProxied)
    {
        var modules = Path.Combine(Programs.Peers, "node", "node_modules");
        Needs.That(Directory.Exists(modules), "npm's etcd3 is missing");
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var proxy = isProxied ? await GrpcProxy.StartAsync(kind, server.ClientUrl) : null;
        var session = await ProcessRunner.RunAsync(
            "node",
            [Script("session.js"), Port(proxy ?? server)],
            environment: new Dictionary<string, string>(StringComparer.Ordinal) { ["NODE_PATH"] = modules });
        Assert.Equal("session passed\n", session.Success);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Python_etcd3gw_works(ServerKind kind)
    {
        Needs.PythonModule("etcd3gw");
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        var session = await ProcessRunner.RunAsync("/usr/bin/python3", [Script("gateway-session.py"), Port(server)]);
        Assert.Equal("session passed\n", session.Success);
    }

    [Fact]
    public async Task Patroni_elects_fails_over_and_survives_a_restart_like_with_etcd()
    {
        Needs.Programs("patroni", "pg_ctlcluster");
        _ = Programs.GoEtcd;
        var tool = Path.Combine(Fixtures.RepositoryRoot, "tools", "patroni");
        var shows = await Task.WhenAll(
            new[] { "go", "netcd" }.Select(kind => ProcessRunner.RunAsync(tool, [kind], timeLimit: PatroniLimit)));
        Assert.All(shows, show => Assert.EndsWith("patroni passed\n", show.Success, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Current_Patroni_keeps_its_primary_through_a_stale_member_auth_and_restores()
    {
        Needs.Programs("patroni", "pg_ctlcluster");
        Needs.That(Directory.Exists(Path.Combine(Programs.Peers, "patroni")), "the current Patroni is missing");
        var tool = Path.Combine(Fixtures.RepositoryRoot, "tools", "patroni");
        var show = await ProcessRunner.RunAsync(tool, ["secured"], timeLimit: PatroniLimit);
        Assert.EndsWith("patroni passed\n", show.Success, StringComparison.Ordinal);
    }

    private static string Script(string name) =>
        Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Clients", name);

    private static string Port(EtcdServer server) => new Uri(server.ClientUrl).Port.ToString();
}
