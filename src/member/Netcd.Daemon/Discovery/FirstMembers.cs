using System.Net;
using Netcd.Server.Jobs.Joining;
using Netcd.State.Directory.Flags;

namespace Netcd.Daemon.Discovery;

/// <summary>
/// The initial cluster according to the flags: listed there, found in DNS, or only this member until a discovery
/// service returns the others. Source: PeerURLsMapAndToken in etcd's server/embed/config.go.
/// </summary>
/// <param name="Members">The members that are known so far.</param>
/// <param name="Token">The token from which, together with the URLs, IDs are derived.</param>
/// <param name="Service">The service that finds the other members; null for none.</param>
internal sealed record FirstMembers(IReadOnlyList<InitialMember> Members, string Token, IClusterDiscovery? Service)
{
    private static readonly TimeSpan LongestLimit = TimeSpan.FromMilliseconds(int.MaxValue);

    // The same minimum as in Go's gRPC client. Servers treat more frequent pings as an attack and close the connection.
    private static readonly TimeSpan ShortestKeepAlive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortestKeepAliveTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DefaultKeepAliveTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The name for which the members' certificates must be valid; null for the hosts of their URLs.</summary>
    public string? ServerName { get; private init; }

    /// <summary>Finds the members for a server without a log.</summary>
    /// <exception cref="StartException">The flags, or the answers of a service, do not describe a valid
    /// cluster.</exception>
    public static async Task<FirstMembers> FindAsync(
        DaemonOptions options, ILogger logger, CancellationToken cancellation)
    {
        try
        {
            if (ServiceOf(options.Discovery, logger) is { } service)
            {
                return new FirstMembers([Self(options)], TokenOf(options), service);
            }

            var pairs = options.InitialCluster;
            if (options.Discovery.SrvDomain.Length > 0)
            {
                pairs = await new SrvDiscovery(options, new SrvLookup(), Dns.GetHostAddressesAsync, logger)
                    .FindAsync(cancellation);
            }

            // Whoever forges the DNS answer can name a host of their own, for which a public CA signs. So without a CA
            // file, etcd requires the domain itself.
            var needsDomain = options is { Discovery.SrvDomain.Length: > 0, PeerTls.TrustedCAFile.Length: 0 }
                && pairs.Contains("https://", StringComparison.Ordinal);
            return new FirstMembers(InitialCluster.Parse(pairs), TokenOf(options), Service: null)
            {
                ServerName = needsDomain ? options.Discovery.SrvDomain : null,
            };
        }
        catch (Exception problem) when (problem is FlagValueException or DiscoveryException)
        {
            throw new StartException($"error setting up initial cluster: {problem.Message}", problem);
        }
    }

    /// <summary>
    /// Finds the members for a server that has a log. It needs them only if it was stopped before it had written them
    /// to the log, so errors are ignored.
    /// </summary>
    public static FirstMembers OfRestart(DaemonOptions options, ILogger logger)
    {
        var service = ServiceOf(options.Discovery, logger);
        var token = TokenOf(options);
        try
        {
            return new FirstMembers(InitialCluster.Parse(options.InitialCluster), token, service);
        }
        catch (FlagValueException)
        {
            return new FirstMembers([], token, service);
        }
    }

    // Members that use a discovery service derive their IDs from its URL or token.
    private static string TokenOf(DaemonOptions options) => options.Discovery.Url is { Length: > 0 } url
        ? url
        : options.Discovery.Token is { Length: > 0 } token ? token : options.InitialClusterToken;

    private static IClusterDiscovery? ServiceOf(DiscoveryOptions options, ILogger logger)
    {
        if (options.Url is { Length: > 0 } url)
        {
            return new UrlDiscovery(url, options.Proxy, TimeProvider.System, logger);
        }

        return options.Endpoints.Count > 0 ? Registry(options, logger) : null;
    }

    /// <summary>Reads the flags for the discovery service.</summary>
    internal static RegistryOptions RegistryOptionsOf(DiscoveryOptions options) => new()
    {
        Endpoints = options.Endpoints,
        DialTimeout = Limit(options.DialTimeout),
        RequestTimeout = Limit(options.RequestTimeout) ?? TimeSpan.Zero,
        KeepAliveTime = Limit(options.KeepAliveTime) is { } time
            ? Max(time, ShortestKeepAlive)
            : null,
        KeepAliveTimeout = Limit(options.KeepAliveTimeout) is { } timeout
            ? Max(timeout, ShortestKeepAliveTimeout)
            : DefaultKeepAliveTimeout,
        Tls = DiscoveryTls.Of(options),
        User = options.User,
        Password = options.Password,
    };

    // Zero and negative times mean no limit. Longer times than the framework's timers support are shortened.
    private static TimeSpan? Limit(TimeSpan time) =>
        time <= TimeSpan.Zero ? null : time < LongestLimit ? time : LongestLimit;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private static InitialMember Self(DaemonOptions options) =>
        new(options.Name, [.. options.AdvertisePeerUrls.Select(url => url.Text)]);

    private static RegistryService Registry(DiscoveryOptions options, ILogger logger) => new(
        () => new GrpcRegistry(RegistryOptionsOf(options)),
        options.Token,
        TimeProvider.System,
        logger);
}
