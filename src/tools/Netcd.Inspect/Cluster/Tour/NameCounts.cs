namespace Netcd.Inspect.Cluster.Tour;

/// <summary>
/// Counts how often names occur. It stores a limited number of names, and counts the others together.
/// </summary>
public sealed class NameCounts(int namesMax = 10_000)
{
    private const string Others = "others";

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);

    public int Names => _counts.Count;

    public long Total => _counts.Values.Sum();

    public void Add(string name, long count = 1)
    {
        var counted = _counts.Count < namesMax || _counts.ContainsKey(name) ? name : Others;
        _counts[counted] = _counts.GetValueOrDefault(counted) + count;
    }

    /// <summary>The names with their counts, most frequent first.</summary>
    public IEnumerable<KeyValuePair<string, long>> Sorted =>
        _counts.OrderByDescending(count => count.Value).ThenBy(count => count.Key, StringComparer.Ordinal);
}
