using System.Text;
using Netcd.Base;
using Netcd.Bbolt.Tests.Support;
using Netcd.Bbolt.Walking;
using Netcd.Disk;
using Netcd.TestKit.Disk;

namespace Netcd.Bbolt.Tests.Walking;

public sealed class PageWalkTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(300)]
    [InlineData(60_000)] // More leaves than one list holds.
    public void A_walk_in_steps_visits_what_a_cursor_does_from_any_key_on(int keys)
    {
        var prng = new Prng((ulong)keys);
        using var database = Filled(TestDatabase.NewDisk(), keys, prng);
        using var transaction = database.BeginRead();
        var all = transaction.Entries("key").Select(entry => Text(entry.Key, entry.Value)).ToList();
        foreach (var from in (string[])["", "0", $"{keys / 3:D6}", $"{keys / 2:D6}x", "x"])
        {
            var visitor = new Collector();
            var walk = transaction.BeginWalk(new WalkOptions
            {
                Bucket = "key"u8.ToArray(),
                Visitor = visitor,
                From = TestDatabase.Bytes(from),
                ChecksKeys = from.Length == 0,
            });
            while (walk.Continue(1 << prng.Next(20)))
            {
                Assert.False(walk.IsComplete);
            }

            Assert.Equal(all.Where(entry => string.CompareOrdinal(entry, from) >= 0), visitor.Entries);
            Assert.Equal(from.Length == 0, walk.IsComplete);
        }
    }

    [Fact]
    public void Leaves_in_scattered_holes_make_neither_a_partial_walk_nor_a_step_read_what_lies_between()
    {
        using var database = TestDatabase.Open(TestDatabase.NewDisk());
        void Change(string bucket, int step, bool deletes) => database.Update(write =>
        {
            for (var i = 0; i < 4000; i += step)
            {
                var key = TestDatabase.Bytes($"{i:D6}");
                if (deletes)
                {
                    write.CreateBucket(TestDatabase.Bytes(bucket)).Delete(key);
                    write.CreateBucket(TestDatabase.Bytes(bucket)).Delete(TestDatabase.Bytes($"{i + 1:D6}"));
                }
                else
                {
                    write.CreateBucket(TestDatabase.Bytes(bucket)).Put(key, new byte[5000]);
                }
            }
        });
        Change("other", 1, deletes: false);
        Change("other", 200, deletes: true);
        Change("key", 100, deletes: false);
        using var read = database.BeginRead();
        var options = new WalkOptions { Bucket = "key"u8.ToArray(), Visitor = new Collector(), ReadAheadBytes = 1 << 20 };

        var part = read.BeginWalk(options with { From = [0] });
        part.Continue(long.MaxValue);
        Assert.InRange(part.RequestedBytes, 200_000, read.SizeBytes / 20);

        var whole = read.BeginWalk(options);
        for (var before = 0L; whole.Continue(1 << 20); before = whole.RequestedBytes)
        {
            Assert.InRange(whole.RequestedBytes - before, 0, 6 << 20);
        }
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(5000)]
    public void A_walk_over_scattered_leaves_asks_the_disk_for_about_twice_their_size(int valueBytes)
    {
        using var database = TestDatabase.Open(TestDatabase.NewDisk());
        for (var round = 0; round < 150; round++)
        {
            database.Update(write =>
            {
                for (var i = 0; i < 30; i++)
                {
                    write.CreateBucket(i < 3 ? "key"u8 : "other"u8).Put(TestDatabase.Bytes($"{round:D3}{i:D2}"), new byte[i < 3 ? valueBytes : 9000]);
                }
            });
        }

        database.Update(write => write.DeleteBucket("other"u8));
        using var read = database.BeginRead();
        var (thrifty, eager) = (Walk(extraBytesMax: 256 << 10), Walk(extraBytesMax: null));

        var limit = (2 * thrifty.ReadBytes) + (1 << 20);
        Assert.InRange(thrifty.RequestedBytes, thrifty.ReadBytes / 2, limit);
        Assert.InRange(eager.RequestedBytes, limit + 1, read.SizeBytes + (2 * eager.ReadBytes));

        PageWalk Walk(long? extraBytesMax)
        {
            var visitor = new Collector();
            var walk = read.BeginWalk(new WalkOptions { Bucket = "key"u8.ToArray(), Visitor = visitor, ReadAheadBytes = 128 << 10, ExtraBytesMax = extraBytesMax });
            walk.Continue(long.MaxValue);
            Assert.Equal(450, visitor.Entries.Count);
            return walk;
        }
    }

    [Fact]
    public void The_free_pages_are_the_same_whoever_walks()
    {
        var disk = TestDatabase.NewDisk();
        Filled(disk, 2000, new Prng(1)).Dispose();
        long free;
        using (var eager = TestDatabase.Open(disk))
        {
            free = eager.FreeBytes;
        }

        Assert.True(free > 0);
        foreach (var walks in (bool[])[true, false])
        {
            using var database = BboltDatabase.Open(disk, TestDatabase.Path, TestDatabase.Options with { DefersFreePages = true });
            Assert.Equal(0, database.FreeBytes);
            if (walks)
            {
                using var transaction = database.BeginRead();
                var walk = transaction.BeginWalk(new WalkOptions());
                walk.Continue(long.MaxValue);
                database.TakeFreePages(walk);
            }

            database.BeginWrite().Dispose();
            Assert.Equal(free, database.FreeBytes);
            database.AssertSound();
        }
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    public void A_walk_that_checks_keys_refuses_the_files_that_the_checker_refuses(ulong seed)
    {
        var prng = new Prng(seed);
        var disk = TestDatabase.NewDisk();
        Filled(disk, 400, prng).Dispose();
        using var file = disk.Open(TestDatabase.Path, DiskOpenMode.ReadWrite);
        var refused = 0;
        for (var round = 0; round < 3000; round++)
        {
            var offset = (prng.Next(2, (int)(file.Length / 1024) - 1) * 1024L) + prng.Next(16 << prng.Next(7));
            var before = new byte[1];
            file.Read(offset, before);
            file.Write(offset, [(byte)(prng.Percent(50) ? before[0] + prng.Next(-1, 1) : prng.Next(256))]);
            using (var database = BboltDatabase.Open(disk, TestDatabase.Path, TestDatabase.Options with { ReadOnly = true }))
            using (var transaction = database.BeginRead())
            {
                var walk = transaction.BeginWalk(new WalkOptions { ChecksKeys = true });
                var problem = Record.Exception(() => walk.Continue(long.MaxValue));
                Assert.True(problem is null or CorruptionException, problem?.ToString());
                Assert.True(database.Check().Count > 0 == problem is not null, $"offset {offset}: {problem}");
                refused += problem is null ? 0 : 1;
            }

            file.Write(offset, before);
        }

        Assert.InRange(refused, 300, 2700);
    }

    private static BboltDatabase Filled(SimDisk disk, int keys, Prng prng)
    {
        var options = TestDatabase.Options with { PageSizeBytes = 1024, GrowthBytes = 0 };
        var database = BboltDatabase.Open(disk, TestDatabase.Path, options);
        database.Update(transaction =>
        {
            transaction.CreateBucket("inline"u8).Put("a"u8, "b"u8);
            var (bucket, other) = (transaction.CreateBucket("key"u8), transaction.CreateBucket("other"u8));
            for (var i = 0; i < keys; i++)
            {
                (i % 10 == 9 ? other : bucket).Put(TestDatabase.Bytes($"{i:D6}"), new byte[keys < 9 ? 1 : prng.Next(100, 800)]);
            }
        });
        database.Update(transaction => transaction.CreateBucket("key"u8).Delete("000001"u8));
        return database;
    }

    private static string Text(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => $"{Encoding.ASCII.GetString(key)}={value.Length}";

    private sealed class Collector : IEntryVisitor
    {
        public List<string> Entries { get; } = [];

        public void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Entries.Add(Text(key, value));
    }
}
