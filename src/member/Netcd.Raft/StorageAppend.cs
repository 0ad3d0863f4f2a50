using Netcd.Base.Records;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft;

/// <summary>
/// Work for the log writer: make this durable, in the order of ids, then send <see cref="PeerMessages"/>, then call
/// <see cref="RaftNode.AppendCompleted"/>. Immutable; may be passed to another thread.
/// </summary>
public sealed class StorageAppend
{
    internal StorageAppend(ulong id) => Id = id;

    /// <summary>Increases by one, starting at 1, during the life of a <see cref="RaftNode"/>.</summary>
    public ulong Id { get; }

    /// <summary>The new hard state; null if it has not changed.</summary>
    public HardState? HardState { get; internal init; }

    /// <summary>
    /// A snapshot that replaces the whole log, to be written before the entries; null if there is none.
    /// </summary>
    public Snapshot? Snapshot { get; internal init; }

    /// <summary>
    /// Consecutive entries, which replace existing ones in the storage from the first one's index on.
    /// </summary>
    public ReadOnlyMemory<Entry> Entries { get; internal init; }

    /// <summary>
    /// Whether the write must be durable before this append counts as completed. False if only the commit index has
    /// changed: such a record may be written lazily, but still in order.
    /// </summary>
    public bool MustSync { get; internal init; }

    /// <summary>
    /// Votes and acknowledgements that depend on this append and all earlier ones. Send them once it is durable.
    /// </summary>
    public IReadOnlyList<Message> PeerMessages { get; internal init; } = [];

    /// <summary>
    /// Everything to be done once this is durable, in order, including this member's messages to itself.
    /// </summary>
    internal IReadOnlyList<Message> Responses { get; init; } = [];

    /// <summary>The term in which this was handed out.</summary>
    internal Term Term { get; init; }

    /// <summary>The log's last entry when this was handed out; default if nothing was unstable.</summary>
    internal EntryId StableTo { get; init; }
}
