using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Watch;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

/// <summary>Watchers with prev_kv on a real store that is compacted at once after each write.</summary>
public sealed class PreviousValueTests : IDisposable
{
    private readonly TestStore _opened = TestStore.Open(new SimDisk());
    private readonly TestSink _sink = new();
    private readonly WatchHub _hub;

    public PreviousValueTests()
    {
        _hub = new WatchHub(_opened.Store, new WatchHubOptions(), new ManualTime());
        _opened.Store.Watchers = _hub;
        _hub.NotifyUpTo(_opened.Store.CurrentRevision);
        _hub.OpenStream(_sink).Create(new WatchRequest { Key = TestStore.Bytes("a"), PrevKv = true });
        _hub.Settle();
        _sink.Take();
    }

    [Fact]
    public void An_event_has_its_previous_value_even_if_a_compaction_follows_at_once()
    {
        _opened.Put("a", "1");
        _opened.Put("a", "2");
        _opened.Delete("a");
        Assert.Equal(StoreStatus.Ok, _opened.Compact(4));
        Assert.True(_opened.Store.RunCompactionSlice());
        _hub.NotifyUpTo(4);
        _hub.Settle();
        Assert.Equal([null, "1", "2"], _sink.Take().SelectMany(response => response.Events).Select(e => e.Previous));
    }

    [Fact]
    public void A_compaction_begins_after_the_watchers_were_notified()
    {
        _opened.Put("a", "1");
        _opened.Put("a", "2");
        _opened.Compact(3);
        Assert.True(_opened.Store.RunCompactionSlice());
        Assert.Equal(0, _opened.Store.Metrics.CompactedRevisions.Value);
        _hub.Settle();
        Assert.False(_opened.Store.RunCompactionSlice());
        Assert.Equal(1, _opened.Store.Metrics.CompactedRevisions.Value);
    }

    [Fact]
    public void Clients_cannot_read_compacted_revisions_even_before_their_records_are_deleted()
    {
        _opened.Put("a", "1");
        _opened.Put("a", "2");
        _opened.Compact(3);
        var query = new RangeQuery { Key = TestStore.Bytes("a"), Revision = 2 };
        Assert.Equal(StoreStatus.Compacted, _opened.Store.Range(query, out _));
    }

    public void Dispose()
    {
        _hub.Dispose();
        _opened.Dispose();
    }
}
