using Netcd.Base;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Checking;

/// <summary>Finds every page of a committed state; all other pages below the high water mark are free.</summary>
internal static class ReachablePages
{
    // The header and eleven elements, whose flags are read. The processor follows longer arrays by itself.
    private const int PrefetchedBytes = 192;

    // The system maps 64 KiB or more around each page that is read.
    private const int PagesPerRelease = 512;

    /// <exception cref="CorruptionException">A page is damaged, out of bounds or referenced twice.</exception>
    public static PageSet Find(PageSource source, bool releasesPages = false)
    {
        var reachable = new PageSet((int)source.Meta.HighWaterMark);
        reachable.Add(0);
        reachable.Add(1);
        Stack<ulong> waiting = new();
        waiting.Push(source.Meta.Root);
        for (var visited = 1; waiting.TryPop(out var id); visited++)
        {
            if (releasesPages && visited % PagesPerRelease == 0)
            {
                source.ReleasePages();
            }

            var page = source.Page(id);
            Mark(source, reachable, page);
            if (page.IsLeaf)
            {
                PushBuckets(source, waiting, page);
                continue;
            }

            // Every header is a cache miss. Requested together, the misses overlap.
            for (var i = 0; i < page.Count; i++)
            {
                waiting.Push(page.Child(i));
                source.PrefetchHead(page.Child(i), PrefetchedBytes);
            }
        }

        return reachable;
    }

    private static void Mark(PageSource source, PageSet reachable, PageView page)
    {
        for (var i = 0; i <= page.Overflow; i++)
        {
            if (!reachable.Add((int)page.Id + i))
            {
                throw new CorruptionException($"{source.Path}: page {page.Id + (ulong)i}", "multiple references");
            }
        }
    }

    private static void PushBuckets(PageSource source, Stack<ulong> waiting, PageView page)
    {
        for (var i = 0; i < page.Count; i++)
        {
            if (!page.IsBucket(i))
            {
                continue;
            }

            var bucket = BucketHeader.Read(page.Value(i), 0, source.Path, page.Id);
            if (!bucket.IsInline)
            {
                waiting.Push(bucket.Root);
            }
        }
    }
}
