using Netcd.Base;
using Netcd.Bbolt.Tests.Support;
using Netcd.Bbolt.Walking;

namespace Netcd.Bbolt.Tests.Walking;

public sealed class DeviceCheckTests
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Damage_beneath_the_cache_is_found_in_every_used_page_and_in_no_free_one(bool hasDirectReads, bool isUnreadable)
    {
        var filled = TestDatabase.NewDisk();
        int pages;
        using (var database = TestDatabase.Open(filled))
        {
            for (var i = 0; i < 40; i++)
            {
                database.Update(write => write.CreateBucket("key"u8).Put([(byte)(i % 30)], new byte[i * 1200]));
            }

            pages = (int)(database.SizeBytes / 4096);
        }

        var found = new List<bool>();
        for (var page = 2; page < pages; page++)
        {
            var disk = filled.Kill();
            disk.HasDirectReads = hasDirectReads;
            using var database = TestDatabase.Open(disk);
            using var state = database.BeginRead();
            if (isUnreadable)
            {
                disk.BreakBlock(TestDatabase.Path, page * 4096);
            }
            else
            {
                disk.DamageMedium(TestDatabase.Path, (page * 4096) + 4095, [0xa5]);
            }

            var walk = database.BeginAudit(state, new WalkOptions());
            Assert.False(walk.Continue(long.MaxValue));
            var failure = Record.Exception(() =>
            {
                while (walk.Device!.Continue(1))
                {
                }
            });

            Assert.True(walk.Used.Contains(page) ? failure is CorruptionException : failure is null, $"page {page}: {failure}");
            found.Add(failure is not null);
        }

        Assert.True(found.Count > 128 && found.Contains(true) && found.Contains(false));
    }

    [Fact]
    public void A_file_with_a_bad_sector_opens_unless_its_state_needs_that_page()
    {
        var filled = TestDatabase.NewDisk();
        using var sound = TestDatabase.Open(filled);
        for (var i = 0; i < 60; i++)
        {
            sound.Update(write => write.CreateBucket("key"u8).Put([(byte)(i % 45)], new byte[i * 1200]));
        }

        using var state = sound.BeginRead();
        var walk = state.BeginWalk(new WalkOptions());
        walk.Continue(long.MaxValue);
        for (var page = 0; page < walk.Used.Pages; page++)
        {
            var disk = filled.Kill();
            disk.BreakBlock(TestDatabase.Path, page * 4096, isCached: false);

            var failure = Record.Exception(() => TestDatabase.Open(disk).Dispose());

            Assert.True(walk.Used.Contains(page) ? failure is CorruptionException : failure is null, $"page {page}: {failure}");
        }
    }
}
