namespace Netcd.Base.Records;

/// <summary>The state that a member must keep across restarts (raftpb.HardState).</summary>
public readonly record struct HardState(Term Term, MemberId Vote, LogIndex Commit)
{
    /// <summary>Whether there is nothing to keep yet. Such a state is never written.</summary>
    public bool IsEmpty => this == default;
}
