using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Salvaging.Guessing;
using Netcd.Offline.Salvaging.Remains;
using Netcd.Store.Checksums;
using Netcd.Store.Leases;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging;

/// <summary>
/// Writes what can be read of a state into a new database, and fills its gaps with records from other pages. It then
/// describes what that database still lacks.
/// </summary>
internal sealed class StateCopy(SalvageWork work, MemberRemains remains, FoundState state)
{
    // A transaction holds its records in memory.
    private const int CommitBytes = 8 << 20;

    private readonly HashSet<LeaseId> _leases = [];
    private BboltWriteTransaction? _transaction;
    private BboltWriteBucket? _keys;
    private RecordDigest _digest;
    private long _heldBytes;

    internal FoundState State => state;

    internal List<RecordGap> Gaps { get; private set; } = [];

    internal Dictionary<Revision, SuspectRecord> Suspects { get; private set; } = [];

    /// <summary>The number of records that come from outside the tree.</summary>
    internal long Filled { get; private set; }

    /// <summary>
    /// Whether those may be of the cluster from before a restore, which has used the same revisions for other writes.
    /// </summary>
    internal bool MayHaveForeignRecords => !remains.Log.BeginsEmpty;

    /// <summary>The deletions among the records that may be foreign.</summary>
    internal List<(Revision Revision, byte[] Key)> FilledDeletions { get; } = [];

    /// <summary>Whether a checksum has covered all records of the copy.</summary>
    internal bool AreRecordsChecked { get; private set; }

    /// <summary>Leases that only records name. They are added if the copy is not whole.</summary>
    internal List<LeaseId> AssumedLeases { get; } = [];

    /// <summary>The state from which the users and roles are; null if it is this one.</summary>
    internal FoundState? UserSource { get; private set; }

    internal bool LacksUsers => SmallBuckets.OfUsers.Any(state.Buckets.Damaged.Contains);

    internal bool LacksLeases => state.Buckets.Damaged.Contains(BucketId.Lease);

    /// <summary>Whether nothing that a client can read is known to be lost.</summary>
    internal bool IsWhole =>
        Gaps.Count == 0 && Suspects.Count == 0 && !state.HasHiddenDamage && !LacksUsers && !LacksLeases;

    internal void Write(string path)
    {
        var survey = state.Survey(work, remains.Mark.Records);
        var repaired = ValueRepair.Find(work, remains, state, survey.Suspects);
        Gaps = [.. survey.Gaps];
        Suspects = survey.Suspects.Where(suspect => !repaired.ContainsKey(suspect.Key)).ToDictionary();
        using var database = BboltDatabase.Open(
            work.Tools.Disk, path, new BboltOptions { NoSync = true, ReleasesPages = true });
        using var file = work.Tools.Disk.Open(path, DiskOpenMode.ReadWrite);
        try
        {
            CopyRecords(survey, repaired, (revision, isTombstone, stored) =>
            {
                Append(database, revision, isTombstone, stored);
                if (_heldBytes >= CommitBytes)
                {
                    Commit();
                    file.BeginSync(0, database.SizeBytes);
                }
            });
            AreRecordsChecked = state.AreRecordsChecked && Filled == 0;
            if (state.Seal?.Records.Matches(_digest) == true)
            {
                (Gaps, Suspects, AreRecordsChecked) = ([], [], true);
                FilledDeletions.Clear();
            }

            // With a wrong index, the state may lack entries before it, which the log then has to bring back.
            if (state.Buckets.Damaged.Contains(BucketId.Meta) && Gaps is not [.., { Before.Main: long.MaxValue }])
            {
                Gaps.Add(new RecordGap(survey.Last, RecordGap.End));
            }

            WriteSmallBuckets(_transaction ??= database.BeginWrite());
            Commit();
        }
        finally
        {
            _transaction?.Dispose();
        }
    }

    private void CopyRecords(RecordSurvey survey, Dictionary<Revision, byte[]> repaired, RecordSurvey.RecordSink write)
    {
        var search = LeafSearch.FindRecords(
            work, Gaps.Count == 0 ? [] : remains.Databases, found => RecordGap.AnyHas(Gaps, found));
        using var copies = search.Live().GetEnumerator();
        var hasCopy = copies.MoveNext();
        var (done, total) = (0L, survey.Bytes + search.Bytes);
        var again = new RecordSurvey(state, remains.Mark.Records, static _ => { })
        {
            IsProven = survey.IsProven,
            Difference = survey.Difference,
            Sink = (revision, isTombstone, stored) =>
            {
                FillUpTo(revision);
                work.Step("copying", done += stored.Length, total);
                write(revision, isTombstone, repaired.TryGetValue(revision, out var right) ? right : stored);
            },
        }.Run();
        if (again.Digest != survey.Digest)
        {
            throw new OfflineException(
                $"{state.Pages?.File.Path} gives other bytes each time. Copy the data directory to a sound disk first");
        }

        FillUpTo(RecordGap.End);

        // Pages of a later commit may have records that the state does not have yet.
        void FillUpTo(Revision end)
        {
            for (; hasCopy && copies.Current.Revision < end; hasCopy = copies.MoveNext())
            {
                var (revision, isTombstone, isOdd, stored) = copies.Current;
                if (end == RecordGap.End && state.Seal?.Records.Matches(_digest) == true)
                {
                    return;
                }

                if (isOdd)
                {
                    Suspects[revision] = new([.. StoredKeyValue.Parse(stored).Key], default, default, Checksum: null);
                }

                if (isTombstone && MayHaveForeignRecords)
                {
                    FilledDeletions.Add((revision, [.. StoredKeyValue.Parse(stored).Key]));
                }

                Filled++;
                work.Step("copying", done += stored.Length, total);
                write(revision, isTombstone, stored);
            }
        }
    }

    private void Append(BboltDatabase database, Revision revision, bool isTombstone, ReadOnlySpan<byte> stored)
    {
        if (_keys is null)
        {
            _transaction = database.BeginWrite();
            _keys = _transaction.CreateBucket(Buckets.NameOf(BucketId.Key));
            _keys.FillPercent = 0.9;
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        _keys.Append(key[..RevisionKey.Write(key, revision, isTombstone)], stored);
        _heldBytes += stored.Length + (4 * key.Length);
        var record = StoredKeyValue.ParseOrEmpty(stored);
        _leases.Add(record.Lease);
        if (state.Seal is not null)
        {
            _digest += RecordDigest.Of(revision, isTombstone, Crc32C.Update(0, stored), record);
        }
    }

    private void Commit()
    {
        _transaction?.Commit();
        _transaction?.Dispose();
        (_transaction, _keys, _heldBytes) = (null, null, 0);
    }

    private void WriteSmallBuckets(BboltWriteTransaction transaction)
    {
        UserSource = !LacksUsers ? null : remains.States
            .Where(static state => !state.IsEmptyStore && !SmallBuckets.OfUsers.Any(state.Buckets.Damaged.Contains))
            .MaxBy(static state => state.Index);
        foreach (var id in Enum.GetValues<BucketId>())
        {
            var bucket = transaction.CreateBucket(Buckets.NameOf(id));
            foreach (var (key, value) in (SmallBuckets.OfUsers.Contains(id) ? UserSource ?? state : state).Buckets[id])
            {
                bucket.Put(key, value);
            }
        }

        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteUInt64BigEndian(number, state.Index.Value);
        transaction.CreateBucket(Buckets.NameOf(BucketId.Meta)).Put(MetaBucket.ConsistentIndexKey, number);
        if (IsWhole)
        {
            return;
        }

        // A key without its lease would stay for ever, and a revocation in the log would not find it.
        Span<byte> record = stackalloc byte[LeaseRecord.BytesMax];
        var leases = transaction.CreateBucket(Buckets.NameOf(BucketId.Lease));
        foreach (var lease in _leases.Where(static lease => !lease.IsNone))
        {
            BinaryPrimitives.WriteInt64BigEndian(number, lease.Value);
            if (!leases.TryGet(number, out _))
            {
                var key = number.ToArray();
                leases.Put(key, remains.States.Select(state => state.Buckets[BucketId.Lease].GetValueOrDefault(key))
                    .FirstOrDefault(static record => record is not null)
                    ?? record[..new LeaseRecord(lease, GuessedLeases.TtlSeconds, 0).Write(record)]);
                AssumedLeases.Add(lease);
            }
        }
    }
}
