using Netcd.Server.Requests;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The only voter needs nobody's confirmation, but other members may have applied more than it has.</summary>
public sealed class SoleVoterTests
{
    [Fact]
    public async Task A_read_waits_for_entries_that_a_learner_may_have_applied()
    {
        using var one = await TestMember.StartAsync();
        await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: true, default);
        await Eventually.TrueAsync(one.Member.TryReadIndexNow);

        using (var hold = new ApplierHold(one))
        {
            await hold.Reached;
            Assert.False(one.Member.TryReadIndexNow());
        }

        await Eventually.TrueAsync(one.Member.TryReadIndexNow);
    }

    [Fact]
    public async Task A_read_waits_for_a_write_that_the_removed_voter_has_acknowledged()
    {
        using var cluster = await TestCluster.StartAsync(2, Lenient);
        var (leader, other) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        using var first = new ApplierHold(leader);
        await first.Reached;
        _ = leader.Member.Changes.RemoveAsync(other.Member.Id, default);
        await Eventually.TrueAsync(() => other.Member.Members.Count == 1);
        using (var second = new ApplierHold(leader))
        {
            Assert.Equal(Refusal.None, (await other.PutAsync("k", "new")).Refusal);
            first.Dispose();
            await second.Reached;

            Assert.Single(leader.Member.Members);
            Assert.False(leader.Member.TryReadIndexNow());
        }

        await Eventually.TrueAsync(leader.Member.TryReadIndexNow);
        Assert.Equal("new", leader.Get("k"));
    }

    [Fact]
    public async Task A_member_without_others_reads_at_once_while_it_applies()
    {
        using var one = await TestMember.StartAsync();
        await Eventually.TrueAsync(one.Member.TryReadIndexNow);
        using var hold = new ApplierHold(one);
        await hold.Reached;
        Assert.True(one.Member.TryReadIndexNow());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_last_member_leads_after_a_power_cut_that_follows_the_removal_of_the_other(bool staysLeader)
    {
        using var cluster = await TestCluster.StartAsync(2, Lenient);
        var (last, gone) = staysLeader ? (cluster.Leader, cluster.Follower) : (cluster.Follower, cluster.Leader);
        await cluster.UntilEqualAsync();
        var removal = await cluster[last].Member.Changes.RemoveAsync(cluster[gone].Member.Id, default);
        Assert.Equal(Refusal.None, removal.Refusal);

        var disk = cluster.DiskOf(last).CrashKeepNothing();
        cluster.Stop(gone);
        cluster.Restart(last, disk);

        Assert.Equal(Refusal.None, (await cluster.PutAsync(last, "k", "v")).Refusal);
    }

    private static MemberOptions Lenient(MemberOptions options) => options with { StrictReconfigCheck = false };

    /// <summary>Proposes a put whose answer blocks the applier until this is disposed.</summary>
    private sealed class ApplierHold : IProposalWaiter, IDisposable
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _released = new();

        internal ApplierHold(TestMember member)
        {
            // With prev_kv the entry is not light, so the raft loop leaves it to the applier.
            var id = member.Member.NextRequestId();
            var put = Messages.Put("held", "v", previous: true);
            member.Member.Propose(id, InternalRequestEncoder.Encode(InternalRequestKind.Put, put, id, [], 0), this);
        }

        internal Task Reached => _reached.Task.WaitAsync(TestTimeout.Token());

        public void Applied(in ApplyAnswer answer)
        {
            _reached.SetResult();
            _released.Task.Wait();
        }

        public void Refused(Refusal refusal) => _reached.SetException(new InvalidOperationException($"{refusal}"));

        public void Dispose() => _released.TrySetResult();
    }
}
