using Netcd.Base.Records;

namespace Netcd.Raft.Messages;

/// <summary>
/// One message between members (raftpb.Message), or from a member to itself. <see cref="Type"/> determines which fields
/// are used. Immutable; entries, snapshot and context are shared, not copied, and never change, so a message may be
/// passed to another thread.
/// </summary>
public sealed record Message
{
    public required MessageType Type { get; init; }

    public MemberId To { get; init; }

    public MemberId From { get; init; }

    /// <summary>The sender's term; the term of the campaign for votes; zero for forwarded requests.</summary>
    public Term Term { get; init; }

    /// <summary>Term of the entry at <see cref="Index"/>, or at <see cref="RejectHint"/> in a rejection.</summary>
    public Term LogTerm { get; init; }

    /// <summary>The entry before <see cref="Entries"/>, the last matched entry, or a read index.</summary>
    public LogIndex Index { get; init; }

    public ReadOnlyMemory<Entry> Entries { get; init; }

    public LogIndex Commit { get; init; }

    /// <summary>Vote of a hard state; only in local storage messages.</summary>
    public MemberId Vote { get; init; }

    public Snapshot? Snapshot { get; init; }

    public bool Reject { get; init; }

    /// <summary>After rejecting an append, the index that a follower suggests to try next.</summary>
    public LogIndex RejectHint { get; init; }

    /// <summary>Opaque bytes that the answer returns; empty and absent are the same.</summary>
    public ReadOnlyMemory<byte> Context { get; init; }
}
