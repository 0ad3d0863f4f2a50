using Netcd.Base;
using Netcd.Bbolt.Tests.Support;
using Netcd.Disk;

namespace Netcd.Bbolt.Tests;

/// <summary>Callers may reuse their buffers, and a failed call leaves the database usable.</summary>
public sealed class BboltCallerTests
{
    [Fact]
    public void Keys_and_values_may_be_changed_after_a_put()
    {
        using var database = TestDatabase.Open(TestDatabase.NewDisk());
        database.Update(transaction =>
        {
            var bucket = transaction.CreateBucket("b"u8);
            var (key, value) = ("key"u8.ToArray(), "value"u8.ToArray());
            bucket.Put(key, value);
            key.AsSpan().Fill(0xff);
            value.AsSpan().Fill(0xff);
        });
        using var read = database.BeginRead();
        Assert.True(read.TryGetBucket("b"u8, out var stored));
        var cursor = stored.Cursor();
        Assert.True(cursor.First());
        Assert.Equal("key"u8, cursor.Key);
        Assert.Equal("value"u8, cursor.Value);
        Assert.False(cursor.Next());
    }

    [Fact]
    public void A_database_that_failed_to_open_is_not_left_locked()
    {
        var disk = TestDatabase.NewDisk();
        TestDatabase.Open(disk).Dispose();
        var metas = new byte[2 * 4096];
        using (var file = disk.Open(TestDatabase.Path, DiskOpenMode.ReadWrite))
        {
            file.Read(0, metas);
            file.Write(0, Enumerable.Repeat((byte)0xff, metas.Length).ToArray());
        }

        Assert.Throws<CorruptionException>(() => TestDatabase.Open(disk));
        using (var file = disk.Open(TestDatabase.Path, DiskOpenMode.ReadWrite))
        {
            file.Write(0, metas);
        }

        TestDatabase.Open(disk).Dispose();
    }
}
