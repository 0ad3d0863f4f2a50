using System.Text;

namespace Netcd.Raft.Tracker;

/// <summary>
/// A leader's view of one member, as a small state machine: <see cref="State"/> determines how eagerly to send, and the
/// methods are its transitions. Used by the raft loop only.
/// </summary>
internal sealed class Progress(Inflights inflights)
{
    /// <summary>The highest index known to be the same in both logs.</summary>
    public LogIndex Match { get; set; }

    /// <summary>The next entry to send. Those between match and next were sent, but not acknowledged.</summary>
    // Invariant: Match < Next. In state Snapshot: Next == PendingSnapshot + 1.
    public LogIndex Next { get; set; }

    /// <summary>
    /// The highest commit index sent, to determine whether the follower could learn something new. It is lowered if
    /// that message may be lost.
    /// </summary>
    public LogIndex SentCommit { get; private set; }

    public ProgressState State { get; private set; }

    /// <summary>Index of the snapshot that is being sent, in state Snapshot; otherwise zero.</summary>
    public LogIndex PendingSnapshot { get; set; }

    /// <summary>
    /// Whether the member was heard from since the last quorum check. Always true for the leader itself.
    /// </summary>
    public bool RecentActive { get; set; }

    /// <summary>
    /// Whether entries wait until an append is answered: in state Probe because one was sent, in state Replicate
    /// because the window is full.
    /// </summary>
    public bool IsFlowPaused { get; set; }

    /// <summary>The last tick in which the answer to a heartbeat caused an append.</summary>
    public ulong ResumedAt { get; set; }

    /// <summary>The quorum checks since its last acknowledgement at which it answered, and lacked entries.</summary>
    public int ChecksWithoutWrite { get; set; }

    /// <summary>Whether it answers heartbeats, but its disk has written nothing for long.</summary>
    public bool IsStalled => RecentActive && ChecksWithoutWrite > RaftLimits.StalledTimeouts;

    public bool IsLearner { get; set; }

    public Inflights Inflights { get; private set; } = inflights;

    /// <summary>Whether appends to this member are paused.</summary>
    public bool IsPaused => State == ProgressState.Snapshot || IsFlowPaused;

    /// <summary>Resets everything for a new leader or a change of term.</summary>
    public void Reset(LogIndex match, LogIndex next)
    {
        Match = match;
        Next = next;
        SentCommit = LogIndex.Zero;
        RecentActive = false;
        ChecksWithoutWrite = 0;
        ResetState(ProgressState.Probe);
    }

    public Progress Clone() => (Progress)MemberwiseClone();

    public void BecomeProbe()
    {
        // A snapshot that was sent is the best guess of the follower's position.
        var next = State == ProgressState.Snapshot
            ? LogIndex.Max(Match.Next, PendingSnapshot.Next)
            : Match.Next;
        ResetState(ProgressState.Probe);
        Next = next;
        SentCommit = LogIndex.Min(SentCommit, Next.Previous);
    }

    public void BecomeReplicate()
    {
        ResetState(ProgressState.Replicate);
        Next = Match.Next;
    }

    public void BecomeSnapshot(LogIndex snapshotIndex)
    {
        ResetState(ProgressState.Snapshot);
        PendingSnapshot = snapshotIndex;
        Next = snapshotIndex.Next;
        SentCommit = snapshotIndex;
    }

    /// <summary>Notes that an append with this many entries and bytes of data was sent.</summary>
    public void SentEntries(int count, ulong payloadBytes)
    {
        Invariant.Check(State != ProgressState.Snapshot, $"sending append in unhandled state {State}");
        if (State == ProgressState.Probe)
        {
            // An empty append does not pause: it only has the commit index, and repeating it costs nothing.
            IsFlowPaused |= count > 0;
            return;
        }

        if (count > 0)
        {
            Next += (ulong)count;
            Inflights.Add(Next.Previous, payloadBytes);
        }

        // An append that fills the window, or is sent although it is full, is a probe: the next one waits.
        IsFlowPaused = Inflights.IsFull;
    }

    public void SetSentCommit(LogIndex commit) => SentCommit = commit;

    /// <summary>Whether sending this commit index now could raise the follower's own.</summary>
    public bool CanBumpCommit(LogIndex commit) => commit > SentCommit && SentCommit < Next.Previous;

    /// <summary>Handles an acknowledgement; false if it contains nothing new.</summary>
    public bool TryUpdate(LogIndex acknowledged)
    {
        if (acknowledged <= Match)
        {
            return false;
        }

        Match = acknowledged;
        Next = LogIndex.Max(Next, acknowledged.Next);
        IsFlowPaused = false;
        return true;
    }

    /// <summary>
    /// Handles the rejection of the append that followed <paramref name="rejected"/>; false if it is stale. In state
    /// Replicate, rejections of matched entries are stale; in the other states, all except the answer to the one
    /// unanswered probe.
    /// </summary>
    public bool TryDecrease(LogIndex rejected, LogIndex matchHint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match)
            {
                return false;
            }

            Next = Match.Next;
            SentCommit = LogIndex.Min(SentCommit, Next.Previous);
            return true;
        }

        if (Next.Previous != rejected)
        {
            return false;
        }

        Next = LogIndex.Max(LogIndex.Min(rejected, matchHint.Next), Match.Next);
        SentCommit = LogIndex.Min(SentCommit, Next.Previous);
        IsFlowPaused = false;
        return true;
    }

    /// <summary>For log lines, in upstream's form.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append($"State{State} match={Match} next={Next}");
        text.Append(IsLearner ? " learner" : string.Empty);
        text.Append(IsPaused ? " paused" : string.Empty);
        if (PendingSnapshot > LogIndex.Zero)
        {
            text.Append($" pendingSnap={PendingSnapshot}");
        }

        text.Append(RecentActive ? string.Empty : " inactive");
        if (Inflights.Count > 0)
        {
            text.Append($" inflight={Inflights.Count}").Append(Inflights.IsFull ? "[full]" : string.Empty);
        }

        return text.ToString();
    }

    private void ResetState(ProgressState state)
    {
        IsFlowPaused = false;
        ResumedAt = 0;
        PendingSnapshot = LogIndex.Zero;
        State = state;
        Inflights.Reset();
    }
}

/// <summary>How a leader sends to one follower.</summary>
public enum ProgressState
{
    /// <summary>It is unknown where the logs agree, so the leader sends one append at a time.</summary>
    Probe = 0,

    /// <summary>The logs agree, so the leader sends appends without waiting for answers.</summary>
    Replicate = 1,

    /// <summary>The follower needs compacted entries, so the leader sends a snapshot, and appends wait.</summary>
    Snapshot = 2,
}
