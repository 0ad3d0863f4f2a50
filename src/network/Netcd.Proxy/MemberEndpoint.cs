namespace Netcd.Proxy;

/// <summary>The address of a server.</summary>
public sealed record MemberEndpoint(string Host, int Port)
{
    /// <summary>
    /// Parses <c>host:port</c>, with or without a scheme in front of it. Returns false for anything else.
    /// </summary>
    public static bool TryParse(string text, out MemberEndpoint endpoint)
    {
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        var address = scheme < 0 ? text : text[(scheme + 3)..].TrimEnd('/');
        var colon = address.LastIndexOf(':');
        var host = colon < 0 ? "" : address[..colon].Trim('[', ']');
        var isGood = int.TryParse(address.AsSpan(colon + 1), out var port) && port is > 0 and < 65536 && colon > 0
            && !text.Contains('@');
        endpoint = new MemberEndpoint(host, port);
        return isGood;
    }

    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
