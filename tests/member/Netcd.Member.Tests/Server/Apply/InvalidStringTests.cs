using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Apply;

/// <summary>Entries with a string that is not UTF-8, which etcd 3.7 must not find after the newest snapshot.</summary>
public sealed class InvalidStringTests
{
    private static readonly byte[] Latin1 = [(byte)'j', 0xF6];

    [Theory]
    [InlineData(InternalRequestKind.AuthRoleAdd)]
    [InlineData(InternalRequestKind.Put)]
    [InlineData(InternalRequestKind.ClusterMemberAttributesSet)]
    public async Task Such_an_entry_is_applied_and_soon_covered_by_a_snapshot(InternalRequestKind kind)
    {
        using var one = await TestMember.StartAsync();
        var request = kind == InternalRequestKind.ClusterMemberAttributesSet
            ? Messages.Of((1, (long)one.Member.Id.Value), (2, Messages.Of((1, Latin1))))
            : Messages.Of((1, Latin1));
        var (id, waiter) = (one.Member.NextRequestId(), new ReplyWaiter());
        Assert.False(HasSnapshot());

        one.Member.Propose(id, InternalRequestEncoder.Encode(kind, request, id, kind == InternalRequestKind.Put ? Latin1 : [], 0), waiter);

        Assert.Equal(Refusal.None, (await waiter.Result).Refusal);
        await one.PassUntilAsync(TimeSpan.FromSeconds(1), HasSnapshot);
        Assert.InRange(one.Member.AppliedIndex.Value, 1UL, 5000UL);

        bool HasSnapshot() => one.Disk.List("/data/member/snap").Any(name => name.EndsWith(".snap", StringComparison.Ordinal));
    }
}
