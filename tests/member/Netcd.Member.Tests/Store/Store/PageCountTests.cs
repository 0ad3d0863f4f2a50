using Netcd.Base;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class PageCountTests : IDisposable
{
    private const int Page = 100;

    private readonly TestStore _store = TestStore.Open(new SimDisk());

    public void Dispose() => _store.Dispose();

    // A brief read gives up if it has to count.
    [Fact]
    public void A_later_page_is_not_counted_however_much_has_changed_since_its_revision()
    {
        PutMany("a/", 3000);
        var revision = _store.Store.CurrentRevision;
        Assert.Equal(3000, Count("a/", "a0", 0));
        PutMany("a/z", 20_000);

        for (var page = 1; page < 29; page++)
        {
            Assert.Equal(3000 - (page * Page), Count(After("a/", page * Page), "a0", revision, isBrief: true));
        }

        Assert.Null(Count(After("a/", 150), "a0", revision, isBrief: true));
    }

    [Fact]
    public void A_page_is_only_continued_by_the_same_revision_end_and_key()
    {
        PutMany("a/", 1000);
        var revision = _store.Store.CurrentRevision;
        _store.Delete("a/00900", "a0");

        Assert.Equal(1000, Count("a/", "a0", revision));
        Assert.Equal(800, Count(After("a/", Page), "a0", 0));
        Assert.Equal(400, Count(After("a/", Page), "a/00500", revision));
        Assert.Equal(901, Count("a/00099", "a0", revision));
        Assert.Equal(899, Count(After("a/", Page + 1), "a0", revision));
        Assert.Equal(900, Count(After("a/", Page), "a0", revision));
        Assert.Equal(900, Count(After("a/", Page), "a0", revision));
    }

    [Fact]
    public void A_page_inside_a_transaction_does_not_hide_its_later_writes()
    {
        PutMany("a/", 1000);
        _store.Apply(transaction =>
        {
            transaction.Put("a/x"u8, [], default);
            transaction.Range(new RangeQuery { Key = "a/"u8, RangeEnd = "a0"u8, Limit = Page }, out var selection);
            Assert.Equal(1001, selection!.Count);
            selection.Release();
            return transaction.Put("a/y"u8, [], default);
        });

        Assert.Equal(902, Count(After("a/", Page), "a0", 0));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(1100)]
    public void More_lists_than_are_remembered_get_right_counts_between_writes(int prefixBytes)
    {
        var (random, prefix) = (new Prng(63), new string('p', prefixBytes));
        PutMany(prefix, 1000);
        var lists = new List<(long Revision, int Keys, int Read)>();
        for (var keys = 1000; lists.Count < 80; keys--)
        {
            lists.Add((_store.Store.CurrentRevision, keys, 0));
            _store.Delete($"{prefix}{keys - 1:d5}");
        }

        while (lists.Count > 0)
        {
            var index = random.Next(lists.Count);
            var (revision, keys, read) = lists[index];
            Assert.Equal(keys - read, Count(read == 0 ? prefix : After(prefix, read), "q", revision));
            lists[index] = (revision, keys, read + Page);
            lists.RemoveAll(list => list.Read >= list.Keys);
        }
    }

    private static string After(string prefix, int keys) => $"{prefix}{keys - 1:d5}\0";

    private long? Count(string key, string end, long revision, bool isBrief = false)
    {
        var query = new RangeQuery
        {
            Key = TestStore.Bytes(key), RangeEnd = TestStore.Bytes(end), Limit = Page, Revision = revision, IsBrief = isBrief,
        };
        Assert.Contains(_store.Store.Range(query, out var selection), new[] { StoreStatus.Ok, StoreStatus.NotBrief });
        var count = selection?.Count;
        selection?.Release();
        return count;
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
