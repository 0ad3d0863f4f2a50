namespace Netcd.Inspect.Past;

/// <summary>Keeps only the rows with the highest rank, and sums up the others.</summary>
internal sealed class RankedRows(int rowsMax, Func<PastRow, long> rank)
{
    // The row with the lowest rank is removed first. Of equal rows, the one with the first name stays.
    private readonly PriorityQueue<PastRow, PastRow> _rows = new(Comparer<PastRow>.Create((x, y) =>
        (rank(x), x.Bytes, x.Writes).CompareTo((rank(y), y.Bytes, y.Writes)) is not 0 and var order
            ? order
            : string.CompareOrdinal(y.Name, x.Name)));

    public PastRow Total { get; } = new("");

    /// <summary>The sums of all rows that are not kept.</summary>
    public PastRow Others { get; } = new("");

    public long OtherRows { get; private set; }

    /// <summary>The rows that are kept, highest rank first.</summary>
    public IEnumerable<PastRow> Sorted =>
        _rows.UnorderedItems.Select(static item => item.Element).OrderDescending(_rows.Comparer);

    public void Add(PastRow row)
    {
        Total.Add(row);
        _rows.Enqueue(row, row);
        if (_rows.Count > rowsMax)
        {
            Others.Add(_rows.Dequeue());
            OtherRows++;
        }
    }
}
