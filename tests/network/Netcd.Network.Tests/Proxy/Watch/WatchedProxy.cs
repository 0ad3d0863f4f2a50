using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;
using Netcd.Proxy.Logging;
using Netcd.Proxy.Watch;
using Netcd.Testing;

namespace Netcd.Proxy.Tests.Watch;

/// <summary>The Watch service of a proxy in front of a real member.</summary>
internal sealed class WatchedProxy(EtcdTestCluster cluster) : IAsyncDisposable
{
    private readonly ProgramConsole _console = new(
        Stream.Null, Stream.Null, Stream.Null, new Dictionary<string, string>(StringComparer.Ordinal));

    private readonly List<ClientStream> _streams = [];

    public EtcdClient Client => cluster.Client;

    public ProxyWatchHub Hub { get; } =
        new(cluster.Client, new ProxyMetrics(static () => 0, TimeProvider.System), TimeProvider.System);

    public static async Task<WatchedProxy> StartAsync() => new(await EtcdTestCluster.StartAsync());

    public async Task<long> PutAsync(string key, int bytes = 1) =>
        (await Client.Kv.PutAsync(key, new string('v', bytes))).Header.Revision;

    public ClientStream Open(int requestsMax = ProxyLimits.WatchRequestsMax, bool requiresLeader = false)
    {
        var time = TimeProvider.System;
        var method = new ProxyWatchMethod(
            Hub, new MemberKeyValues(Client), new MemberHeaders(Client, time), new LeaderProbe(Client, time),
            new ProxyLog(_console, time, ""), time);
        _streams.Add(new ClientStream(method, requestsMax, new ForwardedCaller("", requiresLeader)));
        return _streams[^1];
    }

    public async ValueTask DisposeAsync()
    {
        _streams.ForEach(static stream => stream.Close());
        await cluster.DisposeAsync();
        _console.Dispose();
    }
}
