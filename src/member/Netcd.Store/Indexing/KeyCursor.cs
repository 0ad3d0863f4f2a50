using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// Walks the live keys of a range at one revision, in ascending order. It holds no lock between calls, copes with
/// changes of the index, and does not allocate for each key. Used by one thread at a time.
/// </summary>
/// <remarks>
/// It works on a private copy of one leaf at a time. At the end of a leaf it continues with the neighbour or, if the
/// tree has changed its structure in the meantime, searches for the position after the last key it has seen. At the
/// end, the caller must check whether the revision was compacted during the walk.
/// </remarks>
public sealed class KeyCursor : IDisposable
{
    // Copying a leaf takes as long as looking at this many keys.
    private const int LeafSteps = 16;

    private readonly KeyIndex _owner;
    private LeafCopy _leaf = new();
    private LeafCopy _spare = new();
    private KeyHistory? _history;

    private byte[] _resume = new byte[256];
    private byte[] _end = new byte[256];
    private byte[] _key = new byte[256];
    private int _resumeLength;
    private bool _resumeIsExclusive;
    private int _endLength;
    private bool _isOpen;
    private long _atRevision;
    private long _stepsLeft;
    private IndexEntry _entry;

    // Long keys of the leaf by slot, copied together with the leaf; only if it has any.
    private byte[]?[] _longKeys = [];

    // The walk covers slots [_firstSlot, _endSlot) of the leaf, and continues at _slot. Invariant: if _isLast, no later
    // leaf has keys of the range, or the cursor has given up.
    private int _firstSlot;
    private int _slot;
    private int _endSlot;
    private bool _isLast;

    // In test builds: the leaves since the last needless search, and the number of those searches.
    private int _leaves;
    private int _searches;

    internal KeyCursor(KeyIndex owner) => _owner = owner;

    /// <summary>The key; valid until the next call.</summary>
    public ReadOnlySpan<byte> Key
    {
        get
        {
            // ReadKey may replace the buffer, so call it before using the buffer.
            var length = ReadKey(_leaf.Page, _slot - 1, ref _key);
            return _key.AsSpan(0, length);
        }
    }

    /// <summary>The index's entry for the key at the cursor's revision; valid until the next call.</summary>
    public ref readonly IndexEntry Current => ref _entry;

    /// <summary>
    /// Whether the walk has ended before the end of the range, because it has used up its steps. Each key in the index
    /// is a step, whether or not it is live at the cursor's revision.
    /// </summary>
    public bool HasGivenUp => _stepsLeft < 0;

    /// <summary>Moves to the first or next key; false at the end of the range.</summary>
    public bool MoveNext()
    {
        Invariant.Check(_history is not null);
        while (true)
        {
            var page = _leaf.Page;
            while (_slot < _endSlot)
            {
                var slot = _slot++;
                if (_history.TryResolve(page.ReadState(slot), _atRevision, out _entry))
                {
                    return true;
                }
            }

            if (_isLast)
            {
                return false;
            }

            LoadNext(_history);
        }
    }

    /// <summary>Returns the cursor to the pool; it must not be used again.</summary>
    public void Dispose()
    {
        if (_history is not null)
        {
            _history = null;
            Array.Clear(_longKeys);
            _owner.Return(this);
        }
    }

    internal void Open(KeyHistory history, in RequestedRange range, long atRevision, long stepsMax)
    {
        _history = history;
        _atRevision = atRevision;
        _stepsLeft = stepsMax;
        _slot = _endSlot = _leaves = _searches = 0;
        _isLast = true;
        if (range.IsEmpty)
        {
            return;
        }

        if (range.IsSingle)
        {
            // A single key is the range up to that key followed by a zero byte.
            Reserve(ref _end, range.Key.Length + 1);
            range.Key.CopyTo(_end);
            _end[range.Key.Length] = 0;
            _endLength = range.Key.Length + 1;
        }
        else
        {
            Reserve(ref _end, range.End.Length);
            range.End.CopyTo(_end);
            _endLength = range.End.Length;
        }

        _isOpen = range.IsOpen;
        Reserve(ref _resume, range.Key.Length);
        range.Key.CopyTo(_resume);
        _resumeLength = range.Key.Length;
        _resumeIsExclusive = false;
        Seek(history.Tree);
    }

    /// <summary>Like <see cref="MoveNext"/>, but also stops at keys whose state was a tombstone.</summary>
    internal bool MoveToNextState(out KeyState state)
    {
        Invariant.Check(_history is not null);
        while (true)
        {
            while (_slot < _endSlot)
            {
                state = _leaf.Page.ReadState(_slot++);
                if (state.Main <= _atRevision)
                {
                    return true;
                }

                if (_history.Old.TryFind(state.Older, _atRevision, out var older))
                {
                    state = older.State;
                    return true;
                }
            }

            if (_isLast)
            {
                state = default;
                return false;
            }

            LoadNext(_history);
        }
    }

    /// <summary>Returns the number of keys from here to the end, and moves there.</summary>
    internal long CountRest()
    {
        Invariant.Check(_history is not null);
        long count = 0;
        while (true)
        {
            var page = _leaf.Page;
            for (; _slot < _endSlot; _slot++)
            {
                count += _history.TryResolve(page.ReadState(_slot), _atRevision, out _) ? 1 : 0;
            }

            if (_isLast)
            {
                return count;
            }

            LoadNext(_history);
        }
    }

    private static void Reserve(ref byte[] buffer, int length)
    {
        if (buffer.Length < length)
        {
            buffer = new byte[Math.Max(length, buffer.Length * 2)];
        }
    }

    private void LoadNext(KeyHistory history)
    {
        // Note the position at every leaf: the next one may be empty, and the search may be needed after that one.
        var mustSearch = _owner.BetweenLeaves?.Invoke() == true || (TestBuild.IsOn && IsSearchDue());
        if (_endSlot > _firstSlot)
        {
            _resumeLength = ReadKey(_leaf.Page, _endSlot - 1, ref _resume);
            _resumeIsExclusive = true;
        }

        var tree = history.Tree;
        if (!mustSearch && tree.TryCopyNext(_leaf, _spare))
        {
            var hasLong = _spare.Page.HasLong;
            if (!hasLong || TryCopyNextWithLongKeys(tree))
            {
                (_leaf, _spare) = (_spare, _leaf);
                _slot = 0;
                SetBounds();
                return;
            }
        }

        Seek(tree);
    }

    // On one thread the tree never changes during a walk, so a test build acts as if it did. The distance grows,
    // because each search goes back to the last key.
    private bool IsSearchDue()
    {
        var isDue = ++_leaves >= Knob.Of(16, least: 1, name: "LeavesBetweenSearches") + _searches;
        (_leaves, _searches) = isDue ? (0, _searches + 1) : (_leaves, _searches);
        return isDue;
    }

    private bool TryCopyNextWithLongKeys(KeyTree tree)
    {
        lock (tree.Gate)
        {
            if (!tree.TryCopyNext(_leaf, _spare))
            {
                return false;
            }

            TakeLongKeys(tree, _spare.Page);
            return true;
        }
    }

    private void Seek(KeyTree tree)
    {
        var key = _resume.AsSpan(0, _resumeLength);
        tree.CopyLeaf(key, _leaf);
        if (_leaf.Page.HasLong)
        {
            lock (tree.Gate)
            {
                tree.CopyLeaf(key, _leaf);
                TakeLongKeys(tree, _leaf.Page);
            }
        }

        _slot = LowerBound(key, out var exact);
        _slot += exact && _resumeIsExclusive ? 1 : 0;
        SetBounds();
    }

    private void SetBounds()
    {
        var page = _leaf.Page;
        _endSlot = _isOpen ? page.Count : LowerBound(_end.AsSpan(0, _endLength), out _);
        _isLast = page.Next < 0 || _endSlot < page.Count;
        _firstSlot = _slot;
        _stepsLeft -= LeafSteps + Math.Max(0, _endSlot - _slot);
        if (HasGivenUp)
        {
            _endSlot = _slot;
            _isLast = true;
        }
    }

    /// <summary>Like <see cref="KeyPage.LowerBound"/>, with the long keys that were copied with the leaf.</summary>
    private int LowerBound(ReadOnlySpan<byte> key, out bool exact)
    {
        var page = _leaf.Page;
        if (!page.HasLong)
        {
            return page.LowerBound(key, LongKeys.None, out exact);
        }

        for (var i = 0; i < page.Count; i++)
        {
            var length = page.IsLong(i) ? 0 : ReadKey(page, i, ref _key);
            var order = (page.IsLong(i) ? _longKeys[i] : _key.AsSpan(0, length)).SequenceCompareTo(key);
            if (order >= 0)
            {
                exact = order == 0;
                return i;
            }
        }

        exact = false;
        return page.Count;
    }

    private void TakeLongKeys(KeyTree tree, KeyPage page)
    {
        if (_longKeys.Length < page.Count)
        {
            _longKeys = new byte[]?[Math.Max(page.Count, 64)];
        }

        for (var i = 0; i < page.Count; i++)
        {
            _longKeys[i] = page.IsLong(i) ? tree.LongKeys.GetArray(page.Handle(i)) : null;
        }
    }

    private int ReadKey(KeyPage page, int slot, ref byte[] buffer)
    {
        if (page.IsLong(slot))
        {
            var whole = _longKeys[slot];
            Invariant.Check(whole is not null);
            Reserve(ref buffer, whole.Length);
            whole.CopyTo(buffer, 0);
            return whole.Length;
        }

        var prefix = page.Prefix;
        var suffix = page.InlineSuffix(slot);
        Reserve(ref buffer, prefix.Length + suffix.Length);
        prefix.CopyTo(buffer);
        suffix.CopyTo(buffer.AsSpan(prefix.Length));
        return prefix.Length + suffix.Length;
    }
}
