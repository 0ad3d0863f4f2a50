namespace Netcd.Server.Peers;

/// <summary>Whether there is a downgrade in progress, or why that could not be determined.</summary>
public readonly record struct PeerDowngrade(Refusal Refusal, bool IsEnabled);
