using Netcd.Base;

namespace Netcd.Server.Jobs.Leasing;

/// <summary>
/// Proves that no other member was elected until an election timeout ago. A successor extends each lease by at least
/// that time, so it keeps the promise of every renewal that has such a proof. Thread safe.
/// </summary>
/// <remarks>
/// Without it, a leader that was replaced without noticing could renew a lease that its successor lets expire early.
/// etcd asks only whether Raft has just ticked. That is also true after a pause, and while late answers arrive.
/// </remarks>
internal sealed class LeadershipProof(ILeaseHost host, TimeProvider time, TimeSpan electionTimeout)
{
    private const long Never = long.MinValue;

    // When the last read index that a quorum has confirmed was asked for. A race can only make it older.
    private long _askedAt = Never;

    private bool IsFresh =>
        Volatile.Read(ref _askedAt) is not Never and var asked && time.GetElapsedTime(asked) < electionTimeout;

    /// <summary>Whether a renewal that was made in a term needs no new confirmation.</summary>
    internal bool Holds(Term term) => (host.IsSoleLeader || IsFresh) && host.Term == term;

    /// <summary>
    /// Asks a quorum, unless one has confirmed this leader lately. Refusals: <see cref="Refusal.NotPrimaryLessor"/>,
    /// <see cref="Refusal.NoLeader"/> and <see cref="Refusal.Stopped"/>.
    /// </summary>
    /// <param name="term">The term of the answer. A later one does not count: another leader may lie between.</param>
    /// <param name="isLeaseOver">
    /// Whether the answer is that a lease is missing or has run out. That needs a new confirmation, because a successor
    /// may just have granted or renewed it.
    /// </param>
    internal async ValueTask<Refusal> ProveAsync(Term term, bool isLeaseOver)
    {
        var refusal = host.IsSoleLeader || (IsFresh && !isLeaseOver) ? Refusal.None : await AskAsync(needsDisk: false);
        return refusal == Refusal.None && host.Term != term ? Refusal.NotPrimaryLessor : refusal;
    }

    /// <summary>Waits for an entry, for as long as this member can prove that it leads and applies entries.</summary>
    internal async Task<Refusal> WaitAsync(Task work)
    {
        while (true)
        {
            await work.WaitAsync(electionTimeout, time).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            var refusal = work.IsCompleted ? Refusal.None : await AskAsync(needsDisk: true);
            if (work.IsCompleted || refusal != Refusal.None)
            {
                return refusal;
            }
        }
    }

    private async Task<Refusal> AskAsync(bool needsDisk)
    {
        var asked = time.GetTimestamp();
        var refusal = await (needsDisk ? host.ReadIndexAsync() : host.ConfirmLeaderAsync());
        if (refusal != Refusal.None || host.Leader != host.Id)
        {
            return refusal == Refusal.Stopped ? refusal
                : host.Leader.IsNone ? Refusal.NoLeader
                : Refusal.NotPrimaryLessor;
        }

        Volatile.Write(ref _askedAt, asked);
        return Refusal.None;
    }
}
