using Netcd.Base;

namespace Netcd.Store.Indexing;

/// <summary>
/// B+ tree from user keys to <see cref="KeyState"/>, with counts of live keys in its inner pages. There is one writer
/// at a time (the holder of <see cref="Gate"/>), and readers work at the same time.
/// </summary>
/// <remarks>
/// Readers take no lock. They read pages that may be changing, and check three kinds of counters before and after,
/// which are odd while the writer is at work: the structure version (which keys are in which page), a version for each
/// page (the contents of a leaf) and the count version (numbers of live keys). A put of a known key changes only its
/// leaf's version, so it rarely disturbs readers. Readers never delay the writer, with one exception: after being
/// disturbed <see cref="OptimisticTriesMax"/> times, a reader reads under the gate.
/// <code>
/// example, prefix in brackets:       inner [/r/]  ""→A(2 live)   "n/"→B(3 live)
///                     leaf A [/r/]  a, b, c†          leaf B [/r/n/]  1, 2, 3
/// </code>
/// A leaf's prefix is what the separators around it have in common, so every key that can ever belong to it begins with
/// it.
/// The writer remembers its last leaf. That leaf's bounds are compared with each key, and forgotten at every split or
/// merge.
/// </remarks>
internal sealed partial class KeyTree
{
    private const int HeightMax = 32;

    private readonly PageArena _pages = new();
    private readonly LongKeys _longKeys = new();

    // The writer's path from the leaf (level 0) to the root: page and slot at each level.
    private readonly int[] _path = new int[HeightMax];
    private readonly int[] _slots = new int[HeightMax];

    // If set, the path is valid, and _low and _high hold the separators around its leaf, as far as it has any.
    private (bool HasLow, bool HasHigh)? _fences;

    private int _root;
    private int _height = 1;
    private long _liveCount;

    // Odd while the writer is changing it; written by the writer only.
    private int _structureVersion;
    private int _countVersion;

    public KeyTree(CountChanges changes)
    {
        Changes = changes;
        _root = _pages.Allocate();
        _pages[_root].Initialize(0, [], -1);
    }

    /// <summary>
    /// While set, changes of counts are not recorded, because nobody reads at revisions below the restored one.
    /// </summary>
    public bool IsRestoring { get; set; }

    /// <summary>Held while the tree is changed.</summary>
    public Lock Gate { get; } = new();

    public CountChanges Changes { get; }

    public long LiveCount => Volatile.Read(ref _liveCount);

    /// <summary>Bytes allocated for slabs and long keys.</summary>
    public long AllocatedBytes => _pages.AllocatedBytes + _longKeys.Bytes;

    public long UsedBytes => _pages.UsedBytes + _longKeys.Bytes;

    /// <summary>
    /// Writer: moves to a key's position. True, with its state, if the key exists, whether or not it is live.
    /// </summary>
    public bool Seek(ReadOnlySpan<byte> key, out KeyState state)
    {
        var isNear = IsWithinFences(key);
        if (!isNear)
        {
            Descend(key);
        }

        var leaf = _pages[_path[0]];
        if (isNear && leaf.Count is > 0 and var count
            && key[leaf.PrefixLength..].SequenceCompareTo(leaf.Suffix(count - 1, _longKeys)) > 0)
        {
            _slots[0] = count;
            state = default;
            return false;
        }

        _slots[0] = leaf.Find(key, _longKeys, out var exact);
        state = exact ? leaf.ReadState(_slots[0]) : default;
        return exact;
    }

    /// <summary>Writer: changes the key found by the last <see cref="Seek"/>.</summary>
    public void Update(ReadOnlySpan<byte> key, in KeyState before, in KeyState after)
    {
        var delta = (before.IsTombstone ? 1 : 0) - (after.IsTombstone ? 1 : 0);
        if (delta != 0)
        {
            Begin(ref _countVersion);
        }

        ref var version = ref _pages.Version(_path[0]);
        Begin(ref version);
        _pages[_path[0]].WriteState(_slots[0], after);
        End(ref version);
        if (delta != 0)
        {
            AddLive(key, after.Main, delta);
            End(ref _countVersion);
        }
    }

    /// <summary>Writer: inserts the key that the last <see cref="Seek"/> did not find.</summary>
    public void Insert(ReadOnlySpan<byte> key, in KeyState state)
    {
        var page = _pages[_path[0]];
        var atEnd = _slots[0] == page.Count;
        page.AppendRun = atEnd ? page.AppendRun + 1 : 0;
        if (!page.HasRoom(key.Length))
        {
            BeginStructure();
            MakeLeafRoom(key);
            EndStructure();
            page = _pages[_path[0]];
        }

        Begin(ref _countVersion);
        ref var version = ref _pages.Version(_path[0]);
        Begin(ref version);
        page.Insert(_slots[0], key, _longKeys);
        page.WriteState(_slots[0], state);
        End(ref version);
        if (!state.IsTombstone)
        {
            AddLive(key, state.Main, 1);
        }

        End(ref _countVersion);
    }

    /// <summary>
    /// Writer: inserts a key without a search if it belongs at the end of the leaf that was used last, and fits there.
    /// Otherwise returns false and changes nothing. Only while there are no readers, because no version changes.
    /// </summary>
    public bool TryAppend(ReadOnlySpan<byte> key, in KeyState state)
    {
        // A key above the leaf's last one is above its low fence, too.
        if (_fences is not var (_, hasHigh)
            || (hasHigh && key.SequenceCompareTo(_high.WrittenSpan) >= 0)
            || !_pages[_path[0]].TryAppend(key, state))
        {
            return false;
        }

        if (!state.IsTombstone)
        {
            AddLive(key, state.Main, 1);
        }

        return true;
    }

    /// <summary>Writer: removes the dead key found by the last <see cref="Seek"/>.</summary>
    public void Remove()
    {
        var page = _pages[_path[0]];
        var slot = _slots[0];
        Invariant.Check(page.IsTombstone(slot));
        BeginStructure();
        if (page.IsLong(slot))
        {
            _longKeys.Remove(page.Handle(slot));
        }

        page.Remove(slot);
        Shrink(0);
        EndStructure();
    }

    private static void Begin(ref int version)
    {
        Volatile.Write(ref version, version + 1);
        Volatile.WriteBarrier();
    }

    private static void End(ref int version) => Volatile.Write(ref version, version + 1);

    private bool IsWithinFences(ReadOnlySpan<byte> key) =>
        _fences is var (hasLow, hasHigh)
        && (!hasLow || key.SequenceCompareTo(_low.WrittenSpan) >= 0)
        && (!hasHigh || key.SequenceCompareTo(_high.WrittenSpan) < 0);

    private void Descend(ReadOnlySpan<byte> key)
    {
        var page = _root;
        for (var level = _height - 1; level > 0; level--)
        {
            var inner = _pages[page];
            _path[level] = page;
            _slots[level] = inner.ChildIndex(key, _longKeys);
            page = inner.Child(_slots[level]);
        }

        // After two keys in the same leaf, the next one is probably there too.
        _fences = page == _path[0] ? (TryLowFence(0, out _), TryHighFence(0, out _)) : null;
        _path[0] = page;
    }

    private void BeginStructure()
    {
        Invariant.Check(IsRestoring || Gate.IsHeldByCurrentThread, $"the tree is changed without the writer's lock");
        _fences = null;
        Begin(ref _structureVersion);
        Begin(ref _countVersion);
    }

    private void EndStructure()
    {
        End(ref _countVersion);
        End(ref _structureVersion);
    }

    private void AddLive(ReadOnlySpan<byte> key, long main, int delta)
    {
        for (var level = 1; level < _height; level++)
        {
            _pages[_path[level]].AddLive(_slots[level], delta);
        }

        Volatile.Write(ref _liveCount, _liveCount + delta);
        if (IsRestoring)
        {
            Changes.Forget(main);
        }
        else
        {
            Changes.Add(main, key, delta);
        }
    }
}
