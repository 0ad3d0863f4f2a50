using Netcd.Inspect.Cluster.Tour;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Past;

/// <summary>Totals of a group of keys: what they hold now, and what the store still keeps of their past.</summary>
public sealed class PastRow(string name)
{
    private const int WritersMax = 100;

    // All stored revisions, including the current ones.
    private long _storedRevisions;
    private long _storedBytes;
    private NameCounts? _writers;

    public string Name => name;

    public long Keys { get; private set; }

    /// <summary>The size of the keys and their current values.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of writes since each current key was created.</summary>
    public long Writes { get; private set; }

    /// <summary>The number of stored values that were replaced or deleted.</summary>
    public long OldRevisions => _storedRevisions - Keys;

    /// <summary>The size of the old revisions, and of the records of deletions.</summary>
    public long OldBytes => _storedBytes - Bytes;

    /// <summary>The number of deletions.</summary>
    public long Deleted { get; private set; }

    /// <summary>Those who wrote since the last compaction, with their writes, most frequent first.</summary>
    public IEnumerable<KeyValuePair<string, long>> Writers => _writers?.Sorted ?? [];

    internal void AddCurrent(StoredKey key)
    {
        Keys++;
        Bytes += key.Key.Length + key.Value.Length;
        Writes += key.Version;
    }

    internal void AddStored(StoredKey key, bool isDeletion, string? writer)
    {
        Deleted += isDeletion ? 1 : 0;
        _storedRevisions += isDeletion ? 0 : 1;
        _storedBytes += key.Key.Length + key.Value.Length;
        if (writer is not null)
        {
            (_writers ??= new NameCounts(WritersMax)).Add(writer);
        }
    }

    internal void Add(PastRow other)
    {
        Keys += other.Keys;
        Bytes += other.Bytes;
        Writes += other.Writes;
        Deleted += other.Deleted;
        _storedRevisions += other._storedRevisions;
        _storedBytes += other._storedBytes;
        foreach (var (writer, count) in other.Writers)
        {
            (_writers ??= new NameCounts(WritersMax)).Add(writer, count);
        }
    }
}
