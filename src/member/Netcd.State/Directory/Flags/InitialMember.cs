namespace Netcd.State.Directory.Flags;

/// <summary>A member listed in --initial-cluster, which may have several peer URLs.</summary>
public sealed record InitialMember(string Name, IReadOnlyList<string> PeerUrls);
