namespace Netcd.Proxy.Discovery;

/// <summary>A server found in DNS.</summary>
/// <param name="Url">The server's URL, with the scheme of the record's service.</param>
/// <param name="Record">The SRV record.</param>
internal sealed record FoundEndpoint(string Url, SrvEndpoint Record);
