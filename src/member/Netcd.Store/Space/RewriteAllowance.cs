using Netcd.Bbolt.Writing;

namespace Netcd.Store.Space;

/// <summary>The pages that the deletions of one commit may rewrite.</summary>
/// <param name="GrowthBytes">By how much they may make the file grow.</param>
/// <param name="FreeBytes">Their share of the free pages.</param>
/// <param name="FreeRunBytes">The part of that share that is known to be in one run.</param>
internal readonly record struct RewriteAllowance(long GrowthBytes, long FreeBytes, long FreeRunBytes)
{
    /// <summary>Whether deletions of this cost leave no room for another leaf.</summary>
    public bool IsSpentBy(RewriteCost cost) =>
        cost.RunBytes >= GrowthBytes + FreeRunBytes || cost.RunBytes + cost.PageBytes >= GrowthBytes + FreeBytes;
}
