using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Disk;
using Netcd.Kubernetes;
using Netcd.Store.Mvcc;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>Writes the list of uncertain keys, and counts them by their resource of Kubernetes.</summary>
internal sealed class UncertainKeys(IDiskFile file)
{
    private const int ExamplesMax = 100;
    private const int KindsMax = 1000;
    private const int BufferCharacters = 1 << 16;

    private readonly Dictionary<(string Kind, KeyDoubt Doubt), long> _counts = [];
    private readonly Dictionary<KeyDoubt, List<byte[]>> _examples = [];
    private readonly StringBuilder _lines = new();
    private long _offset;

    internal List<(string Kind, KeyDoubt Doubt, long Keys)> Counts =>
    [
        .. _counts.Select(static count => (count.Key.Kind, count.Key.Doubt, count.Value))
            .OrderBy(static count => count.Doubt).ThenBy(static count => count.Kind, StringComparer.Ordinal),
    ];

    internal List<(byte[] Key, KeyDoubt Doubt)> Examples =>
    [
        .. _examples.OrderBy(static pair => pair.Key)
            .SelectMany(static pair => pair.Value.Select(key => (key, pair.Key)))
            .Take(ExamplesMax),
    ];

    /// <summary>Call it while the store has its history.</summary>
    internal void Write(SalvageWork work, MvccStore store, GuessedReplay replay)
    {
        foreach (var key in replay.Keys.Missing.Order(KeyComparer.Instance))
        {
            Add(key, KeyDoubt.Missing);
        }

        using var cursor = store.State.Index.OpenCursor([0], [0], store.CurrentRevision);
        while (cursor.MoveNext())
        {
            work.CheckCanceled();
            var modified = cursor.Current.Modified;
            if (replay.Keys.DoubtOf(cursor.Key, modified) is { } doubt)
            {
                Add(cursor.Key, doubt);
            }
            else if (modified < replay.OutdatedBefore)
            {
                Add(cursor.Key, KeyDoubt.Outdated);
            }
        }

        Flush();
        file.SyncData();
    }

    private void Add(ReadOnlySpan<byte> key, KeyDoubt doubt)
    {
        var kind = RegistryKey.TryParse(Encoding.UTF8.GetString(key), RegistryKey.DefaultPrefix, out var place)
            ? place.Resource + (place.Group.Length > 0 ? $".{place.Group}" : "")
            : "";
        if (_counts.Count >= KindsMax && !_counts.ContainsKey((kind, doubt)))
        {
            kind = "";
        }

        _counts[(kind, doubt)] = _counts.GetValueOrDefault((kind, doubt)) + 1;
        _examples.TryAdd(doubt, []);
        if (_examples[doubt].Count < ExamplesMax)
        {
            _examples[doubt].Add(key.ToArray());
        }

        _lines.Append(doubt.ToString().ToLowerInvariant()).Append(' ').Append(GoText.Quote(key)).Append('\n');
        if (_lines.Length >= BufferCharacters)
        {
            Flush();
        }
    }

    private void Flush()
    {
        var bytes = Encoding.UTF8.GetBytes(_lines.ToString());
        file.Write(_offset, bytes);
        _offset += bytes.Length;
        _lines.Clear();
    }
}
