using Netcd.State.Machine;

namespace Netcd.Server.Loops.Peers;

/// <summary>The leader's data about a lease, or a refusal as in <see cref="PeerLeaseRenewal"/>.</summary>
public sealed record PeerLeaseTimes(
    Refusal Refusal, long TtlSeconds, long GrantedTtlSeconds, IReadOnlyList<ReadOnlyMemory<byte>> Keys);
