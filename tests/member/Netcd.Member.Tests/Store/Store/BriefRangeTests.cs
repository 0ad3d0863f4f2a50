using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class BriefRangeTests : IDisposable
{
    private const int Many = 3000;

    private readonly TestStore _store = TestStore.Open(new SimDisk());

    public void Dispose() => _store.Dispose();

    [Fact]
    public void A_brief_read_gives_up_among_many_deleted_keys()
    {
        PutMany("a/", Many);
        _store.Delete("a/", "a0");
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { Limit = 1 }));
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix));
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { CountOnly = true }));
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { Limit = 1, IsBrief = false }));
    }

    [Fact]
    public void A_brief_read_gives_up_if_its_count_needs_many_later_changes()
    {
        PutMany("a/", Many);
        var old = _store.Store.CurrentRevision;
        PutMany("b/", 100);
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { Limit = 10, Revision = old }));
        PutMany("c/", 1100);
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { Limit = 10, Revision = old }));
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { CountOnly = true, Revision = old }));
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { Limit = 10 }));
    }

    [Fact]
    public void A_brief_read_returns_a_hundred_records_but_does_not_sort_by_value()
    {
        PutMany("a/", 100);
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { SortTarget = RangeSortTarget.Mod }));
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { SortTarget = RangeSortTarget.Value }));
        PutMany("a/", Many);
        Assert.Equal(StoreStatus.Ok, Status(Prefix with { Limit = 100 }));
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { Limit = 500 }));
        Assert.Equal(StoreStatus.NotBrief, Status(Prefix with { Limit = 1, MinModRevision = 1000 }));
        Assert.Equal(2, _store.Store.Metrics.Ranges.Value);
    }

    private static RangeQuery Prefix => new() { Key = "a/"u8, RangeEnd = "a0"u8, IsBrief = true };

    private StoreStatus Status(in RangeQuery query)
    {
        var status = _store.Store.Range(query, out var selection);
        selection?.Release();
        return status;
    }

    private void PutMany(string prefix, int count) => _store.Apply(transaction =>
    {
        for (var i = 0; i < count; i++)
        {
            transaction.Put(TestStore.Bytes($"{prefix}{i:d5}"), [], default);
        }

        return count;
    });
}
