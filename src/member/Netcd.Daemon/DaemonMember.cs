using Netcd.Api;
using Netcd.Api.Auditing;
using Netcd.Api.Metrics;
using Netcd.Api.Web;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Serving;
using Netcd.Grpc.Server;
using Netcd.Peer;
using Netcd.Server;
using Netcd.Server.Loops;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;
using Netcd.Tls.Serving;
using Netcd.Web.Metrics;

namespace Netcd.Daemon;

/// <summary>
/// A member with its listeners. If any part cannot start, none does. Disposing closes the listeners, and then the
/// files.
/// </summary>
internal sealed class DaemonMember : IAsyncDisposable
{
    // Number of file descriptors for the member itself, its peers and metrics (reservedInternalFDNum in etcd).
    public const int OwnFiles = 150;

    // Followers renew leases through many connections. So if there are files to spare, peers get more of them.
    private const int PeerConnectionsMin = 100;
    private const int PeerConnectionsAdded = 900;
    private const int PlentyOfFiles = 8192;

    // A probe must not wait behind other connections to the metrics port. So that port gets a share of the files to
    // spare, and closes an idle connection when it is full.
    private const int MetricsConnectionsMin = 20;
    private const int MetricsConnectionsAddedMax = 4096;
    private const int FilesForMetricsConnection = 16;
    private static readonly TimeSpan MetricsIdleMax = TimeSpan.FromSeconds(1);

    private readonly DaemonOptions _options;
    private readonly PeerTransport _transport;
    private readonly ILogger _logger;
    private readonly MemberOwner _owner;
    private readonly ExpiryWatch _expiry;
    private readonly ClientPorts _clients;
    private GrpcHost? _peerHost;
    private GrpcHost? _metricsHost;
    private volatile RequestDelegate _metricsPages = ReopeningPages.HandleAsync;
    private Member? _member;
    private ApiServer? _api;
    private CallMonitor? _calls;
    private IDisposable? _tracing;
    private AccessLogWriter? _accessLog;
    private KeyLimitReloader? _keyLimits;

    private DaemonMember(
        DaemonOptions options, PeerTransport transport, ExpiryWatch expiry, ClientPorts clients, ILogger logger,
        MemberOwner owner)
    {
        _clients = clients;
        _options = options;
        _transport = transport;
        _logger = logger;
        _owner = owner;
        _expiry = expiry;
    }

    private int AddedPeerFiles => HasPlentyOfFiles(_owner) ? PeerConnectionsAdded : 0;

    private int AddedMetricsFiles => HasPlentyOfFiles(_owner) && _options.ListenMetricsUrls.Count > 0
        ? Math.Min(MetricsConnectionsAddedMax, _owner.OpenFilesMax / FilesForMetricsConnection)
        : 0;

    /// <exception cref="StartException">The flags, the data or the addresses do not allow a start.</exception>
    public static async Task<DaemonMember> StartAsync(
        DaemonOptions options,
        ILoggerFactory loggers,
        ZapLoggerProvider provider,
        MemberOwner owner,
        CancellationToken cancellation)
    {
        var logger = loggers.CreateLogger("Netcd.Daemon.Serving");
        StartChecks.Schemes(options);
        StartChecks.OpenFilesLeft(owner.OpenFilesMax);
        var clientTls = TlsSettings.Client(options, logger);
        var peerTls = TlsSettings.Peer(options, logger);
        var tokens = AuthSettings.Tokens(options, logger);
        StartLine.Write(options, provider);
        StartWarnings.Write(options, logger);
        var clients = new ClientPorts(options, logger);
        DaemonMember? host = null;
        try
        {
            clients.Listen();
            StartChecks.Retention(options);
            var peers = HostSettings.Peers(
                options,
                TlsSettings.PeerClient(options, logger),
                LocalAddress.Of(options, logger),
                loggers.CreateLogger("Netcd.Peer.Rafthttp"));

            // The members of a cluster usually have the same limit on files.
            var transport = new PeerTransport(peers with { HasFewConnections = !HasPlentyOfFiles(owner) });
            var expiry = new ExpiryWatch(
                [clientTls?.Files, peerTls?.Files, peers.Tls?.Files], TimeProvider.System, logger);
            host = new DaemonMember(options, transport, expiry, clients, logger, owner);
            await host.ServePeersAsync(peerTls);
            if (owner.IsReopening)
            {
                await host.ServeMetricsAsync(clientTls);
            }

            var member = await host.OpenAsync(tokens, peers.Tls, loggers, provider, cancellation);
            await member.ResumeJoinAsync();
            if (!await member.IsSoundAtStartAsync())
            {
                throw new StartException($"{member.Id} found data inconsistency with peers");
            }

            member.Start();
            owner.Started?.Invoke(member);
            await host.ServeStartedAsync(member, clientTls);
            if (member.State.LacksDatabase)
            {
                DaemonLog.InQuarantine(logger, member.Damage.Mark.Database ?? "");
                return host;
            }

            await member.Ready.WaitAsync(cancellation);
            clients.LogServing();
            return host;
        }
        catch
        {
            await (host?.DisposeAsync() ?? ValueTask.CompletedTask);
            clients.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Do this first, so that the new leader handles the requests that arrive from now on, and nobody has to wait
        // for an election. A member that enters a quarantine has done it already.
        if (_member is { State.IsClosingDatabase: false })
        {
            await _member.HandOverAsync(CancellationToken.None);
        }

        // As in etcd, open calls may go on for as long as a request waits for its result.
        using var drain = new CancellationTokenSource(_member is { State.MayFinishCalls: true }
            ? MemberOptions.RequestTimeoutFor(_options.ElectionTimeout)
            : TimeSpan.Zero);
        await CloseAsync(drain.Token);
    }

    /// <summary>
    /// Closes everything without handing over the leadership. Open calls may continue until the token is canceled. Call
    /// either this or <see cref="DisposeAsync"/>.
    /// </summary>
    public async Task CloseAsync(CancellationToken drain)
    {
        _member?.State.TurnAwayWaitingClients();
        await _clients.StopAsync(drain);
        _clients.Dispose();
        if (_metricsHost is not null)
        {
            await _metricsHost.StopAsync(drain);
            await _metricsHost.DisposeAsync();
        }

        _tracing?.Dispose();
        _expiry.Dispose();
        _keyLimits?.Dispose();

        // The peer listeners stay open until the member has stopped.
        _api?.Dispose();
        _transport.Service = null;
        _member?.Dispose();
        _accessLog?.Dispose();
        await _transport.DisposeAsync();
        if (_peerHost is not null)
        {
            await _peerHost.DisposeAsync();
        }
    }

    private async Task<Member> OpenAsync(
        AuthTokenSettings tokens, TlsClient? peerTls, ILoggerFactory loggers, ZapLoggerProvider provider,
        CancellationToken cancellation)
    {
        var page = new MetricsPage();
        _keyLimits = _options.KeyLimits.Length > 0 ? new(_options.KeyLimits, TimeProvider.System, _logger) : null;
        var accessLog = OpenAccessLog(page);
        var member = await MemberSettings.OpenAsync(
            _options, _transport, _transport.Client, peerTls, new MemberLog(provider), accessLog, _logger, _owner,
            cancellation);
        _member = member;
        accessLog?.Opened(member);
        _owner.Opened?.Invoke(member);
        _transport.Service = member.PeerService;
        _tracing = Tracing.Start(_options, _logger);

        // Every call asks this logger for its level, so it goes without the factory's wrapper.
        _calls = new CallMonitor(
            HostSettings.Calls(_options, traces: _tracing is not null),
            page,
            TimeProvider.System,
            provider.CreateLogger("Netcd.V3rpc.Interceptor"));
        PeerPage.Add(page, _transport.Metrics);
        PeerPage.AddKnown(page, member);
        CertificateMetrics.Add(page, _expiry);
        page.AddGauges(
            "netcd_build_info", "Version of netcd.", () => [(MetricsPage.Labels(("version", ProductVersion.Own)), 1)]);
        _api = new ApiServer(
            member,
            HostSettings.Api(_options, tokens, provider) with
            {
                AccessLog = accessLog,
                KeyLimits = _keyLimits?.Source,
                Peers = _transport.Contacts,
            },
            page, TimeProvider.System, loggers.CreateLogger("Netcd.Api.Etcd"), _calls, OnFatal);
        return member;
    }

    private void OnFatal(Exception failure)
    {
        if (_member?.Damage.Survives(failure) != true)
        {
            _member?.PrepareExitAfter(failure);
            _owner.Fatal(failure);
        }
    }

    private AccessLog? OpenAccessLog(MetricsPage page)
    {
        if (_options.AccessLog.Length == 0)
        {
            return null;
        }

        _accessLog = new AccessLogWriter(
            AccessLogTarget.Open(_options.AccessLog, _options.AccessLogRotation), TimeProvider.System,
            reason => DaemonLog.AccessLinesDropped(_logger, reason));
        page.Add("netcd_access_log_lines_total", "Lines written to the access log.", _accessLog.Written);
        page.Add("netcd_access_log_dropped_lines_total", "Lines that the access log lacks.", _accessLog.Dropped);
        return new AccessLog(_accessLog, TimeProvider.System);
    }

    private static bool HasPlentyOfFiles(MemberOwner owner) => owner.OpenFilesMax >= PlentyOfFiles;

    // Called before the member is opened. An address that is in use is then reported first, and other members that
    // start at the same time get an answer.
    private async Task ServePeersAsync(TlsServer? tls)
    {
        _peerHost = await StartWebAsync(
            _options.ListenPeerUrls, tls, "peer", _transport.HandleAsync,
            () => new ConnectionSlots(PeerConnectionsMin + AddedPeerFiles), HostSettings.PeerLimits);
        foreach (var bound in _peerHost.EndPoints)
        {
            DaemonLog.ServingPeers(_logger, $"{bound}");
        }
    }

    // Called at the start, even before there is a leader. If a probe found this port closed, the member would be killed
    // while it waits for the others.
    private async Task ServeMetricsAsync(TlsServer? tls)
    {
        if (_options.ListenMetricsUrls.Count == 0 || _metricsHost is not null)
        {
            return;
        }

        var connectionsMax = MetricsConnectionsMin + (AddedMetricsFiles / _options.ListenMetricsUrls.Count);
        _metricsHost = await StartWebAsync(
            _options.ListenMetricsUrls, tls, "metrics", http => _metricsPages(http),
            () => new ConnectionSlots(connectionsMax, MetricsIdleMax), HostSettings.Limits(_options));
        foreach (var url in _options.ListenMetricsUrls)
        {
            DaemonLog.ServingMetrics(_logger, url.Text);
        }
    }

    private async Task ServeStartedAsync(Member member, TlsServer? tls)
    {
        // Not null, because the member has already been opened.
        var api = _api!;
        _metricsPages = api.HandleMetricsAsync;
        await ServeMetricsAsync(tls);

        // With the .NET runtime, each of its libraries is an open file too.
        var reserved = OwnFiles + AddedPeerFiles + AddedMetricsFiles + (int)FileDescriptors.CountOpen();
        var slots = new ConnectionSlots(Math.Max(1, _owner.OpenFilesMax - reserved));
        await _clients.StartAsync(
            member,
            address => Listener(address, tls, "client", slots) with { Connections = api.Connections },
            listeners => new GrpcHostOptions
            {
                Listeners = listeners,
                Methods = api.Methods,
                Web = api.HandleWebAsync,
                Logger = _logger,
                Fatal = OnFatal,
                Damaged = api.StatusOf,
                Observer = _calls,
                Limits = HostSettings.Limits(_options),
            });
        DaemonLog.NowServing(
            _logger, member.Id.ToString(), _options.AdvertisePeerUrls, _options.ListenPeerUrls,
            _options.AdvertiseClientUrls, _options.ListenClientUrls, _options.ListenMetricsUrls);
    }

    /// <summary>Starts a host that serves HTTP without gRPC.</summary>
    private Task<GrpcHost> StartWebAsync(
        IReadOnlyList<EtcdUrl> urls, TlsServer? tls, string kind, RequestDelegate web, Func<ConnectionSlots> slots,
        GrpcLimits limits)
    {
        var addresses = ListenAddress.Of(urls);
        return ListenAddress.StartHostAsync(addresses, new GrpcHostOptions
        {
            Listeners = [.. addresses.Select(address => Listener(address, tls, kind, slots()))],
            Web = web,
            Logger = _logger,
            Fatal = OnFatal,
            Limits = limits,
        });
    }

    private ListenerOptions Listener(ListenAddress address, TlsServer? tls, string kind, ConnectionSlots slots)
    {
        address.RemoveSocketFile();
        return new ListenerOptions
        {
            Slots = slots,
            ReusesPort = _options.ReusesPort,
            ReusesAddress = _options.ReusesAddress,
            EndPoint = address.EndPoint,
            Tls = address.HasTls ? tls : null,
            ClientSan = TlsSettings.SanOf(_options, kind),
            AllowsPlaintext = address.HasPlaintext,
            Kind = kind,
            UnsentBytesMax = kind == "peer" ? PeerOptions.UnsentBytesMax : null,
            ServesGrpc = false,
        };
    }
}
