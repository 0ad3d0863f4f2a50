namespace Netcd.Daemon.Discovery;

/// <summary>Keys of the discovery service at a revision.</summary>
internal sealed record RegistryView(IReadOnlyList<RegistryEntry> Entries, long Revision);
