using Netcd.Raft.Messages;

namespace Netcd.Server.Tests.Cluster;

public sealed class AppliedTermTests
{
    [Theory]
    [InlineData(1000)]
    [InlineData(2)]
    public void A_member_that_is_behind_shows_the_new_term_only_with_its_data(ulong entriesKept)
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            SnapshotCount = entriesKept, SnapshotCatchUpEntries = entriesKept, CatchUpEntriesOnDisk = 0, SnapshotIntervalMin = TimeSpan.Zero,
        });
        var (first, behind) = (cluster.Leader, cluster[cluster.Follower]);
        var next = 3 - first - cluster.Follower;
        cluster.Put(first, "leader", "old");
        cluster.UntilEqual();
        var term = behind.Member.AppliedTerm;

        cluster.Network.Filter = message => message.To != behind.Member.Id || message.Type is not (MessageType.App or MessageType.Snap);
        cluster.Put(first, "leader", "new");
        cluster.Wait(cluster[first].Member.MoveLeaderAsync(cluster[next].Member.Id, CancellationToken.None));
        for (var i = 0; i < 10; i++)
        {
            cluster.Put(next, "other", "x");
        }

        cluster.Until(() => behind.Member.Leader == cluster[next].Member.Id);
        Assert.Equal((term.Next, "old"), (behind.Member.Term, behind.Get("leader")));
        Assert.Equal((term, term), (behind.Member.AppliedTerm, behind.Member.Watchers.RaftTerm));

        cluster.Network.Filter = null;
        cluster.StepUntil(() => behind.Member.AppliedTerm > term);
        Assert.Equal((term.Next, "new"), (behind.Member.Watchers.RaftTerm, behind.Get("leader")));
    }
}
