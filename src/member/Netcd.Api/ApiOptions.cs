using Netcd.Api.Auditing;
using Netcd.Base;
using Netcd.Grpc.Server.Usage;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Server.Loops.Peers;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Api;

/// <summary>The settings of the API. The defaults are etcd's.</summary>
public sealed record ApiOptions
{
    /// <summary><c>--max-request-bytes</c>.</summary>
    public int MaxRequestBytes { get; init; } = FlagDefaults.RequestBytesMax;

    /// <summary><c>--max-txn-ops</c>.</summary>
    public int MaxTxnOps { get; init; } = FlagDefaults.TransactionOperationsMax;

    /// <summary><c>--quota-backend-bytes</c>; negative for none.</summary>
    public long QuotaBytes { get; init; } = FlagDefaults.QuotaBytes;

    /// <summary><c>--warning-apply-duration</c>: reads that take longer are logged.</summary>
    public TimeSpan ApplyWarning { get; init; } = FlagDefaults.ApplyWarning;

    /// <summary>The election timeout. Streams that require a leader are checked at this interval.</summary>
    public TimeSpan ElectionTimeout { get; init; } = FlagDefaults.ElectionTimeout;

    /// <summary>
    /// <c>--host-whitelist</c>: the host names that plain HTTP requests may be sent to; empty or <c>*</c> allows any.
    /// </summary>
    public IReadOnlySet<string> Hosts { get; init; } = new HashSet<string>(StringComparer.Ordinal) { "*" };

    /// <summary><c>--cors</c>: the origins whose scripts may read responses; <c>*</c> allows any.</summary>
    public IReadOnlySet<string> Origins { get; init; } = new HashSet<string>(StringComparer.Ordinal) { "*" };

    /// <summary><c>--enable-grpc-gateway</c>: whether to serve JSON under <c>/v3/</c>.</summary>
    public bool GatewayEnabled { get; init; } = true;

    /// <summary>
    /// <c>--client-cert-auth</c>: whether clients need a certificate. Its common name is the user's name.
    /// </summary>
    public bool ClientCertAuth { get; init; }

    /// <summary><c>--enable-pprof</c>: whether to serve profiles and the log level under <c>/debug/</c>.</summary>
    public bool ProfilesEnabled { get; init; }

    /// <summary>
    /// The feature gate <c>StopGRPCServiceOnDefrag</c>: whether to tell clients to use other members while the database
    /// is defragmented.
    /// </summary>
    public bool StopsOnDefragment { get; init; }

    /// <summary>Returns the log level, with the names of <c>--log-level</c>.</summary>
    public Func<string> LogLevel { get; init; } = static () => "info";

    /// <summary>Sets the log level. Returns false if the name is unknown.</summary>
    public Func<string, bool> SetLogLevel { get; init; } = static _ => false;

    /// <summary><c>--auth-token</c>.</summary>
    public AuthTokenSettings AuthTokens { get; init; } = AuthTokenSettings.Simple;

    /// <summary><c>--bcrypt-cost</c>; the default replaces a value out of range.</summary>
    public int BcryptCost { get; init; } = Bcrypt.DefaultCost;

    /// <summary><c>--access-log</c>; null for none. It must be the member's observer of requests too.</summary>
    public AccessLog? AccessLog { get; init; }

    /// <summary><c>--key-limits</c>; null for none.</summary>
    public KeyLimitSource? KeyLimits { get; init; }

    /// <summary>Returns how the member gets on with the others.</summary>
    public Func<IReadOnlyList<PeerContact>> Peers { get; init; } = static () => [];

    /// <summary>The connections of the listeners for clients.</summary>
    public OpenConnections Connections { get; init; } = new();

    /// <summary>The feature gates for the metrics page.</summary>
    public IReadOnlyList<FeatureGate> Features { get; init; } = [];
}
