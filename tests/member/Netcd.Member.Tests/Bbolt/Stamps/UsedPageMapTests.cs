using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt.Stamps;
using Netcd.Bbolt.Tests.Support;
using Netcd.Bbolt.Walking;
using Netcd.Disk;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Bbolt.Tests.Stamps;

public sealed class UsedPageMapTests
{
    private static readonly BboltOptions Deferred = TestDatabase.Options with { DefersFreePages = true, PageSizeBytes = 1024 };

    [Theory]
    [InlineData(1UL, 0)]
    [InlineData(2UL, 33 << 20)] // Beyond the first chunk.
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public void The_loaded_free_pages_are_those_of_the_last_commit_whatever_fails(ulong seed, int ballastBytes)
    {
        var (prng, disk, tag) = (new Prng(seed), TestDatabase.NewDisk(), UInt128.Zero);
        for (var round = 0; round < 30; round++)
        {
            using var database = BboltDatabase.Open(disk, TestDatabase.Path, Deferred);
            Assert.Equal(tag, database.ReadTag());
            Assert.True(prng.Percent(20) || database.TryLoadFreePages() == (tag != 0));
            database.AssertSound();
            using var slowReader = prng.Percent(50) ? database.BeginRead() : null;
            for (var commits = prng.Next(1, 5); commits > 0; commits--)
            {
                using (var write = database.BeginWrite())
                {
                    write.Tag = prng.Percent(15) ? 0 : prng.NextUInt64();
                    Change(write.CreateBucket("key"u8), prng, round == 0 ? ballastBytes : 0);
                    if (round > 0 && prng.Percent(20))
                    {
                        disk.FailCall(SimCall.Write, number: 1, 28);
                        Assert.ThrowsAny<IOException>(() => write.Commit());
                    }
                    else
                    {
                        write.Commit();
                        tag = write.Tag;
                    }
                }

                database.AssertSound();
            }

            disk = disk.Kill();
        }
    }

    [Fact]
    public void A_changed_stamp_or_chunk_is_not_used()
    {
        var disk = Stamped(out var stamp);
        using var file = disk.Open(TestDatabase.Path, DiskOpenMode.ReadWrite);
        foreach (var offset in Enumerable.Range(80, 40).Concat(Enumerable.Range(stamp.Chunks[0].Page * 1024, 4096).Where(i => i % 99 == 0)))
        {
            var one = new byte[1];
            file.Read(offset, one);
            file.Write(offset, [(byte)(one[0] ^ 4)]);
            using (var database = BboltDatabase.Open(disk, TestDatabase.Path, Deferred))
            {
                Assert.False(database.TryLoadFreePages());
            }

            file.Write(offset, one);
        }
    }

    [Fact]
    public void An_audit_finds_a_page_that_the_tree_has_lost()
    {
        var disk = Stamped(out _);
        using var database = BboltDatabase.Open(disk, TestDatabase.Path, Deferred);
        Assert.True(database.TryLoadFreePages());
        using var read = database.BeginRead();
        Assert.False(database.BeginAudit(read, new WalkOptions()).Continue(long.MaxValue));

        var root = BinaryPrimitives.ReadInt64LittleEndian(read.Source.Page(read.Source.Meta.Root).Value(0));
        using var file = disk.Open(TestDatabase.Path, DiskOpenMode.ReadWrite);
        file.Write((root * 1024) + 10, [1, 0]);

        var damage = Assert.Throws<CorruptionException>(() => database.BeginAudit(read, new WalkOptions()).Continue(long.MaxValue));
        Assert.Equal("unreachable unfreed", damage.Problem);
    }

    private static SimDisk Stamped(out MetaStamp stamp)
    {
        var disk = TestDatabase.NewDisk();
        using var database = BboltDatabase.Open(disk, TestDatabase.Path, Deferred);
        database.Update(write =>
        {
            write.Tag = 5;
            Change(write.CreateBucket("key"u8), new Prng(1), 0);
        });
        using var read = database.BeginRead();
        stamp = Assert.IsType<MetaStamp>(MetaStamp.TryRead(read.Slice(0, 1024)));
        return disk;
    }

    private static void Change(BboltWriteBucket bucket, Prng prng, int ballastBytes)
    {
        if (ballastBytes > 0 && !bucket.TryGet("~"u8, out _))
        {
            bucket.Put("~"u8, new byte[ballastBytes]);
        }

        for (var i = 0; i < 30; i++)
        {
            bucket.Put(TestDatabase.Bytes($"{prng.Next(200)}"), new byte[prng.Next(3000)]);
            bucket.Delete(TestDatabase.Bytes($"{prng.Next(200)}"));
        }
    }
}
