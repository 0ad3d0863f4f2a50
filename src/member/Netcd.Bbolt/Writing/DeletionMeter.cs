using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Writing;

/// <summary>
/// Estimates the pages that a commit writes if it deletes some keys, which must ascend. A leaf that becomes empty costs
/// nothing. Any other leaf is written again with its remaining values, and so is the neighbour that
/// <see cref="Rebalancer"/> merges it with. Use it on one thread, while the bucket's transaction is open.
/// </summary>
/// <remarks>The estimate only decides when to commit, within the limits of the store's page budget.</remarks>
public ref struct DeletionMeter
{
    private readonly PageSource _source;
    private BboltCursor _cursor;
    private bool _isOnKey;

    // The current leaf, its place in its branch, and the entries that stay in it. Branch 0 means that it is the root.
    private long _leaf = -1;
    private ulong _branch;
    private int _index;
    private int _entriesLeft;
    private long _bytesLeft;

    // The nearest leaf on the left in that branch that stays (-1: none), and whether the cost includes it.
    private int _left;
    private bool _isLeftCounted;

    /// <summary>Begins with no deletions.</summary>
    public DeletionMeter(BboltBucket bucket)
    {
        _cursor = bucket.Cursor();
        _source = _cursor.Source;
    }

    /// <summary>The cost of the deletions before the current leaf.</summary>
    public RewriteCost Cost { get; private set; }

    /// <summary>Moves to a key, which need not exist. True if that leaves a leaf, so the cost may have risen.</summary>
    public bool MoveTo(scoped ReadOnlySpan<byte> key)
    {
        _isOnKey = _cursor.FindNear(key);
        return _isOnKey && _cursor.Leaf.Location != _leaf && EndLeaf();
    }

    /// <summary>Counts the deletion of the key of the last <see cref="MoveTo"/>.</summary>
    public void Delete()
    {
        if (!_isOnKey)
        {
            return;
        }

        if (_leaf < 0)
        {
            BeginLeaf();
        }

        _entriesLeft--;
        _bytesLeft -= PageFormat.ElementBytes + _cursor.Key.Length + _cursor.ValueBytes;
    }

    /// <summary>Returns the cost of all deletions.</summary>
    public RewriteCost Finish()
    {
        EndLeaf();
        return Cost;
    }

    private void BeginLeaf()
    {
        var leaf = _cursor.Leaf;
        var parent = _cursor.Parent;
        if (parent.PageId != _branch || parent.Index != _index + 1)
        {
            (_left, _isLeftCounted) = (parent.Index - 1, false);
        }

        if (parent.PageId != _branch)
        {
            Add(_source.Meta.PageSizeBytes);
        }

        (_leaf, _branch, _index, _entriesLeft) = (leaf.Location, parent.PageId, parent.Index, leaf.Count);
        _bytesLeft = leaf.EntryLocation(leaf.Count - 1, out var keyBytes, out var valueBytes) - leaf.Location
            + keyBytes + valueBytes;
    }

    // False if no deletion was counted since the last call.
    private bool EndLeaf()
    {
        if (_leaf < 0)
        {
            return false;
        }

        _leaf = -1;
        if (_entriesLeft > 0)
        {
            Add(_bytesLeft);
            if (_branch != 0 && !_isLeftCounted && (_entriesLeft == 1 || _bytesLeft <= _source.Meta.PageSizeBytes / 2))
            {
                AddSibling(_left >= 0 ? _left : _index + 1);
            }

            (_left, _isLeftCounted) = (_index, true);
        }

        return true;
    }

    private void AddSibling(int index)
    {
        var branch = _source.Page(_branch);
        if (index < branch.Count)
        {
            Add((_source.Page(branch.Child(index)).Overflow + 1L) * _source.Meta.PageSizeBytes);
        }
    }

    private void Add(long bytes)
    {
        var page = _source.Meta.PageSizeBytes;
        Cost = Cost.Plus(bytes <= page ? new(page, 0) : new(0, (bytes + page - 1) / page * page));
    }
}
