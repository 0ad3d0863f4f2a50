using Netcd.Base;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Tests;

public sealed class PendingTableTests
{
    [Fact]
    public void Requests_beyond_the_count_or_the_bytes_are_refused_until_others_end()
    {
        var table = new PendingTable(countMax: 3, bytesMax: 100);
        Assert.Equal(Refusal.None, table.TryAdd(1, Request(50)));
        Assert.Equal(Refusal.None, table.TryAdd(2, Request(50)));
        Assert.Equal(Refusal.TooManyRequests, table.TryAdd(3, Request(1)));
        Assert.True(table.TryTake(1, out _));
        Assert.False(table.TryTake(1, out _));
        Assert.Equal(Refusal.None, table.TryAdd(3, Request(1)));
        Assert.Equal(Refusal.None, table.TryAdd(4, Request(1)));
        Assert.Equal(Refusal.TooManyRequests, table.TryAdd(5, Request(1)));

        var taken = new List<PendingRequest>();
        table.Close(taken);
        Assert.Equal(3, taken.Count);
        Assert.Equal(Refusal.Stopped, table.TryAdd(6, Request(1)));
    }

    [Fact]
    public void Only_old_requests_are_taken_out()
    {
        var table = new PendingTable(countMax: 10, bytesMax: 100);
        table.TryAdd(1, Request(1) with { Started = 5 });
        table.TryAdd(2, Request(1) with { Started = 6 });
        table.TryAdd(3, Request(1) with { Started = 7 });
        var taken = new List<PendingRequest>();
        table.TakeStartedBefore(6, taken);
        Assert.Equal([5L, 6L], taken.Select(request => request.Started).Order());
        Assert.True(table.Contains(3));
        Assert.Equal(1, table.Count);
    }

    // Ids that are 2,048 apart share a slot of the ring.
    [Fact]
    public void Requests_that_overtake_each_other_agree_with_a_dictionary()
    {
        var (table, model, random) = (new PendingTable(int.MaxValue, long.MaxValue), new Dictionary<ulong, PendingRequest>(), new Prng(63));
        for (var now = 0; now < 50_000; now++)
        {
            var id = (ulong)(random.Next(8) + (2048 * random.Next(6)));
            Assert.Equal((model.ContainsKey(id), model.Count), (table.Contains(id), table.Count));
            if (random.Percent(2))
            {
                List<PendingRequest> taken = [];
                table.TakeStartedBefore(now - 30, taken);
                var old = model.Where(pair => pair.Value.Started <= now - 30).OrderBy(pair => pair.Key).ToList();
                Assert.Equal(old.Select(pair => pair.Value), taken);
                old.ForEach(pair => model.Remove(pair.Key));
            }
            else if (random.Percent(30))
            {
                Assert.Equal((model.Remove(id, out var expected), expected), (table.TryTake(id, out var found), found));
            }
            else if (table.TrySetHeld(id, now % 2 == 0))
            {
                model[id] = model[id] with { IsHeld = now % 2 == 0 };
            }
            else
            {
                model.Add(id, Request(1) with { Started = now });
                Assert.Equal(Refusal.None, table.TryAdd(id, model[id]));
            }
        }
    }

    private static PendingRequest Request(int bytes) => new(new ReplyWaiter(), 0, bytes);
}
