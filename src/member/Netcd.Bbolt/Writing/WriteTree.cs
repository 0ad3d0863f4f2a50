using Netcd.Base;
using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Reading;

namespace Netcd.Bbolt.Writing;

/// <summary>
/// One bucket's tree in a write transaction: committed pages, overlaid by the nodes that have changed. Unless a
/// whole leaf is deleted, the branches keep their shape until the commit rebalances and spills. The key range of the
/// leaf that was written last therefore stays known, and the next write nearby finds it without a search from the root.
/// </summary>
/// <remarks>
/// A leaf that loses all its keys is freed without being copied, after its keys were compared with the deletions one by
/// one.
/// </remarks>
internal sealed class WriteTree
{
    // Rewriting a leaf with fewer overflow pages leaves a gap that is small beside a transaction of megabytes.
    private const int LargeLeafOverflowMin = 16;

    // Stands for the page of a new leaf until it is spilled. This is a meta page, so no branch points to it.
    private const int NewLeafPage = 1;

    private readonly WriteSpace _space;
    private readonly List<Node> _unbalanced = [];
    private BucketHeader _header;

    // The leaf written last has keys from _hotLow (null: from the first) to below _hotHigh (null: to the last).
    private Node? _hot;
    private Slot? _hotLow;
    private Slot? _hotHigh;

    public WriteTree(WriteSpace space, in BucketHeader header)
    {
        _space = space;
        _header = header;
    }

    /// <summary>Changed nodes by the page that they replace; 0 for an inline root.</summary>
    public Dictionary<ulong, Node> Nodes { get; } = [];

    public bool IsChanged => Root is not null;

    public Node? Root { get; private set; }

    public ref readonly BucketHeader Header => ref _header;

    public double FillPercent { get; set; } = PageFormat.DefaultFillPercent;

    /// <summary>Looks a key up; the slot is a copy.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, out Slot found)
    {
        if (IsHot(key))
        {
            var index = _space.LowerBound(_hot!, key, out var exact);
            found = exact ? _hot![index] : default;
            return exact;
        }

        return Seek(key, inclusive: true, out found) && _space.Key(found).SequenceEqual(key);
    }

    /// <summary>
    /// First entry with a key not less than (or, if not inclusive, greater than) <paramref name="key"/>.
    /// </summary>
    public bool Seek(ReadOnlySpan<byte> key, bool inclusive, out Slot found) =>
        SeekBelow(_header.Root, key, inclusive, depth: 0, out found);

    /// <summary>Inserts or replaces a value.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint flags)
    {
        var leaf = LeafFor(key);
        var count = leaf.Count;
        if (count == 0 || KeyOrder.Compare(_space.Key(leaf[count - 1]), key) < 0)
        {
            leaf.Add(_space.NewEntry(key, value, flags));
            return;
        }

        var index = _space.LowerBound(leaf, key, out var exact);
        if (!exact)
        {
            leaf.Insert(index, _space.NewEntry(key, value, flags));
            return;
        }

        CheckKind(leaf[index], flags);
        leaf[index] = _space.NewEntry(key, value, flags);
    }

    /// <summary>
    /// Puts a key into a new last leaf if this is the first change of the tree, the key is above all others, and the
    /// last leaf is large and not the root. Otherwise returns false.
    /// </summary>
    public bool TryPutAfterLargeLeaf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (IsChanged || MaterializeRoot() is not { IsLeaf: false } branch)
        {
            return false;
        }

        var last = _space.Source.Page(branch[branch.Count - 1].ChildOrFlags);
        for (var depth = 1; !last.IsLeaf; depth++)
        {
            TreeSearch.CheckDepth(_space.Source, depth, last.Id);
            branch = Child(branch, branch.Count - 1);
            last = _space.Source.Page(branch[branch.Count - 1].ChildOrFlags);
        }

        if (last.Overflow < LargeLeafOverflowMin || KeyOrder.Compare(key, last.Key(last.Count - 1)) <= 0)
        {
            return false;
        }

        var entry = _space.NewEntry(key, value, flags: 0);
        var leaf = _space.NewNode(isLeaf: true, capacity: 1);
        leaf.Parent = branch;
        leaf.Page = new Free.PageSpan(NewLeafPage, 0);
        leaf.Add(entry);
        Nodes.Add(NewLeafPage, leaf);
        branch.Add(new Slot(entry.Location, NewLeafPage, entry.KeyBytes, ValueBytes: 0));
        return true;
    }

    /// <summary>Removes a key; false if it does not exist.</summary>
    public bool Delete(ReadOnlySpan<byte> key, uint flags, out Slot deleted)
    {
        deleted = default;
        if (!IsHot(key) && !TryFind(key, out _))
        {
            return false;
        }

        var leaf = LeafFor(key);
        var index = _space.LowerBound(leaf, key, out var exact);
        if (!exact)
        {
            return false;
        }

        deleted = leaf[index];
        CheckKind(deleted, flags);
        RemoveAt(leaf, index);
        return true;
    }

    /// <summary>
    /// Removes an unchanged leaf if its keys are exactly those of the list from <paramref name="start"/> on. Returns
    /// their number; 0 if nothing was removed.
    /// </summary>
    public int TryDeleteLeaf(IKeyList keys, int start)
    {
        var key = keys.KeyAt(start);
        if (IsHot(key) || Root is not { IsLeaf: false } branch)
        {
            return 0;
        }

        var index = _space.ChildIndex(branch, key);
        for (var depth = 1; Nodes.TryGetValue(branch[index].ChildOrFlags, out var child); depth++)
        {
            TreeSearch.CheckDepth(_space.Source, depth, (ulong)child.Page.Start);
            if (child.IsLeaf)
            {
                return 0;
            }

            branch = child;
            index = _space.ChildIndex(branch, key);
        }

        // Two children stay, so that rebalancing finds a neighbour for each.
        var page = _space.Source.Page(branch[index].ChildOrFlags);
        if (branch.Count <= PageFormat.MinKeysPerPage || !HasExactly(page, keys, start))
        {
            return 0;
        }

        for (var i = 0; i < page.Count; i++)
        {
            keys.Deleted(start + i, page.Value(i));
        }

        // A neighbour takes over the range of keys, and it may be the leaf that was written last.
        _hot = null;
        RemoveAt(branch, index);
        _space.Free(new Free.PageSpan((int)page.Id, page.Overflow + 1));
        return page.Count;
    }

    /// <summary>Returns the node of a branch's child, reading it from its page if necessary.</summary>
    public Node Child(Node branch, int index)
    {
        var page = branch[index].ChildOrFlags;
        if (!Nodes.TryGetValue(page, out var child))
        {
            child = _space.ReadNode(_space.Source.Page(page), branch);
            Nodes.Add(page, child);
        }

        return child.Parent == branch ? child : throw _space.MultipleReferences(page);
    }

    public void Forget(Node node) => Nodes.Remove((ulong)node.Page.Start);

    /// <summary>Merges nodes that deletions made small, and forgets the leaf that was written last.</summary>
    public void Rebalance()
    {
        _hot = null;
        var rebalancer = new Rebalancer(_space, this, FillPercent);
        foreach (var node in _unbalanced)
        {
            rebalancer.Rebalance(node);
        }

        _unbalanced.Clear();
    }

    /// <summary>Assigns pages to all changed nodes; returns the root page.</summary>
    public ulong Spill()
    {
        Invariant.Check(Root is not null, $"nothing to spill");
        var root = new Spiller(_space, Nodes, FillPercent).SpillRoot(Root);
        _header = new BucketHeader(root, _header.Sequence, 0, 0);
        return root;
    }

    /// <summary>Frees every page of the tree: the bucket is deleted or becomes inline.</summary>
    public void FreeAll() => FreeBelow(_header.Root, depth: 0);

    private static bool HasExactly(PageView page, IKeyList keys, int start)
    {
        if (!page.IsLeaf || page.Count == 0 || page.Count > keys.Count - start)
        {
            return false;
        }

        // If any key differs, the last one usually does.
        for (var i = page.Count - 1; i >= 0; i--)
        {
            if (!page.HasKey(i, keys.KeyAt(start + i)) || page.IsBucket(i))
            {
                return false;
            }
        }

        return true;
    }

    private void RemoveAt(Node node, int index)
    {
        node.RemoveAt(index);
        if (!node.IsUnbalanced)
        {
            node.IsUnbalanced = true;
            _unbalanced.Add(node);
        }
    }

    // Buckets contain only values, and the root bucket only buckets. etcd creates nothing else, and this engine cannot.
    private void CheckKind(in Slot slot, uint flags)
    {
        var isBucket = (flags & PageFormat.BucketElementFlag) != 0;
        if (slot.IsBucket != isBucket)
        {
            throw new CorruptionException(
                $"{_space.Source.Path}: page {_hot?.Page.Start}",
                isBucket ? "a value where only buckets are expected" : "a bucket where only values are expected");
        }
    }

    private bool IsHot(ReadOnlySpan<byte> key) =>
        _hot is not null
        && (_hotHigh is not { } high || KeyOrder.Compare(key, _space.Key(high)) < 0)
        && (_hotLow is not { } low || KeyOrder.Compare(key, _space.Key(low)) >= 0);

    private Node LeafFor(ReadOnlySpan<byte> key)
    {
        if (IsHot(key))
        {
            return _hot!;
        }

        _hotLow = null;
        _hotHigh = null;
        var node = MaterializeRoot();
        for (var depth = 1; !node.IsLeaf; depth++)
        {
            TreeSearch.CheckDepth(_space.Source, depth, (ulong)node.Page.Start);
            var index = _space.ChildIndex(node, key);
            if (index > 0)
            {
                _hotLow = node[index];
            }

            if (index + 1 < node.Count)
            {
                _hotHigh = node[index + 1];
            }

            node = Child(node, index);
        }

        _hot = node;
        return node;
    }

    private Node MaterializeRoot()
    {
        if (Root is null)
        {
            Root = _space.ReadNode(_space.RootPage(_header), parent: null);
            Nodes.Add(_header.Root, Root);
        }

        return Root;
    }

    private bool SeekBelow(ulong page, ReadOnlySpan<byte> key, bool inclusive, int depth, out Slot found)
    {
        TreeSearch.CheckDepth(_space.Source, depth, page);
        return Nodes.TryGetValue(page, out var node)
            ? SeekInNode(node, key, inclusive, depth, out found)
            : SeekInPage(page, key, inclusive, depth, out found);
    }

    // After deletions, a leaf may have no key from this one on, or none at all. The next child is searched then; it
    // holds only greater keys.
    private bool SeekInNode(Node node, ReadOnlySpan<byte> key, bool inclusive, int depth, out Slot found)
    {
        if (node.IsLeaf)
        {
            var index = _space.LowerBound(node, key, out var exact);
            index += exact && !inclusive ? 1 : 0;
            found = index < node.Count ? node[index] : default;
            return index < node.Count;
        }

        for (var index = _space.ChildIndex(node, key); index < node.Count; index++)
        {
            if (SeekBelow(node[index].ChildOrFlags, key, inclusive, depth + 1, out found))
            {
                return true;
            }
        }

        found = default;
        return false;
    }

    private bool SeekInPage(ulong pageId, ReadOnlySpan<byte> key, bool inclusive, int depth, out Slot found)
    {
        var page = pageId == _header.Root ? _space.RootPage(_header) : _space.Source.Page(pageId);
        found = default;
        if (page.IsLeaf)
        {
            var index = page.LowerBound(key, out var exact);
            index += exact && !inclusive ? 1 : 0;
            found = index < page.Count ? WriteSpace.ReadSlot(page, index) : default;
            return index < page.Count;
        }

        for (var index = page.ChildIndex(key); index < page.Count; index++)
        {
            if (SeekBelow(page.Child(index), key, inclusive, depth + 1, out found))
            {
                return true;
            }
        }

        return false;
    }

    private void FreeBelow(ulong page, int depth)
    {
        TreeSearch.CheckDepth(_space.Source, depth, page);
        if (Nodes.TryGetValue(page, out var node))
        {
            _space.Free(node.Page);
            node.Page = default;
            for (var i = 0; !node.IsLeaf && i < node.Count; i++)
            {
                FreeBelow(node[i].ChildOrFlags, depth + 1);
            }

            return;
        }

        if (page == 0)
        {
            return;
        }

        var view = _space.Source.Page(page);
        _space.Free(new Free.PageSpan((int)page, view.Overflow + 1));
        for (var i = 0; !view.IsLeaf && i < view.Count; i++)
        {
            FreeBelow(view.Child(i), depth + 1);
        }
    }
}
