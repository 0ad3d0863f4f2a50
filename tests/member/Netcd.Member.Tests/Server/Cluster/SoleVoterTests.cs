using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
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
    public void A_read_waits_for_a_write_that_the_removed_voter_has_acknowledged()
    {
        using var cluster = TestCluster.Found(2, Lenient);
        var (leader, other) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var process = cluster.ProcessOf(cluster.Leader);
        process.Pace = new SimPace
        {
            SlowTurns = new Dictionary<string, TimeSpan> { ["apply"] = TimeSpan.FromMilliseconds(10) },
            DeclinedPercent = 100,
        };
        _ = leader.Member.Changes.RemoveAsync(other.Member.Id, default);
        cluster.StepUntil(() => other.Member.Members.Count == 1);
        var put = other.Put("k", "new");
        cluster.StepUntil(() => put.Result.IsCompleted);
        Assert.Equal(Refusal.None, cluster.Until(put).Refusal);

        cluster.StepUntil(() => leader.Member.Members.Count == 1);
        Assert.Null(leader.Get("k"));
        Assert.False(leader.Member.TryReadIndexNow());

        cluster.StepUntil(leader.Member.TryReadIndexNow);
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
    public void The_last_member_leads_after_a_power_cut_that_follows_the_removal_of_the_other(bool staysLeader)
    {
        using var cluster = TestCluster.Found(2, Lenient);
        var (last, gone) = staysLeader ? (cluster.Leader, cluster.Follower) : (cluster.Follower, cluster.Leader);
        cluster.UntilEqual();
        var removal = cluster.Wait(cluster[last].Member.Changes.RemoveAsync(cluster[gone].Member.Id, default));
        Assert.Equal(Refusal.None, removal.Refusal);

        var disk = cluster.DiskOf(last).CrashKeepNothing();
        cluster.Stop(gone);
        cluster.Restart(last, disk);

        Assert.Equal(Refusal.None, cluster.Put(last, "k", "v").Refusal);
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
