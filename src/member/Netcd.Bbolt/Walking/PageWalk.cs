using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Reading;

namespace Netcd.Bbolt.Walking;

/// <summary>
/// Reads every page of a committed state once, with each bucket's leaves in key order. It finds the pages in use; all
/// others below the high water mark are free. The state's transaction must stay open. Used by one thread at a time.
/// </summary>
/// <remarks>
/// The children of many neighbouring branches form one list, so the walk knows far ahead which pages it needs.
/// <para>
/// Read-ahead is only a hint, and shrinks to single leaves where they are scattered. A backend that is written to
/// before the walk searches for the free pages itself.
/// </para>
/// </remarks>
public sealed class PageWalk
{
    // The processor fetches a leaf's elements this many leaves ahead, and the beginnings of its entries half as far.
    private const int PrefetchedPages = 4;
    private const int PrefetchedEntries = 15;
    private const int PrefetchedHeadBytes = PageFormat.HeaderBytes + (PrefetchedEntries * PageFormat.ElementBytes);
    private const int PrefetchedEntryBytes = 112;

    // The system maps 64 KiB or more around each page that is read.
    private const int PagesPerRelease = 512;

    private readonly PageSource _source;
    private readonly WalkOptions _options;
    private readonly ReadAhead _readAhead;
    private readonly KeyOrderCheck? _order;
    private readonly Queue<(ulong Root, Tree Kind)> _trees = new();

    // One for each level of the current tree down to _depth. Those below are kept for their memory.
    private readonly List<Level> _levels = [];
    private int _depth;
    private Tree _tree;
    private long _pages;

    internal PageWalk(PageSource source, WalkOptions options)
    {
        (_source, _options) = (source, options);

        // A walk that needs few of the pages must not read those between them.
        _readAhead = options.From.Length > 0 || options.Extract is not null
            ? new ReadAhead(source, ReadAhead.LeafBytes, options.Extract is null ? 2 * ReadAhead.LeafBytes : 0)
            : new ReadAhead(source, ReadAhead.LargeBlockBytes, options.ReleasesPages ? 0 : 2 * options.ReadAheadBytes);
        _order = options.ChecksKeys ? new KeyOrderCheck(source, options.Extract) : null;
        Used = new PageSet((int)source.Meta.HighWaterMark);
        Used.Add(0);
        Used.Add(1);
        _trees.Enqueue((source.Meta.Root, Tree.Top));
    }

    private enum Tree
    {
        Top,
        Visited,
        Other,
    }

    /// <summary>The size of the pages that were read so far.</summary>
    public long ReadBytes { get; private set; }

    /// <summary>Compares the pages that were read with the device, after the end; null if nobody asked.</summary>
    public DeviceCheck? Device { get; internal init; }

    /// <summary>Whether it has read all pages of the state.</summary>
    internal bool IsComplete { get; private set; }

    /// <summary>What it has asked the disk for, with the bytes around the pages.</summary>
    internal long RequestedBytes => _readAhead.RequestedBytes;

    internal Meta Meta => _source.Meta;

    /// <summary>The pages that were read, with the metas, and at the end with a stored freelist.</summary>
    internal PageSet Used { get; }

    /// <summary>If set, the walk must end with exactly these pages.</summary>
    internal PageSet? Expected { get; init; }

    private static int WalkListPages => Knob.Of(16 * 1024, least: 1);

    /// <summary>Reads about this many more bytes. Returns false when the walk has ended.</summary>
    /// <exception cref="CorruptionException">A page is damaged, out of bounds or referenced twice.</exception>
    public bool Continue(long bytes)
    {
        var (read, requested) = (ReadBytes, _readAhead.RequestedBytes);
        while (Math.Max(ReadBytes - read, _readAhead.RequestedBytes - requested) < bytes)
        {
            if (_depth > 0)
            {
                ReadNext(_levels[_depth - 1]);
            }
            else if (_trees.TryDequeue(out var tree))
            {
                _tree = tree.Kind;
                _order?.BeginTree();
                Descend().Pages.Add(new WaitingPage(tree.Root, default, default));
            }
            else
            {
                End();
                return false;
            }
        }

        return true;
    }

    private void End()
    {
        if (!IsComplete && _options.From.Length == 0)
        {
            if (Meta.Freelist != PageFormat.NoFreelist)
            {
                StoredFreelist.Check(_source, Used);
            }

            if (Expected?.FirstDifference(Used) is { } page)
            {
                throw new CorruptionException(
                    $"{_source.Path}: page {page}", Used.Contains(page) ? "reachable freed" : "unreachable unfreed");
            }

            IsComplete = true;
        }
    }

    private Level Descend()
    {
        if (_depth == _levels.Count)
        {
            _levels.Add(new Level());
        }

        var level = _levels[_depth++];
        level.Pages.Clear();
        (level.Position, level.Requested) = (0, 0);
        return level;
    }

    private void ReadNext(Level level)
    {
        if (level.Position == level.Pages.Count)
        {
            _depth--;
            return;
        }

        var page = Peek(level);
        if (page.IsLeaf)
        {
            ReadLeaf(page, Take(level, page), isRoot: _depth == 1);
            return;
        }

        TreeSearch.CheckDepth(_source, _depth, page.Id);
        var (children, end) = (Descend().Pages, _readAhead.RequestedBytes + _options.ReadAheadBytes);
        do
        {
            AddChildren(page, Take(level, page), children);
        }
        while (children.Count < WalkListPages && _readAhead.RequestedBytes < end
            && level.Position < level.Pages.Count && !(page = Peek(level)).IsLeaf);
    }

    private PageView Peek(Level level)
    {
        var pages = CollectionsMarshal.AsSpan(level.Pages);
        var extract = _tree == Tree.Visited ? _options.Extract : null;
        while (level.Requested < pages.Length && (level.Requested <= level.Position
            || _readAhead.RequestedBytes - pages[level.Position].RequestedBytes < _options.ReadAheadBytes))
        {
            ref var next = ref pages[level.Requested++];
            next = next with { RequestedBytes = _readAhead.RequestedBytes };
            if (extract?.Has(next.Id, Meta) != true)
            {
                Request(next.Id);
            }
        }

        if (extract is not null && extract.TryGet(pages[level.Position].Id, _source, out var copy))
        {
            return copy;
        }

        if (extract is null && level.Position + PrefetchedPages < pages.Length)
        {
            _source.PrefetchHead(pages[level.Position + PrefetchedPages].Id, PrefetchedHeadBytes);
            if (_tree == Tree.Visited)
            {
                _source.PrefetchKeys(
                    pages[level.Position + (PrefetchedPages / 2)].Id, PrefetchedEntries, PrefetchedEntryBytes);
            }
        }

        return _source.Page(pages[level.Position].Id);
    }

    // In a file that has aged, neighbouring leaves lie far apart. A block for each would read the file dozens of times.
    private void Request(ulong page)
    {
        if (_readAhead.RequestedBytes <= (2 * ReadBytes) + (_options.ExtraBytesMax ?? Meta.SizeBytes))
        {
            _readAhead.Request(page);
        }
        else
        {
            var usualPages = Math.Max(1, 2 * ReadBytes / Math.Max(1, _pages) / Meta.PageSizeBytes);
            _readAhead.RequestOnly(page, (int)Math.Min(ReadAhead.LeafBytes, usualPages * Meta.PageSizeBytes));
        }
    }

    private WaitingPage Take(Level level, PageView page)
    {
        for (var i = 0; i <= page.Overflow; i++)
        {
            if (!Used.Add((int)page.Id + i))
            {
                throw new CorruptionException($"{_source.Path}: page {page.Id + (ulong)i}", "multiple references");
            }
        }

        Device?.Note(page.Id, _source.Raw(page.Id));
        ReadBytes += (page.Overflow + 1L) * Meta.PageSizeBytes;
        _pages++;
        if (_options.ReleasesPages && _pages % PagesPerRelease == 0)
        {
            _source.ReleasePages();
        }

        return level.Pages[level.Position++];
    }

    private void AddChildren(PageView branch, in WaitingPage place, List<WaitingPage> children)
    {
        _order?.CheckBranch(branch, place);
        var isPart = _tree == Tree.Visited && _options.From.Length > 0;
        for (var i = isPart ? branch.ChildIndex(_options.From) : 0; i < branch.Count; i++)
        {
            var own = _order is null ? default : new WaitingPage.KeyPlace(branch.KeyLocation(i, out var bytes), bytes);
            children.Add(new WaitingPage(branch.Child(i), own, i == 0 && place.Lowest.Bytes > 0 ? place.Lowest : own));
        }
    }

    private void ReadLeaf(PageView leaf, in WaitingPage place, bool isRoot)
    {
        if (leaf.Count == 0 && !isRoot && (_tree == Tree.Visited || _order is not null))
        {
            leaf.ThrowCorrupt("empty leaf page below a branch");
        }

        _order?.CheckLeaf(leaf, place);
        if (_tree == Tree.Visited)
        {
            Visit(leaf);
        }

        for (var i = 0; i < leaf.Count; i++)
        {
            if (leaf.IsBucket(i))
            {
                AddBucket(leaf, i);
            }
        }
    }

    private void AddBucket(PageView leaf, int index)
    {
        var location = leaf.EntryLocation(index, out var keyBytes, out _) + keyBytes;
        var bucket = BucketHeader.Read(leaf.Value(index), location, _source.Path, leaf.Id);
        var isVisited = _tree == Tree.Top && _options.Visitor is not null && leaf.HasKey(index, _options.Bucket);
        if (bucket.IsInline)
        {
            _order?.CheckInline(_source.RootPage(bucket));
            if (isVisited)
            {
                Visit(_source.RootPage(bucket));
            }
        }
        else if (isVisited || _options.From.Length == 0)
        {
            _trees.Enqueue((bucket.Root, isVisited ? Tree.Visited : Tree.Other));
        }
    }

    private void Visit(PageView leaf)
    {
        Invariant.Check(_options.Visitor is not null);
        for (var i = _options.From.Length > 0 ? leaf.LowerBound(_options.From, out _) : 0; i < leaf.Count; i++)
        {
            _options.Visitor.Visit(leaf.Key(i), leaf.Value(i));
        }
    }

    // Neighbouring pages of one level. Invariant: Position <= Requested <= Pages.Count.
    private sealed class Level
    {
        public List<WaitingPage> Pages { get; } = [];

        public int Position { get; set; }

        public int Requested { get; set; }
    }
}
