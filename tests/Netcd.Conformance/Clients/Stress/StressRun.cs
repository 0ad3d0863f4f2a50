using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;

namespace Netcd.Conformance.Clients.Stress;

/// <summary>
/// Runs five client libraries with a cluster of three members. Each connects directly, through a load balancer with TLS and
/// perhaps through the gRPC proxy, while members are restarted and frozen, and connections are cut.
/// </summary>
internal static class StressRun
{
    private const int Size = 3;
    private const int Writers = 2;

    private static readonly TimeSpan CallPause = TimeSpan.FromMilliseconds(50);

    // A longer pause for etcdctl, because starting a process for each call costs more than the call.
    private static readonly TimeSpan ProcessPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FrozenTime = TimeSpan.FromSeconds(10);

    /// <param name="kind">The program of all members.</param>
    /// <param name="duration">How long the clients work. The disturbances are repeated until then.</param>
    /// <param name="pause">The time between two disturbances.</param>
    /// <param name="hasProxy">Whether the clients also connect through the gRPC proxy.</param>
    public static async Task<IReadOnlyList<StressCounts>> RunAsync(
        ServerKind kind, TimeSpan duration, TimeSpan pause, bool hasProxy = false)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, Size));
        await using var balancer = await LoadBalancer.StartAsync(cluster);
        await using var proxy = hasProxy
            ? await GrpcProxy.StartAsync(kind, string.Join(',', cluster.Members.Select(member => member.ClientUrl)))
            : null;
        var sessions = NewSessions(cluster, balancer, proxy?.ClientUrl);
        try
        {
            sessions.ForEach(session => session.Start());
            await DisturbAsync(cluster, duration, pause);
            return await Task.WhenAll(sessions.Select(session => session.StopAsync()));
        }
        finally
        {
            await Task.WhenAll(sessions.Select(session => session.DisposeAsync().AsTask()));
        }
    }

    private static List<StressSession> NewSessions(EtcdCluster cluster, LoadBalancer balancer, string? proxy)
    {
        var sessions = new List<StressSession>();
        List<string> direct = [.. cluster.Members.Select(member => member.ClientUrl)];
        List<(string, List<string>, TestCertificates?)> routes = [("direct", direct, null), ("HAProxy", [balancer.Url], balancer.Certificates)];
        if (proxy is not null)
        {
            routes.Add(("gRPC proxy", [proxy], null));
        }

        foreach (var (route, endpoints, pki) in routes)
        {
            var ca = pki?.CaFile;
            sessions.Add(new($"grpc-js, {route}", ScriptClient.StartNode(endpoints, ca), Writers, CallPause));
            sessions.Add(new($"grpcio, {route}", ScriptClient.StartPython(endpoints, ca), Writers, CallPause));
            sessions.Add(new($"Grpc.Net.Client, {route}", new GrpcNetClient(endpoints, pki), Writers, CallPause));
            sessions.Add(new($"etcdctl, {route}", new EtcdctlClient(endpoints, ca), writers: 1, ProcessPause));
            sessions.Add(new($"Netcd.Client, {route}", new OwnClient(endpoints, ca), Writers, CallPause));
        }

        return sessions;
    }

    // The number of disturbances depends only on the arguments, not on how long the members need for them. So two
    // programs have the same to cope with.
    private static async Task DisturbAsync(EtcdCluster cluster, TimeSpan duration, TimeSpan pause)
    {
        Func<EtcdCluster, Task>[] disturbances = [RestartLeaderAsync, FreezeFollowerAsync, CutConnectionsAsync];
        var rounds = (int)(duration / ((disturbances.Length * pause) + FrozenTime));
        for (var number = 0; number < rounds * disturbances.Length; number++)
        {
            await Task.Delay(pause);
            await disturbances[number % disturbances.Length](cluster);
        }

        await Task.Delay(pause);
    }

    private static async Task RestartLeaderAsync(EtcdCluster cluster)
    {
        var leader = await BusiestAsync(cluster);
        await cluster.MoveLeaderAsync(leader);
        await leader.StopAsync();
        await leader.StartAsync();
    }

    // Freezes the follower with the most connections. Otherwise it would depend on chance whether any client notices.
    private static async Task FreezeFollowerAsync(EtcdCluster cluster)
    {
        var follower = await BusiestAsync(cluster);
        if (await cluster.LeaderAsync() == follower)
        {
            await cluster.MoveLeaderAsync(cluster.Members.First(member => member != follower));
        }

        var id = $"{follower.Server.ProcessId}";
        await ProcessRunner.RunAsync("kill", ["-STOP", id]);
        await Task.Delay(FrozenTime);
        await ProcessRunner.RunAsync("kill", ["-CONT", id]);
    }

    // Resets all client connections to one member, on both ends.
    private static async Task CutConnectionsAsync(EtcdCluster cluster) =>
        await ConnectionsAsync(await BusiestAsync(cluster), "-K");

    // The member with the most client connections. Disturbing another one would leave it to chance whether any client
    // notices, and two runs could not be compared.
    private static async Task<ManagedMember> BusiestAsync(EtcdCluster cluster)
    {
        var members = new List<(int Connections, ManagedMember Member)>();
        foreach (var member in cluster.Members)
        {
            var connections = await ConnectionsAsync(member, "-H");
            members.Add((connections.Count(character => character == '\n'), member));
        }

        return members.MaxBy(one => one.Connections).Member;
    }

    private static async Task<string> ConnectionsAsync(ManagedMember member, string option) =>
        (await ProcessRunner.RunAsync(
            "ss", [option, "-t", "state", "established", $"( sport = :{new Uri(member.ClientUrl).Port} )"])).Success;
}
