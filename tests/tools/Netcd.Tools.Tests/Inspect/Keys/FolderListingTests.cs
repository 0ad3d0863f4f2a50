using System.Text;
using Netcd.Inspect.Keys;
using Netcd.TestKit;

namespace Netcd.Inspect.Tests.Keys;

public sealed class FolderListingTests
{
    private static readonly string[] Parts = ["/", "/", "a", "b", "ab", "0", ".", "\0", "ÿ", "long-shared-beginning-"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(500)]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task Listings_of_any_size_add_up_to_the_folder(int keysPerRead)
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var keys = Enumerable.Range(0, random.Next(seed % 4 == 0 ? 1500 : 120))
                .Select(_ => string.Concat(random.GetItems(Parts, random.Next(1, 6)))).Distinct().Order(StringComparer.Ordinal).ToList();
            await using var store = new FakeStore();
            keys.ForEach(key => store.Put(key, "12345"));
            foreach (var prefix in new[] { "", "/", "a", "a/", "//", "ÿ" })
            {
                var expected = keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
                    .GroupBy(key => key.IndexOf('/', prefix.Length) is >= 0 and var at ? (key[..(at + 1)], true) : (key, false))
                    .Select(group => (group.Key.Item1, group.Key.Item2, (long)group.Count(), (long?)group.Sum(key => Encoding.UTF8.GetByteCount(key) + 5)));
                var found = new List<FolderEntry>();
                var request = new FolderRequest(Encoding.UTF8.GetBytes(prefix), default, 0) { Keys = keysPerRead, IsLate = () => random.Next(4) == 0 };
                do
                {
                    var listing = await FolderListing.ReadAsync(store, request, default);
                    found.AddRange((await listing.MeasureAsync(store, (long.MaxValue, long.MaxValue), default)).Entries);
                    request = request with { From = listing.Next, Hint = listing.Hints.FirstOrDefault(one => !one.HasKeys) };
                }
                while (!request.From.IsEmpty);
                Assert.Equal(expected, found.Select(one => (Encoding.UTF8.GetString(one.Path.Span), one.IsFolder, one.Keys, one.Bytes)));
            }
        }
    }

    [Fact]
    public async Task A_hint_gives_the_listing_of_the_first_subfolder_at_the_revision_of_its_parent()
    {
        await using var store = new FakeStore().Put("z", "1");
        Enumerable.Range(0, 200).ToList().ForEach(number => store.Put($"/{number % 2}/{number}", "1"));
        var parent = await FolderListing.ReadAsync(store, new FolderRequest(default, default, 0) { Keys = 3 }, default);
        store.Put("/1/new", "1");

        var hint = Assert.Single(parent.Hints);
        var listing = await FolderListing.ReadAsync(store, new FolderRequest(hint.Prefix, hint.From, 0) { Keys = 3, Hint = hint }, default);

        Assert.Equal(["/0/ 100", "/1/ 100"], listing.Entries.Select(one => $"{Encoding.UTF8.GetString(one.Path.Span)} {one.Keys}"));
    }

    [Theory]
    [InlineData(100, 1000, "12 39 12 12")]
    [InlineData(2,   1000, "12 - 12 -")]
    [InlineData(100, 20,   "12 - - -")]
    public async Task An_entry_beyond_the_limits_has_no_size_instead_of_a_wrong_one(long keys, long bytes, string expected)
    {
        await using var store = new FakeStore();
        Array.ForEach(["/a", "/b/1", "/b/2", "/b/3", "/c", "/d"], key => store.Put(key, key.Length == 2 ? "0123456789" : "012345678"));
        var listing = await FolderListing.ReadAsync(store, new FolderRequest("/"u8.ToArray(), default, 0), default);
        var measured = await listing.MeasureAsync(store, (keys, bytes), default);
        Assert.Equal(expected, string.Join(' ', measured.Entries.Select(one => one.Bytes is { } size ? $"{size}" : "-")));
    }
}
