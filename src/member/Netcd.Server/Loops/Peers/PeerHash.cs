using Netcd.Base;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// A peer's hash of its key space, or the reason why there is none: <see cref="Refusal.Compacted"/>,
/// <see cref="Refusal.FutureRevision"/>, <see cref="Refusal.ClusterIdMismatch"/>, or <see cref="Refusal.Timeout"/> if
/// it did not answer.
/// </summary>
/// <param name="Refusal">None if there is a hash.</param>
/// <param name="Member">The member that answered; none if there was no answer.</param>
/// <param name="Hash">The hash. Its revision is 0 from members before 3.6, which do not return it.</param>
/// <param name="CurrentRevision">The revision in the answer's header.</param>
public readonly record struct PeerHash(
    Refusal Refusal, MemberId Member, KeyValueHash Hash, long CurrentRevision);
