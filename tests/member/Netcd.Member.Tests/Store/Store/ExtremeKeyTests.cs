using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class ExtremeKeyTests
{
    [Fact]
    public void The_oldest_or_newest_key_is_the_first_of_all_sorted_keys_also_among_equals()
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            using var opened = TestStore.Open(new SimDisk());
            for (var round = 0; round < 40; round++)
            {
                using (opened.Backend.EnterWrite())
                {
                    var write = opened.Store.BeginWrite();
                    foreach (var key in Enumerable.Range(0, random.Next(3) == 0 ? 5 : 1).Select(_ => random.Next(60)).Distinct())
                    {
                        write.Put([(byte)'k', (byte)key], "v"u8, default);
                    }

                    write.End();
                }

                var query = new RangeQuery
                {
                    Key = "k"u8, RangeEnd = "l"u8,
                    SortOrder = random.Next(2) == 0 ? RangeSortOrder.Ascend : RangeSortOrder.Descend,
                    SortTarget = random.Next(2) == 0 ? RangeSortTarget.Create : RangeSortTarget.Mod,
                    MaxCreateRevision = random.Next(2) * random.Next(round + 3),
                };
                Assert.Equal(StoreStatus.Ok, opened.Store.Range(query, out var all));
                Assert.Equal(StoreStatus.Ok, opened.Store.Range(query with { Limit = 1 }, out var first));

                Assert.Equal((all!.Count, all.KvCount > 1, Math.Min(1, all.KvCount)), (first!.Count, first.More, first.KvCount));
                Assert.True(first.KvCount == 0 || first.StoredAt(0).SequenceEqual(all.StoredAt(0)), $"seed {seed}, round {round}");
                all.Release();
                first.Release();
            }
        }
    }

    // A brief read gives up beyond 101 records, so this shows that the others are not read.
    [Fact]
    public void The_next_waiter_for_a_lock_is_found_without_reading_the_others()
    {
        using var opened = TestStore.Open(new SimDisk());
        for (var i = 0; i < 500; i++)
        {
            opened.Put($"k{i * 7 % 500}", "");
        }

        var query = new RangeQuery
        {
            Key = "k"u8, RangeEnd = "l"u8, Limit = 1, SortOrder = RangeSortOrder.Descend, SortTarget = RangeSortTarget.Create,
            MaxCreateRevision = 400, IsBrief = true,
        };

        Assert.Equal(StoreStatus.Ok, opened.Store.Range(query, out var found));
        Assert.Equal((400, 500, true), (found!.KeyValueAt(0).CreateRevision, found.Count, found.More));
        found.Release();
    }
}
