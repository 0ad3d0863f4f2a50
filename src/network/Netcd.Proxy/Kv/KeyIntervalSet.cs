using Google.Protobuf;

namespace Netcd.Proxy.Kv;

/// <summary>The union of intervals, in which a binary search finds a key.</summary>
internal sealed class KeyIntervalSet
{
    private readonly HashSet<ByteString> _points = [];

    // Sorted, and no two of them overlap.
    private readonly List<KeyInterval> _ranges = [];

    public KeyIntervalSet(IEnumerable<KeyInterval> intervals)
    {
        var ranges = new List<KeyInterval>();
        foreach (var interval in intervals)
        {
            if (interval.IsPoint)
            {
                _points.Add(interval.Key);
            }
            else if (interval.IsValid)
            {
                ranges.Add(interval);
            }
        }

        ranges.Sort(static (left, right) => left.Key.Span.SequenceCompareTo(right.Key.Span));
        foreach (var range in ranges)
        {
            if (_ranges is not [.., var last] || !last.Contains(range.Key))
            {
                _ranges.Add(range);
            }
            else if (!last.IsOpen && range.IsBeforeEnd(last.End))
            {
                _ranges[^1] = last with { End = range.End };
            }
        }
    }

    /// <summary>How many intervals the searches have tried. Exact only while one thread at a time searches.</summary>
    public long Steps { get; private set; }

    public bool Contains(ByteString key)
    {
        var (low, high) = (0, _ranges.Count);
        while (low < high)
        {
            Steps++;
            var middle = (low + high) / 2;
            var isAfter = _ranges[middle].Key.Span.SequenceCompareTo(key.Span) > 0;
            (low, high) = isAfter ? (low, middle) : (middle + 1, high);
        }

        return (low > 0 && _ranges[low - 1].Contains(key)) || (_points.Count > 0 && _points.Contains(key));
    }

    /// <summary>Returns the keys of a table that are in the set, with at most one search for each of them.</summary>
    public ByteString[] KeysIn<TValue>(Dictionary<ByteString, TValue> table) =>
        _ranges.Count == 0 && _points.Count <= table.Count
            ? [.. _points.Where(table.ContainsKey)]
            : [.. table.Keys.Where(Contains)];
}
