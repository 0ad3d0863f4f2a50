using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Store.Indexing;

namespace Netcd.Store.Watch;

/// <summary>All groups: single keys in a hash table, ranges in a tree.</summary>
internal sealed class WatchGroups
{
    private readonly Dictionary<byte[], WatchGroup> _keys = new(KeyComparer.Instance);
    private readonly Dictionary<byte[], WatchGroup>.AlternateLookup<ReadOnlySpan<byte>> _keysBySpan;
    private readonly WatchRangeTree _ranges;

    public WatchGroups(ulong seed)
    {
        _keysBySpan = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();
        _ranges = new WatchRangeTree(seed);
    }

    /// <summary>Number of groups with a range. One key can match all of them.</summary>
    public int RangeCount { get; private set; }

    /// <summary>Returns the group of a range, creating it if necessary.</summary>
    public WatchGroup GetOrAdd(in RequestedRange range)
    {
        WatchGroup? group;
        if (range.IsSingle)
        {
            if (!_keysBySpan.TryGetValue(range.Key, out group))
            {
                group = new WatchGroup(range.Key.ToArray(), []);
                _keys.Add(group.Key, group);
            }

            return group;
        }

        group = _ranges.Find(range.Key, range.End, range.IsOpen);
        if (group is null)
        {
            group = new WatchGroup(range.Key.ToArray(), range.IsOpen ? null : range.End.ToArray());
            _ranges.Add(group);
            RangeCount++;
        }

        return group;
    }

    /// <summary>Removes a group if it has no more watchers.</summary>
    public void RemoveIfEmpty(WatchGroup group)
    {
        if (group.Synced.Count + group.Unsynced.Count > 0)
        {
            return;
        }

        if (group.IsSingle)
        {
            _keys.Remove(group.Key);
            _keys.ShrinkIfSparse();
        }
        else
        {
            _ranges.Remove(group);
            RangeCount--;
        }
    }

    /// <summary>Fills the list with the groups that include a key.</summary>
    public void Match(ReadOnlySpan<byte> key, List<WatchGroup> matches)
    {
        matches.Clear();
        if (_keysBySpan.TryGetValue(key, out var single))
        {
            matches.Add(single);
        }

        _ranges.Match(key, matches);
    }
}
