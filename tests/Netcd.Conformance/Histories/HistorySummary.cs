using System.Text;

namespace Netcd.Conformance.Histories;

/// <summary>Counts over many histories, which show their coverage.</summary>
internal sealed class HistorySummary
{
    private readonly SortedDictionary<string, (int Done, int Refused)> _steps = new(StringComparer.Ordinal);
    private readonly SortedDictionary<int, int> _versions = [];
    private readonly List<ulong> _failed = [];
    private TimeSpan _total;
    private int _void;

    public int Count { get; private set; }

    public int Differences => _failed.Count;

    public void Add(HistoryResult result)
    {
        Count++;
        _total += result.Duration;
        _versions[result.Version] = _versions.GetValueOrDefault(result.Version) + 1;
        _void += result.Void is null ? 0 : 1;
        if (result.Difference is not null)
        {
            _failed.Add(result.Seed);
        }

        foreach (var name in result.Done)
        {
            var (done, refused) = _steps.GetValueOrDefault(name);
            _steps[name] = (done + 1, refused);
        }

        foreach (var name in result.Refused)
        {
            var (done, refused) = _steps.GetValueOrDefault(name);
            _steps[name] = (done, refused + 1);
        }
    }

    public override string ToString()
    {
        var text = new StringBuilder("steps:");
        foreach (var (name, (done, refused)) in _steps)
        {
            text.Append($" {name} {done}{(refused > 0 ? $" (refused {refused})" : "")},");
        }

        text.Length--;
        var versions = _versions.Select(pair => $"{pair.Value} at 3.{pair.Key}");
        text.AppendLine().AppendLine($"cluster versions at the end: {string.Join(", ", versions)}");
        text.AppendLine($"{_total.TotalSeconds / Math.Max(Count, 1):f1} s for one history");
        text.Append($"{Count} histories, {Differences} differences, {_void} that Go does not take over");
        return _failed.Count == 0 ? text.ToString() : $"{text}\ndifferent: {string.Join(' ', _failed)}";
    }
}
