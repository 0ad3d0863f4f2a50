using System.Runtime.CompilerServices;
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
    /// <remarks>Inlined, because a list calls it for each key, and copying its structs takes longer than it.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryResolve(in KeyState newest, long atRevision, out IndexEntry entry)
    {
        if (newest.Main > atRevision)
        {
            return TryResolveOlder(newest.Older, atRevision, out entry);
        }

        if (newest.IsTombstone)
        {
            entry = default;
            return false;
        }

        entry = newest.Entry;
        return true;
    }

    private bool TryResolveOlder(long position, long atRevision, out IndexEntry entry)
    {
        if (Old.TryFind(position, atRevision, out var older) && !older.IsTombstone)
        {
            entry = older.State.Entry;
            return true;
        }

        entry = default;
        return false;
    }
}
