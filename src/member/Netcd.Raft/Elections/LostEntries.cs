namespace Netcd.Raft.Elections;

/// <summary>
/// Says that a member's log has lost its end, which the member may have acknowledged. Its vote could then elect a
/// leader without committed entries. So it does not campaign, and votes only for logs that reach the lost end, until a
/// leader has filled its log again.
/// </summary>
/// <param name="Term">The term of the last entry that the log had.</param>
/// <param name="Index">Its index.</param>
/// <param name="IsReported">
/// Whether only a leader's heartbeat has shown the loss, as after a start on an empty or outdated data directory. Such
/// a member does not ask for another leader.
/// </param>
public readonly record struct LostEntries(Term Term, LogIndex Index, bool IsReported = false)
{
    /// <summary>Nobody knows where the log ended, so no candidate gets the vote.</summary>
    public static readonly LostEntries Unknown = new(new Term(ulong.MaxValue), new LogIndex(ulong.MaxValue));

    /// <summary>Whether a log that ends with this entry is at least as up to date as the lost one.</summary>
    public bool AreIn(Term term, LogIndex index) => term > Term || (term == Term && index >= Index);

    /// <summary>Returns the loss that covers both.</summary>
    public LostEntries With(LostEntries? other) => other is not { } known
        ? this
        : (known.AreIn(Term, Index) ? this : known) with { IsReported = IsReported || known.IsReported };
}
