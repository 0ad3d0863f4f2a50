namespace Netcd.Store.Ranges;

/// <summary>etcdserverpb.RangeRequest.SortTarget, with the same numbers.</summary>
public enum RangeSortTarget
{
    Key = 0,
    Version = 1,
    Create = 2,
    Mod = 3,
    Value = 4,
}
