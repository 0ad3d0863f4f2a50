using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine;

namespace Netcd.Server.Jobs.Corruption;

/// <summary>A member's answer, with the id of the member that was asked, because Go members do not return it.</summary>
internal readonly record struct PeerHashReport(MemberId Member, PeerHash Hash)
{
    internal bool HasHash => Hash.Refusal == Refusal.None;
}
