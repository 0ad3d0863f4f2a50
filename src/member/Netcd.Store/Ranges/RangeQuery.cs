using System.Runtime.InteropServices;

namespace Netcd.Store.Ranges;

/// <summary>
/// A read request: the fields of a RangeRequest that the store uses. The spans are used only during the call.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct RangeQuery
{
    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>Empty for the key alone, one zero byte for every key from it on, otherwise the exclusive end.</summary>
    public ReadOnlySpan<byte> RangeEnd { get; init; }

    /// <summary>Main revision to read at; zero or less means the current one.</summary>
    public long Revision { get; init; }

    /// <summary>Maximum number of keys to return; zero or less means no limit.</summary>
    public long Limit { get; init; }

    public RangeSortOrder SortOrder { get; init; }

    public RangeSortTarget SortTarget { get; init; }

    public bool CountOnly { get; init; }

    public bool KeysOnly { get; init; }

    /// <summary>
    /// Whether the caller's thread can spare only some ten microseconds. The size of the answer does not tell the work:
    /// a range may hold any number of keys that are not live at the revision.
    /// </summary>
    public bool IsBrief { get; init; }

    /// <summary>Inclusive bound; zero means none. This also applies to the next three properties.</summary>
    public long MinModRevision { get; init; }

    public long MaxModRevision { get; init; }

    public long MinCreateRevision { get; init; }

    public long MaxCreateRevision { get; init; }

    /// <summary>Whether any revision bound is set.</summary>
    public bool HasFilters =>
        (MinModRevision | MaxModRevision | MinCreateRevision | MaxCreateRevision) != 0;

    /// <summary>Whether a record is within all bounds.</summary>
    internal bool Admits(long createRevision, long modRevision) =>
        (MaxModRevision == 0 || modRevision <= MaxModRevision)
        && (MinModRevision == 0 || modRevision >= MinModRevision)
        && (MaxCreateRevision == 0 || createRevision <= MaxCreateRevision)
        && (MinCreateRevision == 0 || createRevision >= MinCreateRevision);
}

/// <summary>etcdserverpb.RangeRequest.SortOrder, with the same numbers.</summary>
public enum RangeSortOrder
{
    None = 0,
    Ascend = 1,
    Descend = 2,
}

/// <summary>etcdserverpb.RangeRequest.SortTarget, with the same numbers.</summary>
public enum RangeSortTarget
{
    Key = 0,
    Version = 1,
    Create = 2,
    Mod = 3,
    Value = 4,
}
