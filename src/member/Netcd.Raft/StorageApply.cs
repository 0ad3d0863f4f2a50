using Netcd.Base.Records;

namespace Netcd.Raft;

/// <summary>
/// Work for the applier: committed entries, in the order of ids, each exactly once during the life of a
/// <see cref="RaftNode"/>. Pass every conf change among them to
/// <see cref="RaftNode.ApplyConfChange(ConfChanges.ConfChangeV2)"/>, then call <see cref="RaftNode.ApplyCompleted"/>.
/// Entries that a snapshot has overtaken in the meantime may be skipped, but the work must still be reported as
/// completed. Immutable; may be passed to another thread.
/// </summary>
public sealed class StorageApply
{
    internal StorageApply(ulong id, ReadOnlyMemory<Entry> entries, ulong encodedBytes)
    {
        Id = id;
        Entries = entries;
        EncodedBytes = encodedBytes;
    }

    /// <summary>Increases by one, starting at 1, during the life of a <see cref="RaftNode"/>.</summary>
    public ulong Id { get; }

    /// <summary>At least one entry.</summary>
    public ReadOnlyMemory<Entry> Entries { get; }

    internal ulong EncodedBytes { get; }

    internal LogIndex LastIndex => Entries.Span[^1].Index;
}
