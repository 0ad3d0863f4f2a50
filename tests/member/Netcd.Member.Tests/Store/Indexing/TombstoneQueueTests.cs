using System.Text;
using Netcd.Base;
using Netcd.Store.Indexing;

namespace Netcd.Store.Tests;

public sealed class TombstoneQueueTests
{
    // A revision's keys span several segments, a segment holds several revisions, and some keys are longer than a segment.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_keys_of_a_revision_equal_those_of_a_list_while_compactions_drop_the_oldest(ulong seed)
    {
        var (prng, queue) = (new Prng(seed), new TombstoneQueue());
        Queue<(long Main, string Key)> model = [];
        for (var main = 2; main < 120; main++)
        {
            for (var (sub, count) = (0, prng.Next(0, 8)); sub < count; sub++)
            {
                var key = $"{main}/{sub}".PadRight(prng.Next(100) < 3 ? 70_000 : prng.Next(1, 12_000));
                queue.Enqueue(new Revision(main, sub), TestStore.Bytes(key), checksum: 0);
                model.Enqueue((main, key));
            }

            for (var drops = prng.Next(100) < 15 ? prng.Next(0, 40) : 0; drops > 0 && model.TryDequeue(out _); drops--)
            {
                queue.Dequeue();
            }

            for (var asked = Math.Max(1, main - 12); asked <= main + 1; asked++)
            {
                List<string> keys = [];
                queue.VisitKeys(asked, key => keys.Add(Encoding.UTF8.GetString(key)));
                Assert.Equal(model.Where(one => one.Main == asked).Select(static one => one.Key), keys);
            }
        }
    }
}
