using System.Text;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Tests.Keys;

public sealed class ChangedKeyTests
{
    [Fact]
    public async Task The_changes_give_the_same_keys_as_the_lists_at_every_limit()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (random, present) = (new Random(seed), new HashSet<string>(StringComparer.Ordinal));
            await using var store = new FakeStore();
            for (var change = 0; change < 12; change++)
            {
                var key = $"/{random.Next(2)}/{random.Next(3)}";
                _ = random.Next(2) == 0 && present.Remove(key) ? store.Delete(key) : store.Put(key, $"{present.Add(key)}");
            }

            var oldest = 1 + (seed % 4);
            store.Compact(oldest > 1 ? oldest : 0);
            foreach (var (first, last) in from a in Enumerable.Range(oldest, 14 - oldest) from b in Enumerable.Range(a, 14 - a) select (a, b))
            {
                var span = KeySpan.Prefix(seed % 2 == 0 ? default : "/1/"u8.ToArray());
                await using var lists = await ComparedStores.OpenAsync(store, $"{first}..{last}", null, default);
                var expected = await lists.CompareAsync(span, default).Select(pair => (Text(pair.Key), pair.Before is not null, pair.After is not null)).ToListAsync();
                foreach (var limit in new[] { 0, last - first, 100 })
                {
                    var found = ChangedKey.ReadAsync(store, span, new RevisionRange(first, last), limit, default);
                    Assert.Equal(expected, await found.Select(one => (Text(one.Key), one.Existed, one.Exists)).ToListAsync());
                }
            }
        }
    }

    [Fact]
    public async Task A_compaction_gives_an_error_instead_of_fewer_keys()
    {
        await using var store = new FakeStore();
        store.Put("a", "1").Put("b", "1").Put("c", "1").Compact(3);
        await Assert.ThrowsAsync<StoreReadException>(async () => await ChangedKey.ReadAsync(store, KeySpan.All, new RevisionRange(1, 4), 100, default).ToListAsync());
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);
}
