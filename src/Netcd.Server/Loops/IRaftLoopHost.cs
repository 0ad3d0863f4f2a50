using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;

namespace Netcd.Server.Loops;

/// <summary>
/// What the raft loop tells its member, on the raft loop's thread. Nothing here may block. It is an interface so that
/// tests can run the loop without a member.
/// </summary>
internal interface IRaftLoopHost
{
    /// <summary>Committed entries are ready to be applied.</summary>
    void Apply(StorageApply batch);

    /// <summary>Applies them at once instead, if that is quick. Returns false if it did nothing.</summary>
    bool TryApplyHere(StorageApply batch) => false;

    /// <summary>A leader's snapshot is safe on disk. The entries after it follow later.</summary>
    void InstallSnapshot(Snapshot snapshot);

    /// <summary>
    /// A change has resulted in this configuration. It is overtaken if it belongs to a leader's snapshot that is not
    /// installed yet.
    /// </summary>
    void ConfChangeInForce(ConfState configuration, bool isOvertaken);

    /// <summary>The leader, or this member's role, has changed.</summary>
    void LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term);

    /// <summary>A tick has passed. Ticks are counted from 1.</summary>
    void Ticked(ulong ticks);

    /// <summary>Sends the answers that waiters have collected on this thread.</summary>
    void FlushAnswers();

    /// <summary>
    /// Whether a leader may append a change that was forwarded without a basis. False if members could disagree on it.
    /// </summary>
    bool MayAppendUnchecked(ConfChange change);

    /// <summary>The peer URLs of a member as of the applied changes; empty for one that is not known.</summary>
    IReadOnlyList<string> PeerUrlsOf(MemberId id);
}
