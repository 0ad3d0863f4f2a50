using System.Net;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Proxy;

/// <summary>The address of a server.</summary>
public sealed record MemberEndpoint(string Host, int Port)
{
    /// <summary>
    /// Parses <c>host:port</c>, with or without a scheme in front of it. Returns false for anything else.
    /// </summary>
    public static bool TryParse(string text, out MemberEndpoint endpoint)
    {
        var url = GoUrl.Split(text);
        endpoint = new MemberEndpoint(url.HostName, url.PortNumber ?? 0);
        return url is { HasHostAndPort: true, Host.Length: > 0, PortNumber: > 0 and <= IPEndPoint.MaxPort }
            && (url.Scheme.Length > 0 || url.Address == text) && !EndpointSecrets.CutsAddress(text);
    }

    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
