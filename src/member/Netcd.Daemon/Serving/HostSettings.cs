using System.Net;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;
using Netcd.Grpc.Server;
using Netcd.Peer;
using Netcd.Tls.Dialing;

namespace Netcd.Daemon.Serving;

/// <summary>Converts the flags to the settings of the API, connections, calls and peers.</summary>
internal static class HostSettings
{
    public static ApiOptions Api(
        DaemonOptions options, AuthTokenSettings tokens, ZapLoggerProvider provider) => new()
        {
            AuthTokens = tokens,
            BcryptCost = (int)Math.Min(options.BcryptCost, int.MaxValue),
            MaxRequestBytes = options.MaxRequestBytes,
            MaxTxnOps = options.MaxTxnOps,
            QuotaBytes = options.QuotaBytes,
            ElectionTimeout = options.ElectionTimeout,
            ApplyWarning = options.ApplyWarning,
            StopsOnDefragment = options.Gates["StopGRPCServiceOnDefrag"],
            Hosts = options.HostWhitelist.ToHashSet(StringComparer.Ordinal),
            Origins = options.Origins.ToHashSet(StringComparer.Ordinal),
            GatewayEnabled = options.GatewayEnabled,
            ClientCertAuth = options.ClientTls.ClientCertAuth,
            ProfilesEnabled = options.ProfilesEnabled,
            Features = [.. FeatureGates.Shown(options.Gates)],
            LogLevel = () => ZapFormatter.LevelName(provider.Level),
            SetLogLevel = word => TrySetLevel(provider, word),
        };

    public static GrpcLimits Limits(DaemonOptions options) => new()
    {
        ReceiveBytesMax = options.MaxMessageBytes,
        // As in grpc-go, 0 means no limit.
        StreamsPerConnectionMax = (uint)options.MaxConcurrentStreams is > 0 and var streams
            ? streams
            : uint.MaxValue,
        KeepAliveMinTime = options.KeepAliveMinTime,
        KeepAliveInterval = GrpcLimits.PingInterval(options.KeepAliveInterval),
        KeepAliveTimeout = options.KeepAliveTimeout,
    };

    /// <summary>
    /// Limits for connections from other members, which send a request at once. Idle connections to the peer port must
    /// not use up the file descriptors that the member itself needs. etcd closes idle ones after five seconds.
    /// </summary>
    public static GrpcLimits PeerLimits { get; } = new()
    {
        HalfOpenConnectionsMax = 50,
        PrefaceTimeout = TimeSpan.FromSeconds(5),
        RequestHeadersTimeout = TimeSpan.FromSeconds(30),
        HttpIdleTimeout = TimeSpan.FromSeconds(10),
    };

    /// <param name="options">The flags.</param>
    /// <param name="traces">Whether spans are exported.</param>
    public static CallMonitorOptions Calls(DaemonOptions options, bool traces) => new()
    {
        SlowerThan = options.RequestWarning,
        MeasuresAll = options.HasExtensiveMetrics,
        Traces = traces,
    };

    public static PeerOptions Peers(
        DaemonOptions options, TlsClient? tls, IPAddress? local, ILogger logger) => new()
        {
            Tls = tls,
            ElectionTimeout = options.ElectionTimeout,
            RequestBytesMax = options.MaxRequestBytes,
            ReadTimeout = options.PeerReadTimeout,
            WriteTimeout = options.PeerWriteTimeout,
            LocalAddress = local,
            Logger = logger,
        };

    private static bool TrySetLevel(ZapLoggerProvider provider, string word)
    {
        if (!LogLevels.TryParse(word, out var level))
        {
            return false;
        }

        provider.Level = level;
        return true;
    }
}
