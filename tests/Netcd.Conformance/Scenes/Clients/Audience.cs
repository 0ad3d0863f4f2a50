using System.Diagnostics;
using Netcd.Conformance.Proxy;
using Netcd.Conformance.Scenes.Staging;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>All clients of a scene, and what stands between them and the members. Disposing ends them.</summary>
internal sealed class Audience(Stage stage, Stopwatch clock) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // Each call of etcdctl starts a process.
    private static readonly TimeSpan ProcessInterval = TimeSpan.FromSeconds(1);

    private readonly List<ClientSession> _sessions = [];
    private readonly List<IAsyncDisposable> _between = [];

    public IReadOnlyList<ClientSession> Sessions => _sessions;

    /// <summary>Starts the clients, and waits until each has written a key and has seen it in its watch.</summary>
    public async Task StartAsync(Func<Task<long>> revision)
    {
        var direct = new ClientRoute("", [.. stage.Scene.Faults[0].Endpoints(stage).Select(static member => member.ClientUrl)]) { Password = stage.Password };
        foreach (var route in stage.Scene.HasAllRoutes ? await AllRoutesAsync(direct) : [direct])
        {
            Add("etcdctl", route, new EtcdctlClient(route), ProcessInterval);
            Add("npm etcd3", route, ScriptClient.StartNode(route), Interval);
            Add("python-etcd3", route, ScriptClient.StartPython(route), Interval);
            Add("Netcd.Client", route, new OwnClient(route), Interval);
            if (stage.Scene.HasAllRoutes)
            {
                Add("Grpc.Net.Client", route, new GrpcNetClient(route.Endpoints, route.Certificates), Interval);
            }
        }

        // It cannot log in with a password.
        if (direct.Password is null)
        {
            Add("kube-apiserver", direct, await ApiServerClient.StartAsync(direct, stage.Network.OwnAddress), Interval);
        }

        var start = await revision();
        await Task.WhenAll(_sessions.Select(session => session.StartAsync(start)));
        await Eventually.UntilAsync("a client has seen no event", () => Task.FromResult(_sessions.TrueForAll(static session => session.HasSeenAnEvent)));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_sessions.Select(static session => session.DisposeAsync().AsTask()));
        await Task.WhenAll(_between.Select(static one => one.DisposeAsync().AsTask()));
    }

    private async Task<ClientRoute[]> AllRoutesAsync(ClientRoute direct)
    {
        var balancer = await LoadBalancer.StartAsync(stage.Cluster);
        _between.Add(balancer);
        ClientRoute[] routes = [direct, direct with { Name = "HAProxy", Endpoints = [balancer.Url], Certificates = balancer.Certificates }];
        var proxy = await GrpcProxy.StartAsync(stage.Kinds[0], string.Join(',', direct.Endpoints));
        _between.Add(proxy);
        return [.. routes, direct with { Name = "gRPC proxy", Endpoints = [proxy.ClientUrl] }];
    }

    private void Add(string name, ClientRoute route, ISceneClient client, TimeSpan interval) =>
        _sessions.Add(new ClientSession(route.Name.Length == 0 ? name : $"{name}, {route.Name}", client, interval, clock) { IsQuiet = () => stage.IsQuiet });
}
