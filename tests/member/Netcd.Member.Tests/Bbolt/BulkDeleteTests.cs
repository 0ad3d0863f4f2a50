using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt.Tests.Support;
using Netcd.TestKit.Disk;

namespace Netcd.Bbolt.Tests;

public sealed class BulkDeleteTests
{
    private const int Keys = 6000;

    public static TheoryData<int, ulong> Cases()
    {
        // Long keys make a tree of many levels, and the longest have overflow pages.
        var cases = new TheoryData<int, ulong>();
        foreach (var keyBytes in (int[])[8, 300, 1500])
        {
            for (var seed = 1UL; seed <= 6; seed++)
            {
                cases.Add(keyBytes, seed);
            }
        }

        return cases;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Runs_of_deletions_between_puts_agree_with_a_sorted_set(int keyBytes, ulong seed)
    {
        var prng = new Prng(seed);
        using var database = Filled(keyBytes, Keys);
        SortedSet<int> model = [.. Enumerable.Range(0, Keys)];
        for (var round = 0; round < 8; round++)
        {
            using var before = database.BeginRead();
            var old = Numbers(before);
            database.Update(transaction =>
            {
                for (var run = prng.Next(1, 5); run > 0; run--)
                {
                    ChangeRun(transaction.CreateBucket("key"u8), model, keyBytes, prng);
                }
            });
            using var after = database.BeginRead();
            Assert.Equal(model, Numbers(after));
            Assert.Equal(old, Numbers(before));
        }

        var all = new KeyList([.. Enumerable.Range(0, Keys).Union(model).Order()], keyBytes);
        database.Update(transaction => transaction.CreateBucket("key"u8).Delete(all));
        Assert.Equal(model, all.Found);
        using var last = database.BeginRead();
        Assert.Empty(Numbers(last));
    }

    [Fact]
    public void Deletions_that_are_not_committed_change_nothing()
    {
        using var database = Filled(keyBytes: 8, Keys);
        using (var transaction = database.BeginWrite())
        {
            transaction.CreateBucket("key"u8).Delete(new KeyList([.. Enumerable.Range(0, Keys)], 8));
        }

        database.Update(transaction => transaction.CreateBucket("other"u8));
        using var after = database.BeginRead();
        Assert.Equal(Enumerable.Range(0, Keys), Numbers(after));
    }

    [Fact]
    public void Whole_leaves_are_deleted_without_copying_them()
    {
        // These are 3,000 leaves. The copy of one takes more than 800 bytes.
        using var database = Filled(keyBytes: 8, 30_000);
        var keys = new KeyList([.. Enumerable.Range(0, 30_000)], 8);
        using var transaction = database.BeginWrite();
        var bucket = transaction.CreateBucket("key"u8);
        var before = GC.GetAllocatedBytesForCurrentThread();
        bucket.Delete(keys);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 3000 * 200);
    }

    private static void ChangeRun(BboltWriteBucket bucket, SortedSet<int> model, int keyBytes, Prng prng)
    {
        var start = prng.Percent(20) ? 0 : prng.Next(Keys);
        var gapsPercent = prng.Percent(50) ? 0 : 2;
        var run = Enumerable.Range(start, prng.Next(1, 1500)).Where(_ => !prng.Percent(gapsPercent)).ToList();
        if (prng.Percent(10))
        {
            run.Reverse();
        }

        var keys = new KeyList(run, keyBytes);
        bucket.Delete(keys);
        model.ExceptWith(run);
        for (var puts = run.Count == 0 ? 0 : prng.Next(4); puts > 0; puts--)
        {
            var index = prng.Next(run.Count);
            Assert.Equal(model.Contains(run[index]), bucket.TryGet(keys.KeyAt(index), out _));
            bucket.Put(keys.KeyAt(index), new byte[300]);
            model.Add(run[index]);
        }
    }

    [Fact]
    public void A_commit_of_scattered_pages_waits_for_the_device_after_each_128_writes()
    {
        var disk = TestDatabase.NewDisk();
        var waits = new List<(long Offset, long End, int Writes)>();
        using var database = Filled(8, 30_000, disk);
        disk.OnWaitForWrites = (offset, length) => waits.Add((offset, offset + length, disk.Calls(SimCall.Write)));
        DeleteEach(40, first: 0);
        Assert.Empty(waits);

        // These changes go to the pages that the first ones have freed.
        var before = disk.Calls(SimCall.Write);
        DeleteEach(40, first: 20);

        Assert.InRange(waits.Count, 3, 10);
        Assert.Equal(waits.Select((_, i) => before + (128 * (i + 1))), waits.Select(wait => wait.Writes));
        Assert.All(waits.Zip(waits.Skip(1)), pair => Assert.InRange(pair.First.End, pair.First.Offset + (128 * 4096), pair.Second.Offset));

        disk.OnWaitForWrites = (_, _) => throw new IOException("the device has failed");
        Assert.Throws<IOException>(() => DeleteEach(40, first: 10));
        using var reader = database.BeginRead();
        Assert.Equal(30_000 - 1500, Numbers(reader).Count);

        void DeleteEach(int step, int first) => database.Update(transaction => transaction.CreateBucket("key"u8).Delete(
            new KeyList([.. Enumerable.Range(0, 30_000 / step).Select(i => first + (i * step))], 8)));
    }

    [Fact]
    public void A_commit_of_adjacent_pages_waits_for_the_device_after_each_4_MB()
    {
        var disk = TestDatabase.NewDisk();
        var waits = new List<(long Offset, long End)>();
        disk.OnWaitForWrites = (offset, length) => waits.Add((offset, offset + length));

        // 14 MB of pages.
        using var database = Filled(8, 35_000, disk);

        Assert.Equal(3, waits.Count);
        Assert.All(waits, wait => Assert.InRange(wait.End - wait.Offset, 4 << 20, 5 << 20));
        Assert.All(waits.Zip(waits.Skip(1)), pair => Assert.Equal(pair.First.End, pair.Second.Offset));
        using var reader = database.BeginRead();
        Assert.Equal(35_000, Numbers(reader).Count);
    }

    private static BboltDatabase Filled(int keyBytes, int count, SimDisk? disk = null)
    {
        var database = TestDatabase.Open(disk ?? TestDatabase.NewDisk());
        var keys = new KeyList([.. Enumerable.Range(0, count)], keyBytes);
        database.Update(transaction =>
        {
            var bucket = transaction.CreateBucket("key"u8);
            bucket.FillPercent = 0.9;
            for (var i = 0; i < count; i++)
            {
                bucket.Put(keys.KeyAt(i), new byte[330]);
            }
        });
        return database;
    }

    private static List<int> Numbers(BboltReadTransaction transaction) =>
        transaction.Entries("key").ConvertAll(entry => BinaryPrimitives.ReadInt32BigEndian(entry.Key));

    private sealed class KeyList(List<int> numbers, int keyBytes) : IKeyList
    {
        private readonly byte[] _key = new byte[keyBytes];

        public int Count => numbers.Count;

        public List<int> Found { get; } = [];

        public void Deleted(int index, ReadOnlySpan<byte> value) => Found.Add(numbers[index]);

        public ReadOnlySpan<byte> KeyAt(int index)
        {
            BinaryPrimitives.WriteInt32BigEndian(_key, numbers[index]);
            return _key;
        }
    }
}
