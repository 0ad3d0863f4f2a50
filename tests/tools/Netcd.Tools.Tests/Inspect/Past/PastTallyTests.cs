using System.Text;
using Netcd.Base;
using Netcd.Inspect.Past;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests.Past;

public sealed class PastTallyTests
{
    [Theory]
    [InlineData(1000, 0)]
    [InlineData(1000, 120)]
    [InlineData(3, 0)]
    [InlineData(3, 120)]
    public async Task Rows_equal_a_list_of_all_records_however_few_fit_into_memory(int rowsMax, int compacted)
    {
        var store = new FakeStore();
        var random = new Prng(7);
        Dictionary<string, List<int?>> records = [];
        for (var revision = 2; revision < 200; revision++)
        {
            // A record is the size of a value, or null for a deletion.
            var key = $"k{random.Next(20):D2}";
            records.TryAdd(key, []);
            int? size = records[key] is [.., not null] && random.Next(3) == 0 ? null : random.Next(50);
            _ = size is null ? store.Delete(key) : store.Put(key, new byte[size.Value]);
            records[key] = revision > compacted ? [.. records[key], size] : size is null ? [] : [size];
        }

        var expected = records.Where(one => one.Value.Count > 0).Select(one =>
        {
            var old = one.Value[^1] is null ? one.Value : one.Value[..^1];
            return (one.Key, (long)(one.Value[^1] + 3 ?? 0), (long)old.Count(size => size is not null),
                (long)old.Sum(size => 3 + (size ?? 0)), (long)old.Count(size => size is null));
        });
        var tally = new PastTally(store.Compact(compacted), KindTable.BuiltIn, key => Encoding.UTF8.GetString(key.Key.Span), rowsMax);
        var rows = await tally.CountAsync([KeySpan.All], await store.GetStateAsync(default), default).ToListAsync();
        Assert.Equal(expected.Order(), rows.Select(row => (row.Name, row.Bytes, row.OldRevisions, row.OldBytes, row.Deleted)).Order());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(120, false)]
    [InlineData(120, true)]
    public async Task Sizes_of_folders_are_the_same_however_few_fit_into_memory(int compacted, bool withKeys)
    {
        var (store, random, present) = (new FakeStore(), new Prng(7), new HashSet<string>());
        for (var revision = 2; revision < 200; revision++)
        {
            var key = $"/{random.Next(60)}{new[] { "", "/", "/a", "/b/c", "/b/d", "/e" }[random.Next(6)]}";
            _ = random.Next(2) == 0 && present.Remove(key) ? store.Delete(key) : Put(key);
        }

        store.Compact(compacted);
        Assert.Equal(await ReadAsync(1000), await ReadAsync(3));

        FakeStore Put(string key)
        {
            present.Add(key);
            return store.Put(key, new byte[random.Next(50)]);
        }

        async Task<List<string>> ReadAsync(int rowsMax) =>
        [
            .. (await PastSizes.ReadAsync(store, default, (2, withKeys), rowsMax, default)).Folders.Select(row =>
                $"{row.Name} {row.Keys} {row.Bytes} {row.Writes} {row.OldRevisions} {row.OldBytes} {row.Deleted}"),
        ];
    }

    [Fact]
    public async Task A_compaction_in_the_meantime_is_an_error()
    {
        var store = new FakeStore().Put("a", "1").Put("a", "2");
        var state = await store.GetStateAsync(default);
        var tally = new PastTally(store.Compact(3), KindTable.BuiltIn, _ => "");
        await Assert.ThrowsAsync<StoreReadException>(async () => await tally.CountAsync([KeySpan.All], state, default).ToListAsync());
    }
}
