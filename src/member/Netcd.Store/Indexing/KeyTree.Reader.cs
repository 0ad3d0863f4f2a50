namespace Netcd.Store.Indexing;

/// <content>Reads while the writer may be at work.</content>
internal sealed partial class KeyTree
{
    /// <summary>Attempts of a reader before it waits for the writer.</summary>
    private const int OptimisticTriesMax = 16;

    /// <summary>Returns the newest state of a key, whether or not it is live.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, out KeyState state)
    {
        var spinner = default(SpinWait);
        for (var i = 0; i < OptimisticTriesMax; i++)
        {
            if (TryFindOnce(key, out var found, out state))
            {
                return found;
            }

            spinner.SpinOnce(-1);
        }

        lock (Gate)
        {
            return Seek(key, out state);
        }
    }

    /// <summary>
    /// Returns the number of live keys in a range at the newest revision, and the corresponding position in
    /// <see cref="Changes"/>.
    /// </summary>
    public long Count(in RequestedRange range, out long position)
    {
        var spinner = default(SpinWait);
        for (var i = 0; i < OptimisticTriesMax; i++)
        {
            if (TryCountOnce(range, out var count, out position))
            {
                return count;
            }

            spinner.SpinOnce(-1);
        }

        lock (Gate)
        {
            Base.Invariant.Check(TryCountOnce(range, out var count, out position));
            return count;
        }
    }

    /// <summary>The long keys that pages refer to. Handles in a copied page are valid while the gate is held.</summary>
    public LongKeys LongKeys => _longKeys;

    /// <summary>Copies the leaf to which a key belongs.</summary>
    public void CopyLeaf(ReadOnlySpan<byte> key, LeafCopy copy)
    {
        var spinner = default(SpinWait);
        for (var i = 0; i < OptimisticTriesMax; i++)
        {
            if (TryCopyLeafOnce(key, copy))
            {
                return;
            }

            spinner.SpinOnce(-1);
        }

        lock (Gate)
        {
            Base.Invariant.Check(TryCopyLeafOnce(key, copy));
        }
    }

    /// <summary>
    /// Copies the right neighbour of a copied leaf. False if the tree has changed its structure since then.
    /// </summary>
    public bool TryCopyNext(LeafCopy copy, LeafCopy next) =>
        TryCopyPage(copy.Page.Next, next, copy.StructureVersion);

    private bool TryFindOnce(ReadOnlySpan<byte> key, out bool found, out KeyState state)
    {
        found = false;
        state = default;
        var structure = Volatile.Read(ref _structureVersion);
        if ((structure & 1) != 0 || !TryDescend(key, out var leafId))
        {
            return false;
        }

        var version = Volatile.Read(ref _pages.Version(leafId));
        if ((version & 1) != 0 || !_pages.TryGet(leafId, out var leaf))
        {
            return false;
        }

        var index = leaf.Find(key, _longKeys, out found);
        if (found)
        {
            state = leaf.ReadState(index);
        }

        Volatile.ReadBarrier();
        return Volatile.Read(ref _pages.Version(leafId)) == version
            && Volatile.Read(ref _structureVersion) == structure;
    }

    private bool TryCountOnce(in RequestedRange range, out long count, out long position)
    {
        count = 0;
        position = 0;
        var version = Volatile.Read(ref _countVersion);
        if ((version & 1) != 0 || !TryRank(range.Key, out var below))
        {
            return false;
        }

        var upTo = Volatile.Read(ref _liveCount);
        if (!range.IsOpen && !TryRank(range.End, out upTo))
        {
            return false;
        }

        count = upTo - below;
        position = Changes.Position;
        Volatile.ReadBarrier();
        return Volatile.Read(ref _countVersion) == version;
    }

    /// <summary>Number of live keys that are less than a key.</summary>
    private bool TryRank(ReadOnlySpan<byte> key, out long rank)
    {
        rank = 0;
        if (!_pages.TryGet(Volatile.Read(ref _root), out var page))
        {
            return false;
        }

        for (var level = page.Level; level > 0; level--)
        {
            var index = page.ChildIndex(key, _longKeys);
            rank += page.LiveBefore(index);
            if (!_pages.TryGet(page.Child(index), out page) || page.Level != level - 1)
            {
                return false;
            }
        }

        rank += page.LiveBefore(page.Find(key, _longKeys, out _));
        return true;
    }

    private bool TryCopyLeafOnce(ReadOnlySpan<byte> key, LeafCopy copy)
    {
        var structure = Volatile.Read(ref _structureVersion);
        return (structure & 1) == 0
            && TryDescend(key, out var leafId)
            && TryCopyPage(leafId, copy, structure);
    }

    private bool TryCopyPage(int page, LeafCopy copy, int structure)
    {
        if (!_pages.TryGet(page, out var source))
        {
            return false;
        }

        var version = Volatile.Read(ref _pages.Version(page));
        source.Bytes.CopyTo(copy.Bytes);
        copy.StructureVersion = structure;
        Volatile.ReadBarrier();
        return (version & 1) == 0
            && Volatile.Read(ref _pages.Version(page)) == version
            && Volatile.Read(ref _structureVersion) == structure;
    }

    /// <summary>Descends to a key's leaf. False if the pages were changing on the way.</summary>
    private bool TryDescend(ReadOnlySpan<byte> key, out int leafId)
    {
        leafId = Volatile.Read(ref _root);
        if (!_pages.TryGet(leafId, out var page))
        {
            return false;
        }

        for (var level = page.Level; level > 0; level--)
        {
            leafId = page.Child(page.ChildIndex(key, _longKeys));
            if (!_pages.TryGet(leafId, out page) || page.Level != level - 1)
            {
                return false;
            }
        }

        return true;
    }
}
