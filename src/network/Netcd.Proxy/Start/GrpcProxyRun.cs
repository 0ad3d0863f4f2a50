using System.Net;
using Netcd.Base.GoSyntax;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Server;
using Netcd.Proxy.Discovery;
using Netcd.Proxy.Logging;
using Netcd.Proxy.Web;
using Netcd.Tls;
using Netcd.Tls.Files;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;
using Netcd.Web.Metrics;

namespace Netcd.Proxy.Start;

/// <summary>Runs a grpc-proxy, from reading its flags to the signal that ends it.</summary>
internal sealed class GrpcProxyRun(Invocation invocation, ProxyParts parts, TimeProvider time)
{
    private readonly ProxyLog _log = new(
        invocation.Console, time, "etcdmain/grpc_proxy.go", invocation.Bool("debug"));

    private readonly CancellationToken _stop = invocation.Cancellation;

    public async Task RunAsync()
    {
        if (ArgumentCheck.FindProblem(invocation) is { } problem)
        {
            throw StartRefusal.Line(invocation, problem);
        }

        var tls = ListenerTlsOf();
        var listen = await ListenAsync();
        var server = TlsServerOf(tls);
        await using var client = MembersOf(await EndpointsAsync());
        foreach (var warning in client.Warnings)
        {
            _log.Warn(warning);
        }

        await using var self = SelfOf(tls);
        await using var service = new ProxyService(client, ServiceOptions(), _log, time);
        var toMembers = MemberConnection.TlsClientOf(invocation, client.Options.Tls, time);
        using var expiry = new ExpiryWatch([server?.Files, toMembers?.Files], time, new HostLogger(_log));
        CertificateMetrics.Add(service.Metrics.Page, expiry);
        await using var pages = new ProxyPages(
            service, new MemberPages(toMembers, client.Endpoints), self, _log, invocation.Bool("enable-pprof"));
        var metrics = await MetricsListenerAsync(pages, server);
        await using var host = new GrpcHost(HostOptions(service, pages, listen, server, metrics));
        await StartAsync(host);
        await service.StartAsync(_stop);
        Tell();
        await Task.Delay(Timeout.InfiniteTimeSpan, _stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _log.Info("stop listening gRPC proxy client requests", ("address", invocation.Text("listen-addr")));
    }

    private ListenerTls? ListenerTlsOf()
    {
        try
        {
            return ListenerTls.Of(invocation, time, _log);
        }
        catch (TlsConfigurationException problem)
        {
            throw StartRefusal.Fatal(invocation, time, problem.Message);
        }
    }

    private async Task<IPEndPoint> ListenAsync()
    {
        var (address, problem) = await ProxyListenAddress.ResolveAsync(invocation.Text("listen-addr"), _stop);
        return address ?? throw StartRefusal.Line(invocation, problem);
    }

    private async Task<IReadOnlyList<string>> EndpointsAsync()
    {
        try
        {
            var found = await new EndpointSearch(parts.Records, _log).FindAsync(
                invocation.Text("discovery-srv"), invocation.Text("discovery-srv-name"),
                invocation.Bool("insecure-discovery"), invocation.Text("cacert"), _stop);
            return found.Count > 0 ? [.. found.Select(static one => one.Url)] : invocation.List("endpoints");
        }
        catch (SrvException problem)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }
    }

    private EtcdClient MembersOf(IReadOnlyList<string> endpoints)
    {
        try
        {
            return ClientOf(MemberConnection.Options(invocation, endpoints, _log));
        }
        catch (UriFormatException problem)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }
    }

    private EtcdClient ClientOf(EtcdClientOptions options)
    {
        try
        {
            return new EtcdClient(options);
        }
        catch (Exception problem) when (problem is ArgumentException or IOException
            or System.Security.Cryptography.CryptographicException)
        {
            throw StartRefusal.Line(invocation, problem.Message);
        }
    }

    // A client of this proxy itself, for its own health check.
    private EtcdClient? SelfOf(ListenerTls? tls)
    {
        var advertised = invocation.Text("advertise-client-url");
        if (advertised.Length == 0)
        {
            return null;
        }

        var options = new EtcdClientOptions
        {
            Endpoints = [advertised],
            FailsFast = true,
            KeepAliveTime = null,
            Tls = tls is null
                ? null
                : new EtcdTlsOptions
                {
                    CaFile = tls.Options.TrustedCAFile is { Length: > 0 } trusted ? trusted : null,
                    CertificateFile = tls.Options.CertFile,
                    KeyFile = tls.Options.KeyFile,
                    InsecureSkipVerify = tls.IsSelfSigned,
                },
        };
        _log.Info("create proxy client", ("grpcProxyAdvertiseClientURL", advertised));
        try
        {
            return ClientOf(options);
        }
        catch (UriFormatException problem)
        {
            // Only the proxy's own health check needs it, so clients are served all the same.
            _log.Error("failed to create proxy client", ("error", problem.Message));
            return null;
        }
    }

    private ProxyServiceOptions ServiceOptions() => new()
    {
        Namespace = invocation.Text("namespace"),
        AdvertisedUrl = invocation.Text("advertise-client-url"),
        ResolverPrefix = invocation.Text("resolver-prefix"),
        ResolverTtlSeconds = (int)Math.Min(int.MaxValue, invocation.Number("resolver-ttl")),
        IsOrdered = invocation.Bool("experimental-serializable-ordering"),
        LeasingPrefix = invocation.Text("experimental-leasing-prefix"),
    };

    private GrpcHostOptions HostOptions(
        ProxyService service, ProxyPages pages, IPEndPoint listen, TlsServer? server, ListenerOptions? metrics)
    {
        var listeners = new List<ListenerOptions> { new() { EndPoint = listen, Tls = server } };
        if (metrics is not null)
        {
            listeners.Add(metrics);
        }

        return new GrpcHostOptions
        {
            Listeners = listeners,
            Methods = service.Methods,
            Web = pages.HandleAsync,
            Logger = new HostLogger(_log),
            Limits = new GrpcLimits
            {
                ReceiveBytesMax = ProxyLimits.ReceiveBytesMax,
                HeaderBytesMax = ProxyLimits.HeaderBytesMax,
                StreamQueueBytesMax = ProxyLimits.StreamQueueBytesMax,
                KeptRequestBytesMax = long.MaxValue, // Its writes are pending calls too, and the members judge them.
                StreamsPerConnectionMax = invocation.Unsigned("max-concurrent-streams") is > 0 and var streams
                    ? (uint)streams
                    : uint.MaxValue,
                KeepAliveMinTime = invocation.Duration("grpc-keepalive-min-time"),
                KeepAliveInterval = GrpcLimits.PingInterval(invocation.Duration("grpc-keepalive-interval")),
                KeepAliveTimeout = invocation.Duration("grpc-keepalive-timeout"),
            },
        };
    }

    private TlsServer? TlsServerOf(ListenerTls? tls)
    {
        try
        {
            return tls is null ? null : new TlsServer(tls.Options, time, new HostLogger(_log));
        }
        catch (TlsConfigurationException problem)
        {
            _log.Fatal("failed to create TLS listener", ("error", problem.Message));
            throw new ExitException(ExitCodes.Error);
        }
    }

    private async Task<ListenerOptions?> MetricsListenerAsync(ProxyPages pages, TlsServer? tls)
    {
        var text = invocation.Text("metrics-addr");
        if (text.Length == 0)
        {
            return null;
        }

        // The framework does not parse a URL without a host, which stands for all addresses.
        if (!GoUrl.TryParse(text.Replace("://:", "://[::]:", StringComparison.Ordinal), out var url)
            || url.Scheme is not ("http" or "https"))
        {
            throw StartRefusal.Bare(invocation, $"cannot parse \"{text}\"");
        }

        if (url.Scheme == "https" && tls is null)
        {
            throw StartRefusal.Line(
                invocation,
                $"cannot listen on TLS for https://{url.Authority}: KeyFile and CertFile are not presented");
        }

        var (address, problem) = await ProxyListenAddress.ResolveAsync(url.DnsSafeHost, url.Port, _stop);
        return new ListenerOptions
        {
            EndPoint = address ?? throw StartRefusal.Line(invocation, problem),
            Tls = url.Scheme == "https" ? tls : null,
            ClientSan = new ClientSan(SystemResolver.NamesAsync, SystemResolver.AddressesAsync, time),
            ServesGrpc = false,
            Web = pages.HandleMetricsAsync,
        };
    }

    private async Task StartAsync(GrpcHost host)
    {
        try
        {
            await host.StartAsync(_stop);
        }
        catch (ListenException refused)
        {
            throw StartRefusal.Line(invocation, refused.Message);
        }

        if (invocation.Text("metrics-addr").Length > 0)
        {
            _log.Info("gRPC proxy listening for metrics", ("address", invocation.Text("metrics-addr")));
        }

        _log.Info("listening for gRPC proxy client requests", ("address", invocation.Text("listen-addr")));
    }

    private void Tell()
    {
        _log.Info("started gRPC proxy", ("address", invocation.Text("listen-addr")));
        _log.Info("notifying init daemon");
        if (parts.NotifyReady() is { } problem)
        {
            _log.Error("failed to notify systemd for readiness", ("error", problem));
        }
        else
        {
            _log.Info("successfully notified init daemon");
        }

        if (invocation.Text("metrics-addr").Length > 0)
        {
            _log.Info("gRPC proxy server metrics URL serving");
        }
    }
}
