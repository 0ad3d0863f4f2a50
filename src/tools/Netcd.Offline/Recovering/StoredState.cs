using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Survivors;
using Netcd.Offline.Observing;
using Netcd.State.Machine.Apply;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Recovering;

/// <summary>Reads the revision, the alarms and two writes from a database, without a lock or a scan.</summary>
internal static class StoredState
{
    // How far from each end a sample is looked for. Tombstones and long keys are passed over.
    private const int RecordsMax = 10_000;

    /// <summary>Returns null if there is no database.</summary>
    internal static AppliedState? Read(IDisk disk, string path)
    {
        if (!disk.FileExists(path) || BboltDatabase.IsUnwritten(disk, path, Backend.NewDatabasePageBytes))
        {
            return null;
        }

        using var database = BboltDatabase.Open(
            disk, path, new BboltOptions { ReadOnly = true, NoLock = true, ReserveBytes = 0 });
        using var transaction = database.BeginRead();
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out var keys))
        {
            return null;
        }

        // A compaction may have deleted the newest records.
        var cursor = keys.Cursor();
        var newest = cursor.Last() ? RevisionKey.Read(cursor.Key, out _).Main : 1;
        var compacted = MetaBucket.ParseRevision(
            MetaBucket.ScheduledCompactKey, Meta(transaction, MetaBucket.ScheduledCompactKey));
        var applied = MetaBucket.ParseNumber(
            MetaBucket.ConsistentIndexKey, Meta(transaction, MetaBucket.ConsistentIndexKey));
        KeySample?[] samples = [Sample(keys.Cursor(), isOldest: true), Sample(keys.Cursor(), isOldest: false)];
        return new AppliedState(applied, applied, Math.Max(newest, compacted ?? 0))
        {
            Alarms = Alarms(transaction),
            Samples = [.. samples.OfType<KeySample>()],
        };
    }

    private static byte[]? Meta(BboltReadTransaction transaction, ReadOnlySpan<byte> key)
    {
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Meta), out var bucket))
        {
            return null;
        }

        var cursor = bucket.Cursor();
        return cursor.Seek(key) && cursor.Key.SequenceEqual(key) ? cursor.Value.ToArray() : null;
    }

    private static List<RaisedAlarm> Alarms(BboltReadTransaction transaction)
    {
        var alarms = new List<RaisedAlarm>();
        if (transaction.TryGetBucket(Buckets.NameOf(BucketId.Alarm), out var bucket))
        {
            var cursor = bucket.Cursor();
            for (var found = cursor.First(); found; found = cursor.Next())
            {
                var alarm = AlarmStore.Decode(cursor.Key.ToArray());
                alarms.Add(new RaisedAlarm(TrialStart.NameOf(alarm.Type), $"{alarm.Member}"));
            }
        }

        return alarms;
    }

    // Only a revision with a single write will do: a transaction may write a key and delete it again.
    private static KeySample? Sample(BboltCursor cursor, bool isOldest)
    {
        var found = isOldest ? cursor.First() : cursor.Last();
        var previous = 0L;
        for (var count = 0; found && count < RecordsMax; count++)
        {
            var revision = RevisionKey.Read(cursor.Key, out var isTombstone);
            var record = StoredKeyValue.Parse(cursor.Value);
            var sample = revision.Sub == 0 && revision.Main != previous && !isTombstone
                && record.Key.Length is > 0 and <= KeySample.KeyBytesMax
                    ? KeySample.Of(record.Key, revision.Main, record.Value)
                    : null;
            (previous, found) = (revision.Main, isOldest ? cursor.Next() : cursor.Previous());
            if (sample is not null && (!found || RevisionKey.Read(cursor.Key, out _).Main != previous))
            {
                return sample;
            }
        }

        return null;
    }
}
