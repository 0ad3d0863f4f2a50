using Netcd.Scheduling;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

/// <summary>What others may do between the steps of a commit.</summary>
public sealed class CommitStepTests
{
    // After the freeze, after the first of two pieces of deletions, and after the write.
    public static TheoryData<int, string> Cases()
    {
        var cases = new TheoryData<int, string>();
        for (var steps = 0; steps < 3; steps++)
        {
            foreach (var other in new[] { "commit", "image", "defragment", "retire", "close" })
            {
                cases.Add(steps, other);
            }
        }

        return cases;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Whoever_needs_the_file_finishes_the_commit(int steps, string other)
    {
        var disk = new SimDisk();
        using var opened = TestStore.Open(disk);
        var commit = BeginLongCommit(opened, steps);
        opened.Put("c", "3");
        Assert.Equal(["a=1", "b=2", "c=3"], opened.List());
        var (hash, index) = (opened.Hash(), opened.Backend.ConsistentIndex);

        Action act = other switch
        {
            "commit" => opened.Backend.Commit,
            "image" => () => opened.Backend.OpenImage().Dispose(),
            "defragment" => opened.Backend.Defragment,
            "retire" => opened.Backend.Retire,
            _ => opened.Backend.Dispose,
        };
        act();

        Assert.Equal(NextStep.Ended, opened.Backend.ContinueCommit(commit));
        opened.Backend.Abandon();
        Assert.Equal(index, BackendFile.Check(disk, TestStore.FilePath));
        using var reopened = TestStore.Open(disk);
        Assert.Equal(hash, reopened.Hash());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_failed_member_writes_nothing_more(int steps)
    {
        var disk = new SimDisk();
        using var opened = TestStore.Open(disk);
        var commit = BeginLongCommit(opened, steps);
        opened.Backend.Poison(new InvalidOperationException("half an entry"));

        Assert.Throws<BackendFailedException>(() => opened.Backend.ContinueCommit(commit));
        opened.Backend.Dispose();
        using var reopened = TestStore.Open(disk);
        Assert.Equal(["a=1"], reopened.List());
    }

    private static BackendCommit BeginLongCommit(TestStore opened, int steps)
    {
        for (var i = 0; i < 3000; i++)
        {
            opened.Put("a", "1");
        }

        opened.Backend.Commit();
        opened.Compact(opened.Store.CurrentRevision);
        while (opened.Store.CompactSlice() is null)
        {
        }

        opened.Put("b", "2");
        var commit = opened.Backend.BeginCommit();
        Assert.NotNull(commit);
        for (var i = 0; i < steps; i++)
        {
            Assert.NotEqual(NextStep.Ended, opened.Backend.ContinueCommit(commit));
        }

        return commit;
    }
}
