namespace Netcd.Store.Ranges;

/// <summary>etcdserverpb.RangeRequest.SortOrder, with the same numbers.</summary>
public enum RangeSortOrder
{
    None = 0,
    Ascend = 1,
    Descend = 2,
}
