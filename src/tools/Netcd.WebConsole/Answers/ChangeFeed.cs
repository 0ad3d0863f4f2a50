using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Answers;

/// <summary>Collects the changes that pass a page's filters, and keeps only the newest until they are sent.</summary>
internal sealed class ChangeFeed(Question question, string? registryPrefix)
{
    private const int RowsMax = 500;
    private const int KeyBytesMax = 1 << 20;
    private const int KindsMax = 500;

    private readonly string _kind = question.Text("kind");
    private readonly string _change = question.Text("change");
    private readonly Queue<Row> _rows = new();
    private readonly HashSet<string> _kinds = new(StringComparer.Ordinal);
    private long _keyBytes;
    private long _skipped;

    public bool IsEmpty => _rows.Count == 0;

    public void Add(KeyChange change)
    {
        var kind = registryPrefix is not null
            && RegistryKey.TryParse(Encoding.UTF8.GetString(change.Key.Key.Span), registryPrefix, out var place)
            ? KindTotals.NameOf(place)
            : "";
        var word = TimeAnswers.ChangeOf(existed: change.Key.Version > 1, exists: !change.IsDeletion);
        if (kind.Length > 0 && _kinds.Count < KindsMax)
        {
            _kinds.Add(kind);
        }

        if ((_kind.Length > 0 && kind != _kind) || (_change.Length > 0 && word != _change))
        {
            return;
        }

        _rows.Enqueue(
            new Row(change.Revision, change.Time, word, change.Key.Key.ToArray(), kind, change.Key.Value.Length));
        _keyBytes += change.Key.Key.Length;
        while (_rows.Count > RowsMax || (_rows.Count > 1 && _keyBytes > KeyBytesMax))
        {
            _keyBytes -= _rows.Dequeue().Key.Length;
            _skipped++;
        }
    }

    /// <summary>Returns what was added since the last call.</summary>
    /// <param name="timeOf">Estimates the time of a revision whose change has none.</param>
    public JsonObject Take(Func<long, DateTimeOffset?> timeOf)
    {
        var batch = new JsonObject
        {
            ["rows"] = Question.List(_rows, row => new JsonObject
            {
                ["revision"] = row.Revision,
                ["time"] = (row.Time ?? timeOf(row.Revision))?.ToUnixTimeMilliseconds(),
                ["isExact"] = row.Time is not null,
                ["change"] = row.Change,
                ["key"] = UrlKey.Of(row.Key),
                ["kind"] = row.Kind,
                ["bytes"] = row.Bytes,
            }),
            ["skipped"] = _skipped,
            ["kinds"] = Question.List(_kinds),
        };
        _rows.Clear();
        _kinds.Clear();
        (_keyBytes, _skipped) = (0, 0);
        return batch;
    }

    private sealed record Row(long Revision, DateTimeOffset? Time, string Change, byte[] Key, string Kind, int Bytes);
}
