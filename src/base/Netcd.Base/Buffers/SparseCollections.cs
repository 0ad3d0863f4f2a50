namespace Netcd.Base.Buffers;

/// <summary>
/// Gives back the memory of a collection that has lost most of its items. Call it after a removal: on average it takes
/// constant time.
/// </summary>
public static class SparseCollections
{
    private const int KeptSlots = 4096;

    public static void ShrinkIfSparse<T>(this HashSet<T> items)
    {
        if (IsSparse(items.Count, items.Capacity))
        {
            items.TrimExcess(items.Count * 2);
        }
    }

    public static void ShrinkIfSparse<TKey, TValue>(this Dictionary<TKey, TValue> items)
        where TKey : notnull
    {
        if (IsSparse(items.Count, items.Capacity))
        {
            items.TrimExcess(items.Count * 2);
        }
    }

    private static bool IsSparse(int count, int capacity) => capacity > KeptSlots && count < capacity / 8;
}
