using Netcd.Base;
using Netcd.Bbolt.Tests.Support;
using Netcd.Disk;

namespace Netcd.Bbolt.Tests.Checking;

/// <summary>
/// A branch gets a wrong child while the database is open, so the check at its opening has not seen that. A write then succeeds, or ends
/// with a <see cref="CorruptionException"/>. Found by the simulator with seed 230065730, as a stack overflow.
/// </summary>
public sealed class WrongChildTests
{
    private const int PageBytes = 4096;
    private const int Keys = 48;

    private static readonly byte[] Image = NewImage();

    private static IEnumerable<int> Branches => Enumerable.Range(2, (Image.Length / PageBytes) - 2).Where(static page => Image[(page * PageBytes) + 8] == 1);

    private static int FirstLeaf => BitConverter.ToInt32(Image, (Branches.First() * PageBytes) + 16 + 8);

    [Fact]
    public void A_put_refuses_a_leaf_that_it_has_reached_through_another_branch()
    {
        var corruption = Assert.Throws<CorruptionException>(() => Write(Branches.ElementAt(1), slot: 0, FirstLeaf, static transaction =>
        {
            for (var i = 0; i < Keys; i++)
            {
                transaction.CreateBucket("key"u8).Put(Key(i), [1]);
            }

            Assert.Fail("all puts have succeeded");
        }));
        Assert.Equal(($"{TestDatabase.Path}: page {FirstLeaf}", "multiple references"), (corruption.Place, corruption.Problem));
    }

    [Fact]
    public void A_commit_refuses_to_merge_a_leaf_with_itself()
    {
        var corruption = Assert.Throws<CorruptionException>(() => Write(Branches.First(), slot: 1, FirstLeaf, static transaction =>
        {
            transaction.CreateBucket("key"u8).Delete(Key(0));
            transaction.CreateBucket("key"u8).Delete(Key(1));
        }));
        Assert.Equal(($"{TestDatabase.Path}: page {FirstLeaf}", "multiple references"), (corruption.Place, corruption.Problem));
    }

    [Fact]
    public void A_commit_refuses_a_branch_that_is_its_own_child()
    {
        // The image has one commit, which wrote the root last.
        var root = Branches.Last();
        var corruption = Assert.Throws<CorruptionException>(
            () => Write(root, slot: 1, child: root, static transaction => transaction.CreateBucket("key"u8).Put(Key(0), [1])));
        Assert.Equal(($"{TestDatabase.Path}: page {root}", "multiple references"), (corruption.Place, corruption.Problem));
    }

    [Theory]
    [InlineData("put")]
    [InlineData("delete")]
    [InlineData("delete the bucket")]
    public void No_wrong_child_ends_the_process(string work)
    {
        var (prng, refusals) = (new Prng(1), 0);
        Assert.True(Branches.Count() > 3, "the tree has fewer than three levels");
        var damages =
            from branch in Branches
            from slot in Enumerable.Range(0, Image[(branch * PageBytes) + 10])
            from child in Branches.Concat(Enumerable.Range(0, 12))
            select (branch, slot, child);
        foreach (var (branch, slot, child) in damages)
        {
            var (first, count) = (prng.Next(Keys), prng.Percent(20) ? Keys : prng.Next(1, Keys));
            var failure = Record.Exception(() => Write(branch, slot, child, transaction =>
            {
                var bucket = transaction.CreateBucket("key"u8);
                for (var i = first; i < first + count; i++)
                {
                    if (work == "delete")
                    {
                        bucket.Delete(Key(i % Keys));
                    }
                    else
                    {
                        bucket.Put(Key(i % Keys), [1]);
                    }
                }

                if (work == "delete the bucket")
                {
                    transaction.DeleteBucket("key"u8);
                }
            }));
            Assert.True(failure is null or CorruptionException, $"child {child} in slot {slot} of page {branch}: {failure}");
            refusals += failure is null ? 0 : 1;
        }

        Assert.NotEqual(0, refusals);
    }

    private static void Write(int branch, int slot, int child, Action<BboltWriteTransaction> work)
    {
        var disk = TestDatabase.NewDisk();
        using (var file = disk.Open(TestDatabase.Path, DiskOpenMode.Create))
        {
            file.Write(0, Image);
        }

        using var database = TestDatabase.Open(disk);
        disk.Damage(TestDatabase.Path, (branch * PageBytes) + 16 + (slot * 16) + 8, BitConverter.GetBytes((long)child));

        // The later commits reuse the pages that the first has freed.
        for (var commit = 0; commit < 3; commit++)
        {
            using var transaction = database.BeginWrite();
            work(transaction);
            transaction.Commit();
        }
    }

    // Few such keys fit into a page, so the tree gets deep.
    private static byte[] Key(int number) => TestDatabase.Bytes($"{number:d4}".PadRight(500, 'k'));

    private static byte[] NewImage()
    {
        var disk = TestDatabase.NewDisk();
        using (var database = TestDatabase.Open(disk))
        {
            database.Update(static transaction =>
            {
                var bucket = transaction.CreateBucket("key"u8);
                for (var i = 0; i < Keys; i++)
                {
                    bucket.Put(Key(i), [0]);
                }
            });
        }

        using var file = disk.Open(TestDatabase.Path, DiskOpenMode.Read);
        var image = new byte[file.Length];
        file.Read(0, image);
        return image;
    }
}
