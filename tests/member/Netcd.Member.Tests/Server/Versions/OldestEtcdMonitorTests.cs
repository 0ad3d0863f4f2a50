using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Versions;
using Netcd.Store.Schema;

namespace Netcd.Server.Tests.Versions;

/// <summary>
/// All netcd members agree, from the same entry on, which etcd release is the oldest among the members.
/// </summary>
public sealed class OldestEtcdMonitorTests
{
    [Theory]
    [InlineData("3.5.30",      3_005_030)]
    [InlineData("3.4.23",      3_004_023)]
    [InlineData("3.5.36+git",  3_005_036)]
    [InlineData("3.6.0-rc.1",  3_006_000)]
    [InlineData("3.6.13",      3_006_013)]
    [InlineData("3.6.14",      0)]
    [InlineData("3.7.2",       0)]
    [InlineData("not_decided", null)]
    [InlineData("3.5",         null)]
    public void Only_releases_before_3_6_14_are_recorded(string version, int? expected) =>
        Assert.Equal(expected, (int?)OldestEtcd.Of(version)?.Number);

    [Fact]
    public void The_older_of_two_releases_is_kept()
    {
        var (older, newer) = (new OldestEtcd(3_005_016), new OldestEtcd(3_005_030));
        Assert.Equal(older, newer.OrOlder(older));
        Assert.Equal(older, older.OrOlder(newer));
        Assert.Equal(older, older.OrOlder(default));
        Assert.Equal(older, default(OldestEtcd).OrOlder(older));
    }

    [Fact]
    public void Members_follow_the_releases_of_the_others()
    {
        using var cluster = new TestCluster(3) { ProgramVersion = "3.5.30" };
        UntilKnown(cluster, 3_005_030);

        // The next start of a member makes the others ask again.
        cluster.ProgramVersion = null;
        var restarted = cluster.Follower;
        cluster.Restart(restarted, cluster.DiskOf(restarted));
        UntilKnown(cluster, 0);
    }

    [Fact]
    public void A_cluster_of_new_releases_adds_nothing_to_the_log()
    {
        using var cluster = TestCluster.Found(3);
        cluster.UntilEqual();
        var before = cluster[0].Member.CommittedIndex;
        var end = cluster.Time.GetTimestamp() + (20 * cluster.Time.TimestampFrequency);
        cluster.Until(() => cluster.Time.GetTimestamp() >= end);
        Assert.Equal(before, cluster[0].Member.CommittedIndex);
    }

    private static void UntilKnown(TestCluster cluster, uint release) =>
        cluster.Until(() => cluster.Running.All(
            member => member.Member.Ready.IsCompletedSuccessfully
                && MetaBucket.ReadOldestEtcd(member.Member.Store.Backend) == release));
}
