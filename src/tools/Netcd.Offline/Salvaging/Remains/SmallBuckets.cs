using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Bbolt.Salvage;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Auth;
using Netcd.Store.Checksums;
using Netcd.Store.Leases;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>The buckets of one state other than <c>key</c>, with the entries that a member could open.</summary>
internal sealed class SmallBuckets
{
    internal static readonly BucketId[] OfUsers = [BucketId.Auth, BucketId.AuthUsers, BucketId.AuthRoles];

    private readonly SortedDictionary<byte[], byte[]>[] _entries =
        [.. Enum.GetValues<BucketId>().Select(static _ => new SortedDictionary<byte[], byte[]>(KeyComparer.Instance))];

    /// <summary>The buckets that lack entries or have wrong ones.</summary>
    internal HashSet<BucketId> Damaged { get; } = [];

    /// <summary>The entry of bucket <c>key</c> in the root; null if it is lost.</summary>
    internal byte[]? KeyBucket { get; private set; }

    /// <summary>The last entry of the log that the state has; null if that is lost.</summary>
    internal LogIndex? Index => Number(MetaBucket.ConsistentIndexKey) is { } index ? new LogIndex(index) : null;

    internal Term Term => new(Number(MetaBucket.TermKey) ?? 0);

    /// <summary>Up to this revision, each key has at most one record.</summary>
    internal long FinishedCompaction => Revision(MetaBucket.FinishedCompactKey);

    /// <summary>After this revision, no record was deleted.</summary>
    internal long LastCompaction => Math.Max(FinishedCompaction, Revision(MetaBucket.ScheduledCompactKey));

    internal bool HasAuthentication => this[BucketId.Auth].GetValueOrDefault("authEnabled"u8.ToArray()) is [1];

    internal SortedDictionary<byte[], byte[]> this[BucketId id] => _entries[(int)id];

    internal static SmallBuckets Read(DamagedPages pages, FoundRoot root, Seal? seal)
    {
        var (buckets, names) = (new SmallBuckets(), new EntryList());
        pages.WalkBuckets(root, names);
        var (outline, others) = (0UL, 0UL);
        foreach (var id in Enum.GetValues<BucketId>())
        {
            var header = names.Entries.Find(entry => Buckets.IdOf(entry.Key) == id).Value;
            if (id == BucketId.Key)
            {
                buckets.KeyBucket = header;
                continue;
            }

            var list = new EntryList();
            pages.Walk(header, list);
            foreach (var (key, value) in list.Entries)
            {
                (Seal.IsInOutline(id) ? ref outline : ref others) += RecordDigest.OfEntry(id, key, value);
                list.HasLoss |= !IsValid(id, key, value) || !buckets[id].TryAdd(key, value);
            }

            if (list.HasLoss)
            {
                buckets.Damaged.Add(id);
            }
        }

        if (seal is not null)
        {
            buckets.Damaged.UnionWith(Enum.GetValues<BucketId>().Where(id =>
                id != BucketId.Key && (Seal.IsInOutline(id) ? outline != seal.Outline : others != seal.Others)));
        }

        return buckets;
    }

    internal bool Lists(MemberId id) => this[BucketId.Members].ContainsKey(Encoding.ASCII.GetBytes($"{id}"));

    private static bool IsValid(BucketId id, byte[] key, byte[] value)
    {
        try
        {
            return id switch
            {
                BucketId.Alarm => AlarmStore.Decode(key).Type is AlarmType.NoSpace or AlarmType.Corrupt,
                BucketId.Auth => "authEnabled"u8.SequenceEqual(key)
                    ? value is [0 or 1]
                    : "authRevision"u8.SequenceEqual(key) && value.Length == sizeof(ulong),
                BucketId.AuthRoles => AuthRecord.DecodeRole(value).Name.AsSpan().SequenceEqual(key),
                BucketId.AuthUsers => AuthRecord.DecodeUser(value).Name.AsSpan().SequenceEqual(key),
                BucketId.Lease => key.Length == sizeof(long)
                    && LeaseRecord.Parse(value).Id.Value == BinaryPrimitives.ReadInt64BigEndian(key),
                BucketId.Members => IsId(key) && !MemberJson.Read(value, "a member", out _).Id.IsNone,
                BucketId.MembersRemoved => IsId(key),
                BucketId.Cluster => "clusterVersion"u8.SequenceEqual(key)
                    ? IsVersion(value)
                    : MembershipStore.ParseDowngradeTarget(value) is not null,
                _ => IsValidMeta(key, value),
            };
        }
        catch (CorruptionException)
        {
            return false;
        }
    }

    private static bool IsValidMeta(ReadOnlySpan<byte> key, byte[] value) =>
        key.SequenceEqual(MetaBucket.ConsistentIndexKey) || key.SequenceEqual(MetaBucket.TermKey)
            ? MetaBucket.ParseNumber(key, value) < long.MaxValue
        : key.SequenceEqual(MetaBucket.ScheduledCompactKey) || key.SequenceEqual(MetaBucket.FinishedCompactKey)
            ? MetaBucket.ParseRevision(key, value) <= RecordSurvey.RevisionMax
        : key.SequenceEqual(MetaBucket.ConfStateKey) ? ConfStateJson.Read(value) is not null
        : !key.SequenceEqual(MetaBucket.StorageVersionKey) || IsVersion(value);

    private static bool IsVersion(byte[] text) =>
        text is [(byte)'3', (byte)'.', ..] && Release.TryParse(Encoding.UTF8.GetString(text), out _);

    private static bool IsId(byte[] key) => ulong.TryParse(key, NumberStyles.AllowHexSpecifier, null, out _);

    private ulong? Number(ReadOnlySpan<byte> key) =>
        this[BucketId.Meta].TryGetValue(key.ToArray(), out var value) ? MetaBucket.ParseNumber(key, value) : null;

    private long Revision(ReadOnlySpan<byte> key) =>
        MetaBucket.ParseRevision(key, this[BucketId.Meta].GetValueOrDefault(key.ToArray())) ?? 0;

    private sealed class EntryList : ISalvageVisitor
    {
        public List<(byte[] Key, byte[] Value)> Entries { get; } = [];

        public bool HasLoss { get; set; }

        // A damaged page ID may lead into bucket key, which would not fit into memory. So its records are skipped.
        public void Visit(in FoundEntry entry)
        {
            if (RevisionKey.TryRead(entry.Key, out _, out _) && entry.Key[0] == 0)
            {
                HasLoss = true;
                return;
            }

            Entries.Add((entry.Key.ToArray(), entry.Value.ToArray()));
        }

        public void Lose(string problem) => HasLoss = true;
    }
}
