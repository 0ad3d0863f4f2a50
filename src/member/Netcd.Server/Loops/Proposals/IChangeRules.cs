using Netcd.Base;
using Netcd.Raft.ConfChanges;

namespace Netcd.Server.Loops.Proposals;

/// <summary>What the raft loop asks before it proposes a change of members. Nothing here may block.</summary>
internal interface IChangeRules
{
    /// <summary>
    /// Whether a leader may append a change that was forwarded without a basis. False if members could disagree on it.
    /// </summary>
    bool MayAppendUnchecked(ConfChange change);

    /// <summary>The peer URLs of a member as of the applied changes; empty for one that is not known.</summary>
    IReadOnlyList<string> PeerUrlsOf(MemberId id);
}
