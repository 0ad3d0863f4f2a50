using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt;

/// <summary>The content of the two meta pages: the active meta, its page, and the other meta if it is valid.</summary>
internal sealed record MetaPages(Meta Active, int ActivePage, Meta? Other)
{
    /// <summary>
    /// Number of the next commit; its parity selects the page for the new meta. Normally it is one more than the last,
    /// which selects the page of the other meta. In a backup the newest meta may be in the wrong page; overwriting it
    /// is harmless while the other one points to the same state. If the other meta is damaged, one number is skipped,
    /// so that a torn write cannot destroy the only valid meta.
    /// </summary>
    public ulong NextTxId
    {
        get
        {
            var next = Active.TxId + 1;
            var isSameState = Other?.Root == Active.Root && Other.HighWaterMark == Active.HighWaterMark;
            return PageOf(next) == ActivePage && !isSameState ? next + 1 : next;
        }
    }

    public static int PageOf(ulong txId) => (int)(txId % 2);

    /// <summary>
    /// Makes the valid meta with the higher transaction number the active one; null if none is valid.
    /// </summary>
    public static MetaPages? Choose(Meta? first, Meta? second)
    {
        if (first is not null && (second is null || first.TxId > second.TxId))
        {
            return new MetaPages(first, 0, second);
        }

        return second is null ? null : new MetaPages(second, 1, first);
    }

    /// <summary>Returns the meta pages after a commit wrote <paramref name="meta"/>.</summary>
    public MetaPages After(Meta meta) => new(meta, PageOf(meta.TxId), Active);
}
