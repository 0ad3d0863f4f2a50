namespace Netcd.Inspect.Cluster.Tour;

/// <summary>The first few rows about many objects, and the number of all objects.</summary>
public sealed class LineList(int shownMax = 5)
{
    private readonly List<string[]> _rows = [];

    public long Count { get; private set; }

    public IReadOnlyList<string[]> Rows => _rows;

    public long Hidden => Count - _rows.Count;

    /// <param name="row">Creates the row; called only if there is room for it.</param>
    public void Add(Func<string[]> row)
    {
        Count++;
        if (_rows.Count < shownMax)
        {
            _rows.Add(row());
        }
    }
}
