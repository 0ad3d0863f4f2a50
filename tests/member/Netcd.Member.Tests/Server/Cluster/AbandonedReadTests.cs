namespace Netcd.Server.Tests.Cluster;

public sealed class AbandonedReadTests
{
    [Fact]
    public void Without_a_quorum_reads_are_dropped_soon_after_their_clients_give_up()
    {
        using var cluster = TestCluster.Found(2);
        var follower = cluster.Follower;
        cluster.Stop(cluster.Leader);
        var reads = Enumerable.Range(0, 100).Select(_ => cluster[follower].ReadIndex()).ToList();
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(reads, read => read.Result.IsCompleted);

        reads.SkipLast(1).ToList().ForEach(read => read.IsAbandoned = true);
        cluster.Pass(TimeSpan.FromMilliseconds(100));

        // The oldest read of a round stays, so that the round is counted when it times out.
        Assert.InRange(reads.Count(read => read.Result.IsCompleted), 97, 98);
        Assert.Equal(Refusal.Canceled, cluster.Until(reads[50]).Refusal);
        Assert.Equal(Refusal.Timeout, cluster.Until(reads[0]).Refusal);
        Assert.Equal(Refusal.Timeout, cluster.Until(reads[^1]).Refusal);
    }
}
