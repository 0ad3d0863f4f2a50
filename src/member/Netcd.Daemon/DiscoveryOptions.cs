using Netcd.Daemon.Flags;

namespace Netcd.Daemon;

/// <summary>Where a new member finds the others, from the flags <c>--discovery...</c>.</summary>
internal sealed class DiscoveryOptions(FlagValues values)
{
    /// <summary>Whether the members come from a service or from DNS.</summary>
    public bool IsUsed =>
        Url.Length > 0 || EndpointsText.Length > 0 || SrvDomain.Length > 0 || SrvName.Length > 0;

    /// <summary>The URL of a version 2 discovery service; empty if none is used.</summary>
    public string Url => values.Text("discovery");

    public string Proxy => values.Text("discovery-proxy");

    /// <summary><c>exit</c> or <c>proxy</c>.</summary>
    public string Fallback => values.Text("discovery-fallback");

    /// <summary>The domain whose SRV records list the members; empty if it is not used.</summary>
    public string SrvDomain => values.Text("discovery-srv");

    public string SrvName => values.Text("discovery-srv-name");

    /// <summary>The cluster's token at a version 3 discovery service.</summary>
    public string Token => values.Text("discovery-token");

    /// <summary>The endpoints of the version 3 discovery service, sorted and without duplicates.</summary>
    public IReadOnlyList<string> Endpoints => values.Words("discovery-endpoints");

    /// <summary>The endpoints of the version 3 discovery service, as the user wrote them.</summary>
    public string EndpointsText => values.Text("discovery-endpoints");

    public TimeSpan DialTimeout => values.Duration("discovery-dial-timeout");

    public TimeSpan RequestTimeout => values.Duration("discovery-request-timeout");

    public TimeSpan KeepAliveTime => values.Duration("discovery-keepalive-time");

    public TimeSpan KeepAliveTimeout => values.Duration("discovery-keepalive-timeout");

    public bool IsInsecure => values.Bool("discovery-insecure-transport");

    public bool SkipsVerification => values.Bool("discovery-insecure-skip-tls-verify");

    public string CertFile => values.Text("discovery-cert");

    public string KeyFile => values.Text("discovery-key");

    public string TrustedCAFile => values.Text("discovery-cacert");

    /// <summary>The user's name, or <c>name:password</c>.</summary>
    public string User => values.Text("discovery-user");

    public string Password => values.Text("discovery-password");
}
