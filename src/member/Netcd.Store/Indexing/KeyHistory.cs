using Netcd.Store.Checksums;

namespace Netcd.Store.Indexing;

/// <summary>The parts of a <see cref="KeyIndex"/> that are replaced together when it is cleared.</summary>
internal sealed class KeyHistory
{
    public KeyTree Tree { get; } = new(new CountChanges());

    public OldRevisions Old { get; } = new();

    public TombstoneQueue Tombstones { get; } = new();

    public HistoryChecksums Checksums { get; } = new();

    /// <summary>
    /// From a key's newest state, finds its entry at a main revision; false if the key was not live then.
    /// </summary>
    public bool TryResolve(in KeyState newest, long atRevision, out IndexEntry entry)
    {
        if (newest.Main <= atRevision)
        {
            entry = newest.IsTombstone ? default : newest.Entry;
            return !newest.IsTombstone;
        }

        if (Old.TryFind(newest.Older, atRevision, out var older) && !older.IsTombstone)
        {
            entry = older.State.Entry;
            return true;
        }

        entry = default;
        return false;
    }
}
