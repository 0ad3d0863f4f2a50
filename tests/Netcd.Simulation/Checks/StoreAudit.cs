using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Server;
using Netcd.Store.Auth;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Watch.Events;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Compares what a member has in memory with the records of its backend, committed or buffered: the key index, the
/// lessor and the auth store. It changes nothing, and may run between any two steps until the member is disposed.
/// </summary>
internal sealed class StoreAudit : IRevisionVisitor
{
    private readonly StoreState _state;

    // Records that a compaction has removed, and that the next commits delete.
    private readonly HashSet<Revision> _deleted = [];

    // The records of each key in ascending order, and the main revisions that have any.
    private readonly SortedDictionary<byte[], List<Record>> _keys = new(KeyComparer.Instance);
    private readonly HashSet<long> _revisions = [];

    private StoreAudit(StoreState state)
    {
        _state = state;
        var view = state.Backend.AcquireView();
        _deleted.UnionWith(view.Active.Deletes.Concat(view.Frozen?.Deletes ?? []).Select(removed => removed.Revision));
        view.Release();
        HistoryReader.Read(state.Backend, new Revision(1, 0), long.MaxValue, this);
    }

    // The oldest revision that can be read.
    private long Oldest => Math.Max(1, _state.CompactRevision);

    bool IRevisionVisitor.Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        if (!_deleted.Contains(revision))
        {
            var stored = StoredKeyValue.Parse(storedKeyValue);
            var key = stored.Key.ToArray();
            _keys.TryAdd(key, []);
            _keys[key].Add(new Record(
                new IndexEntry(revision, stored.CreateRevision, stored.Version, Crc32C.Update(0, storedKeyValue)),
                isTombstone, stored.ModRevision, stored.Lease));
            _revisions.Add(revision.Main);
        }

        return true;
    }

    /// <summary>Describes the first difference; null if there is none.</summary>
    internal static string? FindDifference(Member member) => FindDifference(member.Store, member.Lessor, member.Auth);

    internal static string? FindDifference(MvccStore store, Lessor lessor, AuthState auth)
    {
        var audit = new StoreAudit(store.State);
        return audit.CompareRevisions()
            ?? audit._keys.Select(pair => audit.CompareHistory(pair.Key, pair.Value)).FirstOrDefault(found => found is not null)
            ?? audit.CompareLists()
            ?? audit.CompareLeases(lessor)
            ?? CompareAuth(auth, AuthStore.Read(store.Backend));
    }

    private static Record? LiveAt(List<Record> records, long revision) =>
        records.FindLast(record => record.Entry.Modified.Main <= revision) is { IsTombstone: false } live ? live : null;

    private static string Text(ReadOnlySpan<byte> bytes) => $"'{Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, 64)])}'";

    private static string? CompareAuth(AuthState memory, AuthState stored)
    {
        static string Describe(AuthState state) =>
            $"enabled {state.IsEnabled}, revision {state.Revision}, {state.Users.Count} users, {state.Roles.Count} roles";

        if (Describe(memory) != Describe(stored))
        {
            return $"auth is {Describe(memory)} in memory, but {Describe(stored)} in the backend";
        }

        foreach (var (name, role) in stored.Roles)
        {
            if (memory.FindRole(name) is not { } other || !AuthRecord.Encode(other).SequenceEqual(AuthRecord.Encode(role)))
            {
                return $"role {Text(name)} differs from its record";
            }
        }

        var ranges = stored.Roles.Values.SelectMany(role => role.Permissions).ToList();
        foreach (var (name, known) in stored.Users)
        {
            if (!memory.Users.TryGetValue(name, out var other)
                || !AuthRecord.Encode(other.User).SequenceEqual(AuthRecord.Encode(known.User)))
            {
                return $"user {Text(name)} differs from its record";
            }

            var (has, granted) = (other.PermissionsIn(memory.Roles), known.PermissionsIn(stored.Roles));
            if (ranges.Find(range => has.Read.Covers(range.Key, range.RangeEnd) != granted.Read.Covers(range.Key, range.RangeEnd)
                || has.Write.Covers(range.Key, range.RangeEnd) != granted.Write.Covers(range.Key, range.RangeEnd)) is { } wrong)
            {
                return $"the permissions of user {Text(name)} for {Text(wrong.Key)} differ from those of the stored roles";
            }
        }

        return null;
    }

    private string? CompareRevisions()
    {
        var backend = _state.Backend;
        var compacted = Math.Max(MetaBucket.ReadScheduledCompact(backend) ?? -1, MetaBucket.ReadFinishedCompact(backend) ?? -1);
        var current = Math.Max(Math.Max(1, compacted), _revisions.Count > 0 ? _revisions.Max() : 1);
        if ((current, compacted) != (_state.CurrentRevision, _state.CompactRevision))
        {
            return $"revision and compact revision are {(_state.CurrentRevision, _state.CompactRevision)} in memory, "
                + $"but {(current, compacted)} in the backend";
        }

        for (var revision = Oldest + 1; revision <= current; revision++)
        {
            if (!_revisions.Contains(revision))
            {
                return $"revision {revision} has no record, although the compact revision is {compacted}";
            }
        }

        return null;
    }

    // The answer of the index can only change at a record, so it is asked at each one and just before it.
    private string? CompareHistory(byte[] key, List<Record> records)
    {
        if (records.Find(record => !record.IsTombstone && record.ModRevision != record.Entry.Modified.Main) is { } misplaced)
        {
            return $"the record of {Text(key)} at {misplaced.Entry.Modified} has mod revision {misplaced.ModRevision}";
        }

        // etcd reads only the version of a key's first record, and counts from there.
        for (var i = 1; i < records.Count; i++)
        {
            if (!records[i].IsTombstone && records[i].Entry.Version != (records[i - 1].IsTombstone ? 1 : records[i - 1].Entry.Version + 1))
            {
                return $"the history of {Text(key)} has a gap between {records[i - 1].Entry.Modified} and [{records[i].Entry}]";
            }
        }

        var revisions = records.SelectMany(record => new[] { record.Entry.Modified.Main - 1, record.Entry.Modified.Main });
        foreach (var revision in revisions.Where(revision => revision > Oldest).Append(Oldest).Append(_state.CurrentRevision))
        {
            IndexEntry? indexed = _state.Index.TryGet(key, revision, out var entry) ? entry : null;
            var stored = LiveAt(records, revision)?.Entry;
            if (indexed != stored)
            {
                return $"at revision {revision}, {Text(key)} is [{indexed}] in the index, but [{stored}] in the backend";
            }
        }

        return null;
    }

    // Finds keys that only the index has, and wrong counts.
    private string? CompareLists()
    {
        var current = _state.CurrentRevision;
        foreach (var revision in new[] { Oldest, (Oldest + current) / 2, Math.Max(Oldest, current - 1), current })
        {
            var stored = _keys.Where(pair => LiveAt(pair.Value, revision) is not null).Select(pair => pair.Key).ToList();
            List<byte[]> listed = [];
            using (var cursor = _state.Index.OpenCursor([], [0], revision))
            {
                while (cursor.MoveNext())
                {
                    listed.Add(cursor.Key.ToArray());
                }
            }

            var count = _state.Index.Count([], [0], revision);
            if (!listed.SequenceEqual(stored, KeyComparer.Instance) || count != stored.Count
                || (revision == current && _state.Index.LiveCount != count))
            {
                return $"at revision {revision}, the index lists {listed.Count} keys and counts {count}, "
                    + $"which are not the backend's {stored.Count}";
            }
        }

        return null;
    }

    private string? CompareLeases(Lessor lessor)
    {
        Dictionary<LeaseId, int> keyCounts = [];
        foreach (var (key, value) in _state.Backend.Scan(BucketId.Lease))
        {
            var stored = LeaseRecord.Parse(value);
            keyCounts[stored.Id] = 0;
            if (BinaryPrimitives.ReadInt64BigEndian(key) != stored.Id.Value
                || !lessor.TryGet(stored.Id, out var lease) || lease.GrantedTtlSeconds != stored.TtlSeconds)
            {
                return $"the lessor lacks {stored}, or has it with another TTL";
            }
        }

        if (lessor.Count != keyCounts.Count)
        {
            return $"the lessor has {lessor.Count} leases, but the backend {keyCounts.Count}";
        }

        foreach (var (key, records) in _keys)
        {
            var lease = LiveAt(records, long.MaxValue)?.Lease ?? LeaseId.None;
            if (lessor.GetLease(key) != lease)
            {
                return $"{Text(key)} has lease {lessor.GetLease(key)} in the lessor, but {lease} in the backend";
            }

            if (!lease.IsNone)
            {
                keyCounts[lease]++;
            }
        }

        return keyCounts.Where(pair => lessor.Keys(pair.Key).Count != pair.Value)
            .Select(pair => $"lease {pair.Key} has {lessor.Keys(pair.Key).Count} keys in the lessor, but {pair.Value} in the backend")
            .FirstOrDefault();
    }

    private sealed record Record(IndexEntry Entry, bool IsTombstone, long ModRevision, LeaseId Lease);
}
