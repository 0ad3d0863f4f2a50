using Netcd.State.Machine;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// The leader's answer to a renewal: the TTL in seconds, or a refusal (<see cref="Refusal.LeaseNotFound"/>,
/// <see cref="Refusal.NotPrimaryLessor"/> or <see cref="Refusal.NoLeader"/> if the caller may ask another member,
/// <see cref="Refusal.Timeout"/>).
/// </summary>
public readonly record struct PeerLeaseRenewal(Refusal Refusal, long TtlSeconds);
