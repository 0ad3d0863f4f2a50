using Netcd.State.Machine;

namespace Netcd.Server.Loops.Peers;

/// <summary>Whether there is a downgrade in progress, or why that could not be determined.</summary>
public readonly record struct PeerDowngrade(Refusal Refusal, bool IsEnabled);
