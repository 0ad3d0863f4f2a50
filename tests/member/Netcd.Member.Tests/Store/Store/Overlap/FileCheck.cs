using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Tests;

/// <summary>Opens copies of a database as a restarted member would, and compares them with the model.</summary>
internal sealed class FileCheck(HistoryModel model, string directory)
{
    private int _count;
    private int _unfinished;

    public int Count => _count;

    /// <summary>Number of copies that were in the middle of a compaction.</summary>
    public int Unfinished => _unfinished;

    /// <summary>
    /// Checks that etcd finds the right numbers. It reads them from a key's first record, and counts from there.
    /// </summary>
    public static void AssertRightForEtcd(Backend backend)
    {
        Dictionary<string, (long Created, long Version)> keys = new(StringComparer.Ordinal);
        var view = backend.AcquireView();
        try
        {
            var cursor = view.Pages.KeyCursor();
            for (var found = cursor.First(); found; found = cursor.Next())
            {
                var main = RevisionKey.Read(cursor.Key, out var tombstone).Main;
                var record = StoredKeyValue.Parse(cursor.Value);
                var key = TestStore.Text(record.Key);
                var stored = (record.CreateRevision, record.Version);
                if (!tombstone && keys.TryGetValue(key, out var before)
                    && (before.Version == 0 ? (main, 1) : (before.Created, before.Version + 1)) is var counted
                    && counted != stored)
                {
                    Assert.Fail($"etcd takes the put at {main} for {counted}, but it is {stored}");
                }

                keys[key] = stored;
            }
        }
        finally
        {
            view.Release();
        }
    }

    /// <summary>Checks one copy. Thread safe.</summary>
    public void Run(byte[] database)
    {
        var disk = new UnsyncedDisk(RealDisk.Instance);
        var folder = Directory.CreateDirectory($"{directory}/copy{Interlocked.Increment(ref _count)}").FullName;
        var path = folder + "/db";
        File.WriteAllBytes(path, database);
        var (revision, compacted) = model.After(BackendFile.Check(disk, path));
        using (var backend = Backend.Open(disk, path, new BackendOptions(), static _ => { }))
        {
            AssertRightForEtcd(backend);
            var store = MvccStore.Open(backend, lessor: null, new StoreOptions());
            Assert.Equal((revision, compacted), (store.CurrentRevision, store.CompactRevision));
            AssertKeys(store, revision);
            AssertKeys(store, Math.Max(1, compacted));
            Interlocked.Add(ref _unfinished, store.IsCompacting ? 1 : 0);

            // The hash of a store without keys waits for the compaction.
            var hash = model.Hash(revision, compacted);
            Assert.True(store.KeyCount == 0 || hash == HashOf(store), "the hash differs before the compaction");
            while (store.RunCompactionSlice())
            {
            }

            Assert.Equal(hash, HashOf(store));
            Assert.Equal(model.Kept(revision, compacted).Select(change => change.Revision), Revisions(backend));
        }

        Directory.Delete(folder, recursive: true);
    }

    private static uint HashOf(MvccStore store)
    {
        Assert.Equal(StoreStatus.Ok, store.HashKeyValues(0, out var hash, out _));
        return hash.Hash;
    }

    private static List<Revision> Revisions(Backend backend)
    {
        List<Revision> revisions = [];
        var view = backend.AcquireView();
        var cursor = view.Pages.KeyCursor();
        for (var found = cursor.First(); found; found = cursor.Next())
        {
            revisions.Add(RevisionKey.Read(cursor.Key, out _));
        }

        view.Release();
        return revisions;
    }

    // Ranges return the records, while puts and comparisons use the numbers in the index.
    private void AssertKeys(MvccStore store, long revision)
    {
        var expected = model.Range(0, model.KeyCount, revision);
        var query = new RangeQuery { Key = [0], RangeEnd = [0], Revision = revision };
        Assert.Equal(StoreStatus.Ok, store.Range(query, out var selection));
        Assert.Equal((expected.Count, expected.Count), (selection!.Count, selection.KvCount));
        for (var i = 0; i < expected.Count; i++)
        {
            var put = expected[i];
            model.AssertRecord(put, selection.StoredAt(i));
            if (!store.State.Index.TryGet(model.Keys[put.Key], revision, out var entry)
                || entry != new Indexing.IndexEntry(put.Revision, put.Created, put.Version, Crc32C.Update(0, selection.StoredAt(i))))
            {
                Assert.Fail($"the index has {entry} for {put}");
            }
        }

        selection.Release();
    }
}
