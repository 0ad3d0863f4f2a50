using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Offline.Backups;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;

namespace Netcd.Offline.Checking;

/// <summary>
/// Checks a whole database file: the meta pages, that every page is reached exactly once, the key order, and that each
/// record in bucket <c>key</c> is a revision with a KeyValue. For a backup, it also checks the checksum at the end.
/// </summary>
public static class DatabaseCheck
{
    // Stop listing after this many problems, because more do not help.
    private const int RecordProblemsMax = 100;

    /// <exception cref="OfflineException">The file is missing or in use.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static DatabaseReport Run(OfflineTools tools, string path)
    {
        DataFile.Require(tools.Disk, path);
        return LockWait.Run(tools.LockTimeout, () => Check(tools, path));
    }

    private static DatabaseReport Check(OfflineTools tools, string path)
    {
        try
        {
            using var database = BboltDatabase.Open(tools.Disk, path, new BboltOptions { ReadOnly = true });
            var problems = new List<DatabaseProblem>(database.Check());
            var buckets = new List<(string Name, long Records)>();
            using var transaction = database.BeginRead();
            CheckRecords(transaction, buckets, problems);

            // Any damage changes the checksums, so report a mismatch only if nothing else was found.
            if (problems.Count == 0 && FindSealMismatch(database) is { } damage)
            {
                problems.Add(new DatabaseProblem(null, path, damage));
            }

            if (problems.Count == 0 && BackupChecksum.FindMismatch(tools.Disk, path) is { } mismatch)
            {
                problems.Add(new DatabaseProblem(null, path, mismatch));
            }

            return new DatabaseReport(
                path,
                transaction.SizeBytes,
                (long)transaction.HighWaterMark.Value,
                transaction.TxId,
                buckets,
                problems);
        }
        catch (DatabaseLockedException locked)
        {
            throw DataFile.InUse(path, locked);
        }
        catch (CorruptionException corruption)
        {
            var problem = DataFile.Describe(tools.Disk, path, corruption);
            return new DatabaseReport(path, 0, 0, default, [], [new DatabaseProblem(null, "", problem)]);
        }
    }

    private static string? FindSealMismatch(BboltDatabase database)
    {
        try
        {
            SealCheck.Run(database);
            return null;
        }
        catch (CorruptionException damage)
        {
            return damage is DamagedRecordException record ? $"{damage.Message} (key {record.Key})" : damage.Message;
        }
    }

    private static void CheckRecords(
        BboltReadTransaction transaction,
        List<(string Name, long Records)> buckets,
        List<DatabaseProblem> problems)
    {
        IReadOnlyList<byte[]> names;
        try
        {
            names = transaction.BucketNames();
        }
        catch (CorruptionException)
        {
            // The check of the pages has already reported this damage.
            return;
        }

        foreach (var name in names)
        {
            var shown = Encoding.UTF8.GetString(name);
            var count = 0L;
            try
            {
                if (!transaction.TryGetBucket(name, out var bucket))
                {
                    problems.Add(new DatabaseProblem(null, $"bucket \"{shown}\"", "it cannot be found by its name"));
                    continue;
                }

                var isKeys = name.AsSpan().SequenceEqual(Buckets.NameOf(BucketId.Key));
                var cursor = bucket.Cursor();
                for (var found = cursor.First(); found; found = cursor.Next())
                {
                    count++;
                    if (isKeys && problems.Count < RecordProblemsMax && Problem(cursor.Key, cursor.Value) is { } reason)
                    {
                        problems.Add(new DatabaseProblem(null, $"bucket \"{shown}\", record {count}", reason));
                    }
                }
            }
            catch (CorruptionException)
            {
                // The check of the pages has already reported this damage.
            }

            buckets.Add((shown, count));
        }
    }

    private static string? Problem(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (!RevisionKey.TryRead(key, out var revision, out var tombstone))
        {
            return $"key {Convert.ToHexStringLower(key)} is not a revision";
        }

        try
        {
            var record = StoredKeyValue.Parse(value);

            // A restore with a bumped revision creates one empty record.
            return record.Key.IsEmpty && !value.IsEmpty
                ? $"revision {revision} has no key"
                : !tombstone && !value.IsEmpty && record.ModRevision != revision.Main
                    ? $"revision {revision} contains a change of revision {record.ModRevision}"
                    : null;
        }
        catch (CorruptionException corruption)
        {
            return $"revision {revision}: {corruption.Problem}";
        }
    }
}

/// <summary>The result of checking a database file.</summary>
/// <param name="Path">Path of the file.</param>
/// <param name="SizeBytes">Logical size; 0 if the file has no valid state.</param>
/// <param name="Pages">Number of pages below the high water mark.</param>
/// <param name="TxId">The last transaction of the state that was checked.</param>
/// <param name="Buckets">Number of readable records in each bucket.</param>
/// <param name="Problems">Empty for a sound file.</param>
public sealed record DatabaseReport(
    string Path,
    long SizeBytes,
    long Pages,
    TxId TxId,
    IReadOnlyList<(string Name, long Records)> Buckets,
    IReadOnlyList<DatabaseProblem> Problems)
{
    public bool IsSound => Problems.Count == 0;
}
