using Netcd.Base;

namespace Netcd.Server.Loops.Consensus;

/// <summary>Hears of ticks and leaders, inside the raft loop's steps. Nothing here may block.</summary>
internal interface IRaftObserver
{
    /// <summary>The leader, or this member's role, has changed.</summary>
    void LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term);

    /// <summary>A tick has passed. Ticks are counted from 1.</summary>
    void Ticked(ulong ticks);
}
