using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Kv;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Kv;

public sealed class RangeCacheTests
{
    private readonly ManualTime _time = new();
    private readonly RangeCache _cache;

    public RangeCacheTests() => _cache = new RangeCache(_time);

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_response_is_used_for_three_seconds_however_often_it_is_read(long revision)
    {
        var request = new RangeRequest { Key = Bytes("a"), Serializable = true, Revision = revision };
        Add(request, "1");
        _time.Advance(TimeSpan.FromMilliseconds(2999));
        Assert.Equal("1", Look(request));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Null(Look(request));
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public void A_compaction_is_forgotten_because_a_restore_may_undo_it()
    {
        var request = new RangeRequest { Key = Bytes("a"), Serializable = true, Revision = 7 };
        _cache.Compact(9);
        Assert.Equal(CacheVerdict.Compacted, _cache.Look(request, out _));
        _time.Advance(TimeSpan.FromSeconds(3));
        _cache.Compact(5);
        Assert.Equal(CacheVerdict.Miss, _cache.Look(request, out _));
    }

    [Fact]
    public void A_linearizable_response_also_serves_serializable_reads()
    {
        Add(Of("a"), "1");
        Assert.Equal("1", Look(Of("a", serializable: true)));
        Assert.Equal(CacheVerdict.Miss, _cache.Look(Of("b", serializable: true), out _));
    }

    [Theory]
    [InlineData("b", "",   true)]
    [InlineData("c", "",   false)]
    [InlineData("a", "b",  false)]
    [InlineData("a", "c",  true)]
    [InlineData("a", "\0", true)]
    [InlineData("c", "\0", false)]
    public void A_write_removes_the_responses_for_its_keys(string key, string end, bool isGone)
    {
        Add(Of("b"), "1");
        _cache.Invalidate(Bytes(key), Bytes(end));
        Assert.Equal(isGone ? null : "1", Look(Of("b", serializable: true)));
    }

    [Theory]
    [InlineData("b", "",   true)]
    [InlineData("d", "",   false)]
    [InlineData("a", "",   false)]
    [InlineData("a", "b",  false)]
    [InlineData("a", "c",  true)]
    [InlineData("c", "z",  true)]
    [InlineData("d", "z",  false)]
    [InlineData("0", "\0", true)]
    public void A_write_removes_the_responses_for_overlapping_ranges(string key, string end, bool isGone)
    {
        Add(Of("b", "d"), "1");
        _cache.Invalidate(Bytes(key), Bytes(end));
        Assert.Equal(isGone ? null : "1", Look(Of("b", "d", serializable: true)));
    }

    [Fact]
    public void A_range_without_an_end_overlaps_every_later_key()
    {
        Add(Of("b", "\0"), "1");
        _cache.Invalidate(Bytes("a"), ByteString.Empty);
        Assert.Equal("1", Look(Of("b", "\0", serializable: true)));
        _cache.Invalidate(Bytes("zz"), ByteString.Empty);
        Assert.Null(Look(Of("b", "\0", serializable: true)));
    }

    [Fact]
    public void A_response_read_before_a_write_is_not_cached_after_it()
    {
        var time = _cache.Time;
        _cache.Invalidate(Bytes("a"), ByteString.Empty);
        _cache.Add(Of("a"), [1], time);
        Assert.Equal(0, _cache.Count);
        _cache.Add(Of("b"), [1], time);
        Assert.Equal(1, _cache.Count);
    }

    [Fact]
    public void A_response_is_not_cached_after_more_writes_than_are_remembered()
    {
        var time = _cache.Time;
        for (var i = 0; i <= ProxyLimits.CacheWritesRemembered; i++)
        {
            _cache.Invalidate(Bytes("other"), ByteString.Empty);
        }

        _cache.Add(Of("a"), [1], time);
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public void Responses_at_an_old_revision_are_kept_until_it_is_compacted()
    {
        Add(Of("a", revision: 5), "1");
        _cache.Invalidate(Bytes("a"), ByteString.Empty);
        Assert.Equal("1", Look(Of("a", revision: 5, serializable: true)));
        _cache.Compact(6);
        Assert.Equal(CacheVerdict.Compacted, _cache.Look(Of("a", revision: 5, serializable: true), out _));
        Assert.Equal(0, _cache.Count);
        Add(Of("a", revision: 6), "2");
        Assert.Equal(0, _cache.Count);
        Add(Of("a"), "3");
        Assert.Equal("3", Look(Of("a", serializable: true)));
    }

    [Fact]
    public void The_least_recently_used_response_is_removed_first()
    {
        for (var i = 0; i < ProxyLimits.CacheEntriesMax; i++)
        {
            Add(Of($"{i}"), "1");
        }

        Assert.NotNull(Look(Of("0", serializable: true)));
        Add(Of("more"), "1");
        Assert.Equal(ProxyLimits.CacheEntriesMax, _cache.Count);
        Assert.NotNull(Look(Of("0", serializable: true)));
        Assert.Null(Look(Of("1", serializable: true)));
    }

    [Fact]
    public void The_total_size_is_limited_and_long_responses_are_not_cached()
    {
        _cache.Add(Of("long"), new byte[ProxyLimits.CacheAnswerBytesMax + 1], _cache.Time);
        Assert.Equal(0, _cache.Count);
        for (var i = 0; i < 100; i++)
        {
            _cache.Add(Of($"{i}"), new byte[ProxyLimits.CacheAnswerBytesMax], _cache.Time);
        }

        Assert.InRange(_cache.Count, 1, ProxyLimits.CacheBytesMax / ProxyLimits.CacheAnswerBytesMax);
    }

    [Fact]
    public void A_response_that_is_too_long_removes_the_older_one()
    {
        Add(Of("a", "b"), "old");
        _cache.Add(Of("a", "b"), new byte[ProxyLimits.CacheAnswerBytesMax + 1], _cache.Time);
        Assert.Null(Look(Of("a", "b", serializable: true)));
    }

    [Fact]
    public void A_response_that_too_many_writes_have_overtaken_removes_the_older_one()
    {
        Add(Of("a"), "old");
        var time = _cache.Time;
        for (var i = 0; i <= ProxyLimits.CacheWritesRemembered; i++)
        {
            _cache.Invalidate(Bytes("other"), ByteString.Empty);
        }

        _cache.Add(Of("a"), [1], time);
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public void A_response_read_before_the_cache_was_cleared_is_not_cached()
    {
        var time = _cache.Time;
        _cache.Clear();
        _cache.Add(Of("a"), [1], time);
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public void Long_requests_are_not_cached_and_long_written_keys_still_remove_their_ranges()
    {
        var tail = new string('x', ProxyLimits.CacheRequestBytesMax);
        Add(Of(tail), "1");
        Assert.Equal(0, _cache.Count);
        Add(Of("a", "b"), "1");
        Add(Of("b", "c"), "1");
        Add(Of("d"), "1");
        _cache.Invalidate(Bytes("a" + tail), ByteString.Empty);
        Assert.Equal(2, _cache.Count);
        _cache.Invalidate(Bytes("c" + tail), Bytes("d" + tail));
        Assert.Equal((1, "1"), (_cache.Count, Look(Of("b", "c"))));
    }

    private static RangeRequest Of(string key, string end = "", long revision = 0, bool serializable = false) => new()
    {
        Key = Bytes(key), RangeEnd = Bytes(end), Revision = revision, Serializable = serializable,
    };

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private void Add(RangeRequest request, string answer) =>
        _cache.Add(request, System.Text.Encoding.UTF8.GetBytes(answer), _cache.Time);

    private string? Look(RangeRequest request) => _cache.Look(request, out var answer) == CacheVerdict.Hit
        ? System.Text.Encoding.UTF8.GetString(answer)
        : null;
}
