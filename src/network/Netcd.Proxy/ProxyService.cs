using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Cluster;
using Netcd.Proxy.Kv;
using Netcd.Proxy.Leases;
using Netcd.Proxy.Leasing;
using Netcd.Proxy.Logging;
using Netcd.Proxy.Ordering;
using Netcd.Proxy.Watch;

namespace Netcd.Proxy;

/// <summary>
/// The services of a grpc-proxy. As in etcd's proxy, a namespace applies only to KV, Watch and Lease. Calls of
/// Maintenance, Auth, Lock and Election are passed on unchanged. Source: newGRPCProxyServer in
/// server/etcdmain/grpc_proxy.go.
/// </summary>
internal sealed class ProxyService : IAsyncDisposable
{
    private readonly RangeCache _cache;
    private readonly EtcdClient _spaced;
    private readonly ProxyServiceOptions _options;
    private readonly ProxyLog _log;
    private readonly TimeProvider _time;
    private readonly LeaderProbe _leader;
    private readonly ProxyMembers? _proxies;
    private readonly LeasingKeyValues? _leasing;
    private Registrar? _registrar;

    /// <param name="client">The members' client. The caller disposes it.</param>
    /// <param name="options">The options of the proxy.</param>
    /// <param name="log">The log.</param>
    /// <param name="time">The clock.</param>
    public ProxyService(EtcdClient client, ProxyServiceOptions options, ProxyLog log, TimeProvider time)
    {
        _options = options;
        _log = log;
        _time = time;
        _cache = new RangeCache(time);
        _spaced = options.Namespace.Length > 0 ? client.InNamespace(options.Namespace) : client;
        _leader = new LeaderProbe(_spaced, time);
        Metrics = new ProxyMetrics(() => _cache.Count, time);
        KeyValues = _spaced == client ? new PlainKeyValues(client) : new MemberKeyValues(_spaced);
        if (options.IsOrdered)
        {
            KeyValues = new OrderedKeyValues(KeyValues, () => client.Endpoints.Count);
        }

        if (options.LeasingPrefix.Length > 0)
        {
            KeyValues = _leasing = new LeasingKeyValues(_spaced, KeyValues, options.LeasingPrefix, time);
        }

        if (options.AdvertisedUrl.Length > 0 && options.ResolverPrefix.Length > 0)
        {
            _proxies = new ProxyMembers(_spaced, options.ResolverPrefix, log, time);
        }

        Methods = MethodsOf(client);
    }

    public MethodTable Methods { get; }

    public ProxyMetrics Metrics { get; }

    /// <summary>The key-value operations for the proxy's clients, without the cache.</summary>
    public IKeyValues KeyValues { get; }

    /// <summary>Called before clients are served.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        if (_options.IsOrdered)
        {
            await RecoverOrderAsync(cancellation);
        }

        if (_options.ResolverPrefix.Length > 0)
        {
            _registrar = new Registrar(
                _spaced, _options.ResolverPrefix, _options.AdvertisedUrl, _options.ResolverTtlSeconds, _log, _time);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_registrar is not null)
        {
            await _registrar.DisposeAsync();
        }

        if (_proxies is not null)
        {
            await _proxies.DisposeAsync();
        }

        if (_leasing is not null)
        {
            await _leasing.DisposeAsync();
        }

        await _leader.DisposeAsync();
    }

    // Clients that were connected to another proxy may have received newer responses than the first member would
    // return.
    private async Task RecoverOrderAsync(CancellationToken cancellation)
    {
        _log.Info("waiting for linearized read from cluster to recover ordering");
        var request = new RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("_"), KeysOnly = true };
        while (true)
        {
            try
            {
                await KeyValues.RangeAsync(request, ForwardedCaller.Nobody, cancellation);
                return;
            }
            catch (EtcdException problem)
            {
                _log.Warn("ordering recovery failed, retrying in 1s", ("error", problem.Message));
                await Task.Delay(TimeSpan.FromSeconds(1), _time, cancellation);
            }
        }
    }

    private MethodTable MethodsOf(EtcdClient client)
    {
        var methods = new MethodList(client, Metrics.Calls);
        new KvMethods(KeyValues, _cache, Metrics).AddTo(methods);
        var headers = new MemberHeaders(client, _time);
        var hub = new ProxyWatchHub(_spaced, Metrics, _time);
        new ProxyWatchMethod(hub, KeyValues, headers, _leader, _log, _time).AddTo(methods);
        new LeaseMethods(_spaced, _leader, _time).AddTo(methods);
        new ClusterMethods(client, _options.AdvertisedUrl, _proxies, headers).AddTo(methods);

        // When authentication is turned on, clear the cache, because from then on a member must check who may read
        // what.
        PassedMethods.AddTo(methods, path => path == "/etcdserverpb.Auth/AuthEnable" ? _cache.Clear : null);
        return methods.ToTable();
    }
}
