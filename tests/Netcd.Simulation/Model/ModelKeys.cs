using Google.Protobuf;
using Netcd.Proto.Mvcc;

namespace Netcd.Simulation.Model;

/// <summary>All keys with their whole history. A compaction removes nothing here. Records never change.</summary>
internal sealed class ModelKeys
{
    // In the order of keys. A deletion is a record with version 0.
    private readonly List<(ByteString Key, List<KeyValue> Records)> _keys = [];

    // By revision, with previous values. The store begins at revision 1, without an event.
    private readonly List<List<Event>> _changes = [[], []];

    /// <summary>The newest revision, including the one that is being written.</summary>
    public long Revision => _changes.Count - 1;

    /// <summary>Whether one revision has ever written a key twice.</summary>
    public bool HasDoubleWrites { get; private set; }

    private bool IsWriting { get; set; }

    public List<Event> EventsAt(long revision) => _changes[(int)revision];

    public KeyValue? Get(ByteString key, long revision) => Find(key) is >= 0 and var at ? LiveAt(_keys[at].Records, revision) : null;

    public List<KeyValue> Read(ModelRange span, long revision)
    {
        var found = new List<KeyValue>();
        var first = Find(span.Key);
        for (var at = first < 0 ? ~first : first; at < _keys.Count && span.Contains(_keys[at].Key); at++)
        {
            if (LiveAt(_keys[at].Records, revision) is { } record)
            {
                found.Add(record);
            }
        }

        return found;
    }

    public List<KeyValue> OfLease(long lease, long revision) => Read(ModelRange.All, revision).FindAll(record => record.Lease == lease);

    public void Put(ByteString key, ByteString value, long lease)
    {
        var before = Get(key, Revision);
        var revision = BeginWrite();
        Add(Event.Types.EventType.Put, new KeyValue
        {
            Key = key,
            Value = value,
            Lease = lease,
            ModRevision = revision,
            CreateRevision = before?.CreateRevision ?? revision,
            Version = (before?.Version ?? 0) + 1,
        });
    }

    public void Delete(ByteString key) => Add(Event.Types.EventType.Delete, new KeyValue { Key = key, ModRevision = BeginWrite() });

    /// <summary>The next write gets a new revision.</summary>
    public void EndWrite() => IsWriting = false;

    private static KeyValue? LiveAt(List<KeyValue> records, long revision)
    {
        var (low, high) = (0, records.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = records[middle].ModRevision <= revision ? (middle + 1, high) : (low, middle);
        }

        return low > 0 && records[low - 1].Version > 0 ? records[low - 1] : null;
    }

    private long BeginWrite()
    {
        if (!IsWriting)
        {
            IsWriting = true;
            _changes.Add([]);
        }

        return Revision;
    }

    private void Add(Event.Types.EventType type, KeyValue record)
    {
        var at = Find(record.Key);
        if (at < 0)
        {
            at = ~at;
            _keys.Insert(at, (record.Key, []));
        }

        var records = _keys[at].Records;
        HasDoubleWrites |= records.Count > 0 && records[^1].ModRevision == Revision;
        _changes[^1].Add(new Event { Type = type, Kv = record, PrevKv = record.Version == 1 ? null : LiveAt(records, Revision - 1) });
        records.Add(record);
    }

    // The position of a key, or the complement of the position where it belongs.
    private int Find(ByteString key)
    {
        var (low, high) = (0, _keys.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = ModelRange.Order(_keys[middle].Key, key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }

        return ~low;
    }
}
