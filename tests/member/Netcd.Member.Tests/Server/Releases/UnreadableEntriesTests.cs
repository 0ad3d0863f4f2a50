using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Releases;

/// <summary>No release of etcd gets the entries that would end it, such as version 2 requests for 3.7.</summary>
public sealed class UnreadableEntriesTests
{
    [Fact]
    public async Task A_member_serves_only_when_a_snapshot_covers_those_in_its_log()
    {
        var disk = new SimDisk();
        (await TestMember.StartAsync(disk)).Dispose();
        StoredLog.Append(disk, new V2Request(1, "QGET", "/", default).Encode());
        Assert.Contains(StoredLog.AfterSnapshot(disk), StoredLog.IsV2);

        using var one = await TestMember.StartAsync(disk);
        Assert.DoesNotContain(StoredLog.AfterSnapshot(disk.CrashKeepNothing()), StoredLog.IsV2);
    }

    [Fact]
    public async Task That_includes_an_applied_write_of_a_user_whose_name_is_not_UTF_8()
    {
        var disk = new SimDisk();
        (await TestMember.StartAsync(disk)).Dispose();
        var put = InternalRequestEncoder.Encode(InternalRequestKind.Put, Messages.Put("k", "v"), 1, [0xF6], 1);
        StoredLog.Append(disk, put);
        using (var backend = Backend.Open(disk, "/data/member/snap/db", new BackendOptions(), static failure => throw failure))
        using (backend.EnterWrite())
        {
            backend.SetConsistent(backend.ConsistentIndex.Next, backend.ConsistentTerm);
        }

        using var one = await TestMember.StartAsync(disk);
        Assert.DoesNotContain(StoredLog.AfterSnapshot(disk), entry => entry.Data.Span.SequenceEqual(put));
    }

    [Fact]
    public void A_snapshot_covers_the_last_one_although_no_entry_follows()
    {
        using var cluster = TestCluster.Found(1);
        for (var i = 0; i < 3; i++)
        {
            var (id, waiter) = (cluster[0].Member.NextRequestId(), new ReplyWaiter());
            cluster[0].Member.Propose(id, new V2Request(id, "QGET", "/", default).Encode(), waiter);
            cluster.Until(waiter);
        }

        Assert.Contains(StoredLog.AfterSnapshot(cluster.DiskOf(0)), StoredLog.IsV2);
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Empty(StoredLog.AfterSnapshot(cluster.DiskOf(0)));
    }

    [Fact]
    public void A_stop_saves_the_snapshot_that_had_to_wait()
    {
        using var cluster = TestCluster.Found(1);
        for (var i = 0; i < 2; i++)
        {
            cluster.Until(cluster[0].Ask(InternalRequestKind.AuthUserGet, Messages.Of((1, new byte[] { 0xF6 }))));
        }

        Assert.Single(StoredLog.AfterSnapshot(cluster.DiskOf(0)));
        cluster.Stop(0);
        Assert.Empty(StoredLog.AfterSnapshot(cluster.DiskOf(0)));
    }

    [Fact]
    public void A_snapshot_covers_the_notice_without_a_context_that_earlier_builds_write()
    {
        using var cluster = TestCluster.Found(1);
        cluster.ForwardChange(ConfChangeType.UpdateNode, MemberId.None, []);
        cluster.Settle();
        Assert.Empty(StoredLog.AfterSnapshot(cluster.DiskOf(0)));
        Assert.Equal("{}"u8.ToArray(), ChangeBasis.OutdatedNotice(1).Context.ToArray());
    }

    [Fact]
    public void A_new_member_does_not_get_the_entries_from_before_a_downgrade()
    {
        using var cluster = TestCluster.Found(
            3, options => options with { MaxClusterVersion = "3.7.0", StrictReconfigCheck = false });
        var leader = cluster[cluster.Leader];
        var raised = leader.Member.AppliedIndex;
        cluster.Until(leader.Ask(InternalRequestKind.DowngradeInfoSet, Messages.Of((1, 1), (2, "3.6.0"))));
        cluster.Until(() => leader.Member.ClusterVersion == "3.6.0");
        cluster.Wait(leader.Member.Changes.AddAsync(["http://127.0.0.1:1"], isLearner: true, default));
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.All(cluster.Running, one => Assert.True(one.Member.RaftLog.FirstIndex > raised));
    }

    [Theory]
    [InlineData(false, "entries")]
    [InlineData(true,  "snapshot")]
    public void A_follower_that_lacks_one_needs_a_snapshot_only_once_a_member_was_added(bool adds, string expected)
    {
        using var cluster = TestCluster.Found(3, options => options with { StrictReconfigCheck = false });
        var (leader, away) = (cluster.Leader, cluster.Follower);
        cluster.Stop(away);
        StoredLog.PublishAsEtcd35(cluster, leader);
        cluster.Put(leader, "k", "v");
        if (adds)
        {
            var adding = cluster[leader].Member.Changes.AddAsync(["http://127.0.0.1:1"], isLearner: true, default);
            Assert.Equal(Refusal.None, cluster.Wait(adding).Refusal);
        }

        Assert.Equal([expected], CatchUp(cluster, away));
    }

    [Fact]
    public void After_a_start_no_follower_gets_one_from_the_log()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, away) = (cluster.Leader, cluster.Follower);
        cluster.Stop(away);
        cluster.UntilEqual();
        var request = V2Request.OfAttributes(1, cluster[leader].Member.Core.Self).Encode();
        int[] others = [leader, cluster.Follower];
        Array.ForEach(others, cluster.Stop);
        Array.ForEach(others, index => StoredLog.Append(cluster.DiskOf(index), request));
        Array.ForEach(others, index => cluster.Start(index));
        Assert.Equal(["snapshot"], CatchUp(cluster, away));
    }

    // Returns how the member got past the version 2 request.
    private static HashSet<string> CatchUp(TestCluster cluster, int away)
    {
        HashSet<string> ways = [];
        cluster.Network.Filter = message =>
        {
            if (message.Type == MessageType.Snap || message.Entries.ToArray().Any(StoredLog.IsV2))
            {
                ways.Add(message.Type == MessageType.Snap ? "snapshot" : "entries");
            }

            return true;
        };
        cluster.Start(away);
        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        cluster.UntilEqual();
        return ways;
    }
}
