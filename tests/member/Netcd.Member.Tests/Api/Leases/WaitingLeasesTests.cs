using Netcd.Api.Leases;
using Netcd.Base;

namespace Netcd.Api.Tests.Leases;

public sealed class WaitingLeasesTests
{
    private readonly WaitingLeases _leases = new();

    [Fact]
    public void A_short_queue_keeps_every_request_in_order()
    {
        Assert.True(_leases.TryAdd(new LeaseId(1)));
        Assert.True(_leases.TryAdd(new LeaseId(2)));
        Assert.True(_leases.TryAdd(new LeaseId(1)));
        Assert.Equal([(1, 1), (2, 1), (1, 1)], TakeAll());
    }

    [Fact]
    public void In_a_long_queue_repeated_requests_are_answered_with_the_first()
    {
        for (var i = 1; i <= ApiLimits.KeepAlivesInOrder; i++)
        {
            Assert.True(_leases.TryAdd(new LeaseId(i)));
        }

        Assert.True(_leases.TryAdd(new LeaseId(2)));
        Assert.True(_leases.TryAdd(new LeaseId(2)));
        var all = TakeAll();
        Assert.Equal(ApiLimits.KeepAlivesInOrder, all.Count);
        Assert.Equal([(1, 1), (2, 3), (3, 1)], all.Take(3));

        Assert.True(_leases.TryAdd(new LeaseId(2)));
        Assert.Equal([(2, 1)], TakeAll());
    }

    [Fact]
    public void A_full_queue_rejects_only_new_leases()
    {
        for (var i = 1; i <= ApiLimits.KeepAlivesPending; i++)
        {
            Assert.True(_leases.TryAdd(new LeaseId(i)));
        }

        Assert.False(_leases.TryAdd(new LeaseId(ApiLimits.KeepAlivesPending + 1)));
        Assert.True(_leases.TryAdd(new LeaseId(5)));
    }

    private List<(long Lease, int Requests)> TakeAll()
    {
        var all = new List<(long, int)>();
        while (_leases.TryTake(out var lease, out var requests))
        {
            all.Add((lease.Value, requests));
        }

        return all;
    }
}
