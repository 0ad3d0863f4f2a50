namespace Netcd.Server;

/// <summary>A member listed in --initial-cluster, which may have several peer URLs.</summary>
public sealed record InitialMember(string Name, IReadOnlyList<string> PeerUrls);
