namespace Netcd.Proxy.Discovery;

/// <summary>A DNS SRV record (RFC 2782).</summary>
/// <param name="Target">The server's address.</param>
/// <param name="Priority">Records with the lowest number are used as long as one of their servers answers.</param>
/// <param name="Weight">Share of the load among records with the same priority; 0 for almost none.</param>
public sealed record SrvEndpoint(MemberEndpoint Target, int Priority = 0, int Weight = 0);
