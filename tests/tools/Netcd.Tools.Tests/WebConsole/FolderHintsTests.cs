using Netcd.Inspect.Keys;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;
using Netcd.TestKit;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class FolderHintsTests
{
    [Fact]
    public async Task A_page_serves_one_listing_of_the_same_source_and_revision_within_a_second()
    {
        await using var store = new FakeStore();
        Enumerable.Range(0, 100).ToList().ForEach(number => store.Put($"/{number}", ""));
        var objects = new ObjectSettings(KindTable.BuiltIn, null, null, []);
        await using FileSource source = new(store, [], objects), other = new(store, [], objects);
        var (parent, time) = (new FolderRequest(default, default, 0) { Keys = 2 }, new ManualTime());
        var (child, hints) = (parent with { Prefix = "/"u8.ToArray() }, new FolderHints(time));
        var listing = await FolderListing.ReadAsync(store, parent, default);

        hints.Keep(source, parent, listing);
        Assert.Null(hints.Take(other, child) ?? hints.Take(source, child with { Revision = 5 }) ?? hints.Take(source, parent));
        Assert.Equal((true, null), (hints.Take(source, child)?.HasKeys, hints.Take(source, child)));

        hints.Keep(source, parent, listing);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(hints.Take(source, child));

        hints.Keep(source, parent, listing);
        Enumerable.Range(0, 8).ToList().ForEach(_ => hints.Keep(other, parent, listing));
        Assert.Null(hints.Take(source, child));
    }
}
