namespace Netcd.Daemon.Discovery;

/// <summary>A key of the discovery service, with its value.</summary>
internal sealed record RegistryEntry(string Key, string Value, long CreateRevision);
