using Netcd.Store.Ranges;

namespace Netcd.Store.Mvcc;

/// <summary>The result of a request for a revision; the API layer maps it to upstream's error texts.</summary>
public enum StoreStatus
{
    Ok,

    /// <summary>The revision is below the compact revision ("required revision has been compacted").</summary>
    Compacted,

    /// <summary>The revision is not written yet ("required revision is a future revision").</summary>
    FutureRevision,

    /// <summary>The read takes more work than <see cref="RangeQuery.IsBrief"/> allows.</summary>
    NotBrief,

    /// <summary>The hash depends on a compaction that is not finished. Ask again afterwards.</summary>
    CompactionPending,
}
