using Netcd.Base;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Leasing;

/// <summary>
/// The shortest TTL follows from the election timeout. Each member computes it when it applies a grant, so the result
/// must equal etcd's to the second.
/// </summary>
public sealed class ShortestTtlTests
{
    [Theory]
    [InlineData(100,  10, 2)]
    [InlineData(100,  50, 8)]
    [InlineData(500,  5,  4)]
    [InlineData(1000, 5,  7)]
    public async Task Shortest_TTL_is_computed_from_whole_ticks(
        int tickMilliseconds, int electionTicks, long expectedSeconds)
    {
        using var one = await TestMember.StartAsync(change: options => options with
        {
            TickInterval = TimeSpan.FromMilliseconds(tickMilliseconds), ElectionTicks = electionTicks,
        });
        var reply = await one.AskAsync(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(77, 1));

        Assert.Equal(Refusal.None, reply.Refusal);
        Assert.True(one.Member.Lessor.TryGet(new LeaseId(77), out var lease));
        Assert.Equal(expectedSeconds, lease.GrantedTtlSeconds);
    }
}
