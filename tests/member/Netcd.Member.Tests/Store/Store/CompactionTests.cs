using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class CompactionTests
{
    [Theory]
    [InlineData(-1, StoreStatus.Ok)] // Any revision above -1 is accepted once; then it is the compact revision.
    [InlineData(0, StoreStatus.Ok)]
    [InlineData(3, StoreStatus.Ok)]
    [InlineData(4, StoreStatus.Ok)]
    [InlineData(5, StoreStatus.FutureRevision)]
    public void Each_revision_up_to_the_current_one_can_be_compacted_once(long revision, StoreStatus expected)
    {
        using var opened = WithThreeVersions();
        if (revision == -1)
        {
            Assert.Equal(StoreStatus.Compacted, opened.Compact(revision));
            return;
        }

        Assert.Equal(expected, opened.Compact(revision));
        if (expected == StoreStatus.Ok)
        {
            Assert.Equal(StoreStatus.Compacted, opened.Compact(revision));
        }
    }

    [Fact]
    public void The_hash_of_an_emptied_store_is_pending_from_the_moment_when_a_compaction_is_accepted()
    {
        using var opened = TestStore.Open(new SimDisk(), new BackendOptions { DirtyBytesMax = 1 });
        opened.Put("a", "1");
        opened.Put("a", "2");
        opened.Delete("a");

        // This is called as soon as the compaction leaves its write section. A hash without keys must wait from then on.
        StoreStatus? early = null;
        opened.Backend.OnCommitWanted = () =>
        {
            opened.Backend.OnCommitWanted = null;
            early = opened.Store.HashKeyValues(0, out _, out _);
        };
        Assert.Equal(StoreStatus.Ok, opened.Store.Compact(opened.Store.CurrentRevision, out _));
        opened.FinishCompaction();

        Assert.Equal(StoreStatus.CompactionPending, early);
        Assert.Equal(StoreStatus.Ok, opened.Store.HashKeyValues(0, out _, out _));
    }

    // The hash is etcd 3.5.30's. Its keep set is empty here, so the compacted record counts.
    [Fact]
    public void The_hash_equals_etcds_if_a_transaction_deletes_the_only_key_and_creates_it_again()
    {
        using var opened = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionHashEnabled = true });
        opened.Put("a", "1");
        opened.Put("a", "2");
        opened.Compact(3);
        opened.FinishCompaction();
        opened.Apply(static transaction =>
        {
            transaction.DeleteRange("a"u8, [0]);
            return transaction.Put("a"u8, "3"u8, default);
        });

        Assert.Equal(4190683044u, opened.Hash());

        // The compaction's own hash differs from that, so members must not compare it.
        opened.Compact(4);
        opened.FinishCompaction();
        Assert.NotEqual(4190683044u, opened.Store.CompactionHashes()[^1].Hash);
        Assert.Equal([3], opened.Store.ComparableHashes().Select(static hash => hash.Revision));

        // etcd loses the key here.
        opened.Backend.Commit();
        using var restarted = TestStore.Open(((SimDisk)opened.Disk).Kill());
        Assert.Equal(["a=3"], restarted.List());
    }

    [Theory]
    [InlineData("ab", "", true)]
    [InlineData("ab", "ab", true)]
    [InlineData("ab", "b", true)]
    [InlineData("ab", "ac", false)]
    [InlineData("a", "a", false)]
    [InlineData("b", "b", false)]
    public async Task A_hash_is_ambiguous_if_its_revision_has_deleted_every_live_key(string deleted, string put, bool isAmbiguous)
    {
        using var opened = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionHashEnabled = true });
        opened.Put("a", "1");
        opened.Put("b", "1");
        opened.Compact(3);
        opened.FinishCompaction();
        opened.Apply(transaction =>
        {
            transaction.DeleteRange([(byte)deleted[0]], [(byte)(deleted[^1] + 1)]);
            foreach (var key in put)
            {
                transaction.Put([(byte)key], "2"u8, default);
            }

            return 0;
        });

        Assert.Equal(isAmbiguous, (await opened.Store.HashKeyValuesAsync(0)).IsAmbiguous);
        opened.Compact(4);
        opened.FinishCompaction();
        Assert.Equal(isAmbiguous ? 3 : 4, opened.Store.ComparableHashes()[^1].Revision);
    }

    [Fact]
    public void Compaction_deletes_superseded_revisions_and_keeps_the_newest()
    {
        using var opened = WithThreeVersions();
        opened.Backend.Commit();
        opened.Compact(4);
        opened.FinishCompaction();
        var records = new RevisionCollector();
        opened.Store.ReadRevisions(new Revision(1, 0), 100, records);
        Assert.Equal([new Revision(4, 0)], records.Revisions);
        Assert.Equal(4, MetaBucket.ReadScheduledCompact(opened.Backend));
        Assert.Equal(4, MetaBucket.ReadFinishedCompact(opened.Backend));
    }

    [Fact]
    public void A_tombstone_at_the_compact_revision_is_kept_and_older_ones_are_deleted()
    {
        using var opened = TestStore.Open(new SimDisk());
        opened.Put("a", "1");
        opened.Delete("a");
        opened.Put("b", "1");
        opened.Delete("b");
        opened.Backend.Commit();
        opened.Compact(5);
        opened.FinishCompaction();
        var records = new RevisionCollector();
        opened.Store.ReadRevisions(new Revision(1, 0), 100, records);
        Assert.Equal([new Revision(5, 0)], records.Revisions);
        Assert.Equal(5, opened.Store.CurrentRevision);
    }

    [Fact]
    public async Task Waiting_for_a_compaction_ends_when_it_is_committed()
    {
        using var opened = WithThreeVersions();
        Task finished;
        using (opened.Backend.EnterWrite())
        {
            Assert.Equal(StoreStatus.Ok, opened.Store.Compact(3, out finished));
        }

        Assert.False(finished.IsCompleted);
        using (opened.Backend.EnterWrite())
        {
            Assert.Equal(StoreStatus.Compacted, opened.Store.Compact(3, out var second));
            Assert.False(second.IsCompleted);
        }

        var commits = opened.Backend.Commits;
        opened.FinishCompaction();
        await finished;
        Assert.True(opened.Backend.Commits > commits);
        using (opened.Backend.EnterWrite())
        {
            Assert.Equal(StoreStatus.Compacted, opened.Store.Compact(3, out var third));
            Assert.True(third.IsCompleted);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(9)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(15)]
    [InlineData(16)]
    [InlineData(17)]
    public void A_compaction_continues_after_a_restart_wherever_it_stopped(int slices)
    {
        var disk = new SimDisk();
        var options = new StoreOptions { CompactionSliceRecords = 2 };
        using var reference = TestStore.Open(new SimDisk());
        var opened = TestStore.Open(disk, storeOptions: options);
        foreach (var target in new[] { reference, opened })
        {
            for (var i = 0; i < 30; i++)
            {
                target.Put($"k{i % 10}", $"{i}");
            }

            // The last revisions are tombstones below the compact revision, so nothing in the file shows how far it
            // got.
            target.Delete("k0", "k9");
            target.Put("x", "1");
            target.Delete("x");
            target.Compact(target.Store.CurrentRevision);
        }

        opened.Backend.Commit();
        for (var i = 0; i < slices; i++)
        {
            opened.Store.RunCompactionSlice();
            opened.Backend.Commit();
        }

        var revision = opened.Store.CurrentRevision;
        opened.Backend.Abandon();
        reference.FinishCompaction();
        opened = TestStore.Open(disk, storeOptions: options);
        Assert.Equal(revision, opened.Store.CurrentRevision);
        Assert.Equal(revision, opened.Store.CompactRevision);
        opened.FinishCompaction();
        Assert.Equal(reference.Hash(), opened.Hash());
        Assert.Equal(["k9=29"], opened.List());
        opened.Dispose();
    }

    [Fact]
    public void The_hash_of_a_compaction_covers_the_records_before_it()
    {
        using var opened = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionHashEnabled = true });
        opened.Put("a", "1");
        opened.Put("a", "2");
        opened.Put("b", "1");
        opened.Delete("b");
        opened.Put("a", "3");
        var before = opened.Hash(5);
        opened.Compact(5);
        opened.FinishCompaction();
        Assert.Equal(StoreStatus.Ok, opened.Store.HashKeyValues(5, out var hash, out _));
        Assert.Equal(-1, hash.CompactRevision);
        Assert.Equal([hash], opened.Store.CompactionHashes());
        Assert.Equal(before, hash.Hash);
        Assert.Equal(StoreStatus.Ok, opened.Store.HashKeyValues(6, out var later, out _));
        Assert.Equal(5, later.CompactRevision);
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void Successive_compactions_keep_the_hash_and_delete_the_same_records_as_one(ulong seed)
    {
        var options = new StoreOptions { CompactionHashEnabled = true, CompactionSliceRecords = 100 };
        using var opened = TestStore.Open(new SimDisk(), storeOptions: options);
        using var reference = TestStore.Open(new SimDisk());
        var random = new Prng(seed);
        for (var round = 0; round < 4; round++)
        {
            for (var i = 0; i < 1500; i++)
            {
                var key = $"k{random.Next(100)}";
                opened.Put(key, new string('v', 300));
                reference.Put(key, new string('v', 300));

                // The last records stay in memory, so a compaction deletes from both the file and the buffer.
                if (i == 1200)
                {
                    opened.Backend.Commit();
                }
            }

            var revision = opened.Store.CurrentRevision - 10;
            var expected = opened.Hash(revision);
            opened.Compact(revision);
            opened.FinishCompaction();
            Assert.Equal(expected, opened.Store.CompactionHashes()[^1].Hash);
        }

        reference.Compact(opened.Store.CompactRevision);
        reference.FinishCompaction();
        var (records, expectedRecords) = (new RevisionCollector(), new RevisionCollector());
        opened.Store.ReadRevisions(new Revision(1, 0), long.MaxValue, records);
        reference.Store.ReadRevisions(new Revision(1, 0), long.MaxValue, expectedRecords);
        Assert.Equal(expectedRecords.Revisions, records.Revisions);
        Assert.Equal(reference.Backend.Hash(), opened.Backend.Hash());
    }

    [Fact]
    public void The_hash_of_a_large_store_takes_several_slices_between_which_writes_continue()
    {
        using var opened = WithLargeValues();
        var revision = opened.Store.CurrentRevision - 1;
        var expected = opened.Hash(revision);
        opened.Compact(revision);
        var slices = 1;
        for (; opened.Store.RunCompactionSlice(); slices++)
        {
            Assert.Empty(opened.Store.CompactionHashes());
            opened.Put("k0", new string('w', 100_000));
            opened.Backend.Commit();
        }

        Assert.InRange(slices, 3, 5);
        Assert.Equal(expected, Assert.Single(opened.Store.CompactionHashes()).Hash);
        Assert.Equal(1, opened.Backend.OpenReadTransactions);
    }

    [Fact]
    public void Pages_are_free_when_the_compaction_is_finished()
    {
        using var opened = WithLargeValues();
        var before = opened.Backend.SizeInUseBytes;
        opened.Compact(opened.Store.CurrentRevision);
        while (opened.Store.RunCompactionSlice())
        {
            opened.Backend.Commit();
            Assert.Null(MetaBucket.ReadFinishedCompact(opened.Backend));
        }

        Assert.InRange(opened.Backend.SizeInUseBytes, 0, before / 3);
    }

    [Fact]
    public void A_compaction_that_is_abandoned_during_its_hash_keeps_no_state_of_the_file()
    {
        using var opened = WithLargeValues();
        using var other = TestStore.Open(new SimDisk());
        opened.Compact(opened.Store.CurrentRevision);
        Assert.True(opened.Store.RunCompactionSlice());
        opened.Backend.Commit();
        Assert.Equal(1, opened.Backend.OpenReadTransactions);
        opened.Store.Replace(other.Backend);
        Assert.Equal(1, opened.Backend.OpenReadTransactions);
        Assert.False(opened.Store.RunCompactionSlice());
    }

    [Fact]
    public void A_commit_of_many_deletions_pauses_without_blocking_writers()
    {
        using var opened = TestStore.Open(new SimDisk());
        for (var i = 0; i < 10_000; i++)
        {
            opened.Put("a", "1");
        }

        opened.Backend.Commit();
        opened.Compact(opened.Store.CurrentRevision);
        while (opened.Store.CompactSlice() is null)
        {
        }

        var commit = opened.Backend.BeginCommit()!;
        for (var pauses = 1; opened.Backend.ContinueCommit(commit).Kind == NextStepKind.Pause; pauses++)
        {
            opened.Put($"b{pauses}", "2");
        }

        Assert.Equal(NextStep.Ended, opened.Backend.ContinueCommit(commit));
        Assert.Equal(["a=1", "b1=2", "b2=2", "b3=2", "b4=2"], opened.List());
        var records = new RevisionCollector();
        opened.Store.ReadRevisions(new Revision(1, 0), long.MaxValue, records);
        Assert.Equal(5, records.Revisions.Count);
    }

    [Fact]
    public void Deletions_of_several_slices_are_kept_in_the_order_of_the_file()
    {
        var random = new Prng(1);
        var buffer = new WriteBuffer(new SegmentPool(0));
        var all = Enumerable.Range(0, 5000)
            .Select(number => new RemovedRevision(new Revision(2 + (number / 3), number % 3), number % 7 == 0))
            .ToArray();
        foreach (var slice in all.GroupBy(removed => (removed.Revision.Main / 100) + random.Next(8)))
        {
            buffer.Delete([.. slice]);
        }

        Assert.Equal(all, buffer.Deletes);
    }

    [Fact]
    public async Task The_hash_of_an_emptied_store_waits_until_its_compaction_is_finished()
    {
        using var opened = TestStore.Open(new SimDisk());
        using var compacted = TestStore.Open(new SimDisk());
        foreach (var store in new[] { opened, compacted })
        {
            store.Put("a", "1");
            store.Delete("a");
            store.Compact(3);
        }

        compacted.FinishCompaction();
        var hash = opened.Store.HashKeyValuesAsync(0);
        await Task.Delay(50);
        Assert.False(hash.IsCompleted);
        opened.FinishCompaction();

        Assert.Equal(compacted.Hash(), (await hash).Hash.Hash);
    }

    // Twelve megabytes in the file, and two records in memory.
    private static TestStore WithLargeValues()
    {
        var opened = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionHashEnabled = true });
        for (var i = 0; i < 62; i++)
        {
            opened.Put($"k{i % 10}", new string((char)('0' + i), 200_000));
            if (i == 59)
            {
                opened.Backend.Commit();
            }
        }

        return opened;
    }

    private static TestStore WithThreeVersions()
    {
        var opened = TestStore.Open(new SimDisk());
        opened.Put("a", "1");
        opened.Put("a", "2");
        opened.Put("a", "3");
        return opened;
    }
}
