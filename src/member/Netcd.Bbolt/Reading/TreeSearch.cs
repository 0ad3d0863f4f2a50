using Netcd.Base;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Reading;

/// <summary>Point lookups in committed trees.</summary>
internal static class TreeSearch
{
    /// <summary>Returns the leaf page that contains <paramref name="key"/> if the bucket has it.</summary>
    public static PageView Leaf(PageSource source, scoped in BucketHeader bucket, scoped ReadOnlySpan<byte> key)
    {
        var page = source.RootPage(bucket);
        var depth = 0;
        while (!page.IsLeaf)
        {
            CheckDepth(source, ++depth, page.Id);
            page = source.Page(page.Child(page.ChildIndex(key)));
        }

        return page;
    }

    public static void CheckDepth(PageSource source, int depth, ulong pageId)
    {
        if (depth > BboltLimits.TreeDepthMax)
        {
            throw new CorruptionException(
                $"{source.Path}: page {pageId}",
                $"the tree is deeper than {BboltLimits.TreeDepthMax} levels: a cycle of pages");
        }
    }
}
