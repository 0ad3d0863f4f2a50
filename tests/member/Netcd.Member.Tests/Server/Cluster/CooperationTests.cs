using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Store.Indexing;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Requests between whole members that are not raft messages.</summary>
public sealed class CooperationTests
{
    private static readonly LeaseId Lease = new(77);

    [Fact]
    public void A_lease_is_renewed_and_read_through_every_member()
    {
        using var cluster = TestCluster.Found(3);
        Grant(cluster, cluster.Follower);
        cluster.Wait(cluster[cluster.Follower].Put("a", "1", Lease.Value).Result);
        cluster.UntilEqual();
        for (var i = 0; i < 3; i++)
        {
            var renewal = Until(cluster, cluster[i].Member.RenewLeaseAsync(Lease, default).AsTask());
            Assert.Equal(new PeerLeaseRenewal(Refusal.None, 60), renewal);
            var times = Until(cluster, cluster[i].Member.LeaseTimesAsync(Lease, true, default).AsTask());
            Assert.Equal((Refusal.None, 60L), (times.Refusal, times.GrantedTtlSeconds));
            Assert.InRange(times.TtlSeconds, 58, 60);
            Assert.Equal("a"u8.ToArray(), Assert.Single(times.Keys).ToArray());
            renewal = Until(cluster, cluster[i].Member.RenewLeaseAsync(new LeaseId(5), default).AsTask());
            Assert.Equal(Refusal.LeaseNotFound, renewal.Refusal);
        }
    }

    [Fact]
    public void A_lease_outlives_its_leaders_only_while_it_is_kept_alive()
    {
        using var cluster = TestCluster.Found(3);
        Grant(cluster, 0, ttl: 15);
        for (var round = 0; round < 2; round++)
        {
            var leader = cluster.Leader;
            var id = cluster[leader].Member.Id;
            cluster.Stop(leader);
            for (var second = 0; second < 25; second++)
            {
                var end = cluster.Time.GetTimestamp() + TimeSpan.TicksPerSecond;
                var renewal = Until(
                    cluster, cluster[cluster.Follower].Member.RenewLeaseAsync(Lease, default).AsTask());
                Assert.Equal(Refusal.None, renewal.Refusal);
                cluster.Until(() => cluster.Time.GetTimestamp() >= end);
            }

            cluster.Start(leader);
            cluster.Until(() => cluster.Leader >= 0 && cluster[leader].Member.Leader != MemberId.None);
            Assert.NotEqual(id, cluster[cluster.Leader].Member.Id);
            cluster.UntilEqual();
        }

        Assert.All(cluster.Running, member => Assert.True(member.Member.Lessor.Contains(Lease)));
        cluster.Until(() => cluster.Running.All(member => !member.Member.Lessor.Contains(Lease)));
    }

    [Fact]
    public void A_transfer_of_leadership_ends_when_its_caller_cancels_it()
    {
        using var cluster = TestCluster.Found(3);
        var away = cluster.Follower;
        var target = cluster[away].Member.Id;
        cluster.Stop(away);
        using var patience = new CancellationTokenSource();
        var leader = cluster[cluster.Leader].Member;
        var transfer = leader.MoveLeaderAsync(target, patience.Token);
        var unlimited = leader.MoveLeaderAsync(target, CancellationToken.None);

        // A caller without a time limit gets the general request timeout.
        Assert.Equal(Refusal.TimeoutLeaderTransfer, Until(cluster, unlimited));
        Assert.False(transfer.IsCompleted);
        patience.Cancel();
        Assert.Equal(Refusal.TimeoutLeaderTransfer, Until(cluster, transfer));
    }

    [Fact]
    public void A_leader_that_is_cut_off_renews_nothing_and_the_others_do()
    {
        using var cluster = TestCluster.Found(3);
        Grant(cluster, 0);
        var old = cluster.Leader;
        var others = cluster.Running.Where(member => member != cluster[old]).ToArray();
        cluster.Network.Isolate(cluster[old].Member.Id, others.Select(member => member.Member.Id));
        cluster.Until(() => cluster[old].Member.Leader.IsNone);
        var renewal = Until(cluster, cluster[old].Member.RenewLeaseAsync(Lease, default).AsTask());
        Assert.Equal(Refusal.NoLeader, renewal.Refusal);
        var times = Until(cluster, cluster[old].Member.LeaseTimesAsync(Lease, false, default).AsTask());
        Assert.Equal(Refusal.NoLeader, times.Refusal);
        renewal = Until(cluster, others[0].Member.RenewLeaseAsync(Lease, default).AsTask());
        Assert.Equal(Refusal.None, renewal.Refusal);
    }

    [Theory]
    [InlineData("3.5.0", "3.5.0")]
    [InlineData("3.6.0", "3.6.0")]
    public void The_cluster_version_is_the_highest_that_all_members_run_and_the_leader_allows(
        string version, string storage)
    {
        using var cluster = TestCluster.Found(3, options => options with { MaxClusterVersion = version });
        cluster.Until(() => cluster.Running.All(member => member.Member.ClusterVersion == version
            && member.Member.StorageVersion == storage));
    }

    [Fact]
    public void A_stopped_member_keeps_a_new_cluster_at_the_lowest_version_until_it_starts()
    {
        using var cluster = TestCluster.Found(3, options => options with { MaxClusterVersion = "3.6.0" });
        cluster.Stop(cluster.Follower);
        using var young = new TestCluster(3, options => options with { MaxClusterVersion = "3.6.0" });
        young.Stop(2);
        young.Until(() => young.Running.All(member => member.Member.ClusterVersion == "3.0.0"));
        Assert.True(young[0].Member.IsCapable);
        young.Start(2);
        young.Until(() => young[2].Member.Ready.IsCompleted);

        // Scripts add their first user now, which the lowest version refuses. So it must not wait for the next round.
        var ready = young.Time.GetTimestamp();
        young.Until(() => young.Running.All(member => member.Member.ClusterVersion == "3.6.0"));
        Assert.InRange(young.Time.GetElapsedTime(ready), TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
    }

    [Fact]
    public void A_downgrade_lowers_the_cluster_version_and_removes_the_storage_version()
    {
        using var cluster = TestCluster.Found(3, options => options with { MaxClusterVersion = "3.6.0" });
        cluster.Until(() => cluster.Running.All(member => member.Member.StorageVersion == "3.6.0"));
        var asked = Until(cluster, cluster[0].Member.PeerService.IsDowngradeEnabledAsync(default));
        Assert.Equal(new PeerDowngrade(Refusal.None, false), asked);

        // DowngradeInfoSetRequest { enabled: true, ver: "3.5.0" }
        byte[] request = [8, 1, 18, 5, .. "3.5.0"u8];
        var reply = cluster.Until(
            cluster[cluster.Follower].Ask(InternalRequestKind.DowngradeInfoSet, request));
        Assert.Equal(Refusal.None, reply.Refusal);
        cluster.Until(() => cluster.Running.All(member =>
            member.Member.ClusterVersion == "3.5.0" && member.Member.StorageVersion == "3.5.0"));
        var follower = cluster[cluster.Follower].Member;
        asked = Until(cluster, follower.PeerService.IsDowngradeEnabledAsync(default));
        Assert.Equal(new PeerDowngrade(Refusal.None, true), asked);
        Assert.Equal(new PeerVersions("3.7.1", "3.5.0", "3.5.0"), cluster[0].Member.PeerService.Versions);
    }

    [Fact]
    public void Learners_are_promoted_through_any_member_when_they_are_ready()
    {
        using var cluster = TestCluster.Found(3, options => options with { StrictReconfigCheck = false });
        var add = cluster[cluster.Leader].Member.Changes.AddAsync(["http://127.0.0.1:9"], isLearner: true, default);
        var learner = Until(cluster, add).Member;
        Assert.NotNull(learner);
        for (var i = 0; i < 3; i++)
        {
            var member = cluster[i].Member;
            Assert.Equal(
                Refusal.LearnerNotReady,
                Until(cluster, member.Changes.PromoteAsync(learner.Id, null, default)).Refusal);
            Assert.Equal(
                Refusal.MemberNotFound,
                Until(cluster, member.Changes.PromoteAsync(new MemberId(5), null, default)).Refusal);
            Assert.Equal(
                Refusal.MemberNotLearner,
                Until(cluster, member.Changes.PromoteAsync(member.Id, null, default)).Refusal);
        }

        var failures = cluster[cluster.Leader].Member.Metrics.FailedPromotions.ToDictionary();
        Assert.Equal(3, failures[Refusal.LearnerNotReady].Value);
        Assert.Empty(cluster[cluster.Follower].Member.Metrics.FailedPromotions);
    }

    [Fact]
    public void A_follower_whose_data_differs_is_found_by_the_leader()
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            Corruption = new CorruptionOptions { CheckInterval = TimeSpan.FromSeconds(5) },
        });
        cluster.Put(0, "a", "1");
        cluster.UntilEqual();
        Pass(cluster, TimeSpan.FromSeconds(12));
        Assert.Empty(cluster[0].Member.Alarms);

        var victim = cluster[cluster.Follower];
        Corrupt(victim, revision: 2);
        cluster.Until(() => cluster.Running.All(member => member.Member.Alarms.Count > 0));
        Assert.All(
            cluster.Running,
            member => Assert.Equal([new Alarm(victim.Member.Id, AlarmType.Corrupt)], member.Member.Alarms));
        Assert.Equal(Refusal.Corrupt, cluster.Put(0, "b", "1").Refusal);
    }

    [Fact]
    public void After_a_compaction_a_member_that_differs_from_the_quorum_is_found_even_if_it_leads()
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            Store = options.Store with { CompactionHashEnabled = true },
            Corruption = new CorruptionOptions
            {
                ChecksCompactions = true,
                CompactionCheckInterval = TimeSpan.FromSeconds(5),
            },
        });
        for (var i = 0; i < 5; i++)
        {
            cluster.Put(0, "a", $"{i}");
        }

        cluster.UntilEqual();
        Compact(cluster, 3);
        Pass(cluster, TimeSpan.FromSeconds(12));
        Assert.Empty(cluster[0].Member.Alarms);

        var victim = cluster[cluster.Leader];
        Corrupt(victim, revision: 5);
        Compact(cluster, 5);
        cluster.Until(() => cluster.Running.All(member => member.Member.Alarms.Count > 0));
        Assert.Equal([new Alarm(victim.Member.Id, AlarmType.Corrupt)], cluster[0].Member.Alarms);
    }

    [Fact]
    public void A_member_starts_only_if_its_data_equals_that_of_the_others()
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            Corruption = new CorruptionOptions { ChecksAtStart = true },
        });
        cluster.Put(0, "a", "1");
        cluster.UntilEqual();
        Assert.True(cluster.Wait(cluster[cluster.Follower].Member.IsSoundAtStartAsync()));
        Corrupt(cluster[cluster.Follower], revision: 2);
        Assert.False(cluster.Wait(cluster[cluster.Follower].Member.IsSoundAtStartAsync()));
    }

    private static void Grant(TestCluster cluster, int member, long ttl = 60)
    {
        var request = Messages.LeaseGrant(Lease.Value, ttl);
        var reply = cluster.Until(cluster[member].Ask(InternalRequestKind.LeaseGrant, request));
        Assert.Equal(Refusal.None, reply.Refusal);
        cluster.UntilEqual();
    }

    [Fact]
    public void Equal_members_raise_no_alarm_for_the_compaction_of_an_empty_store()
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            Store = options.Store with { CompactionHashEnabled = true },
            Corruption = new CorruptionOptions { ChecksCompactions = true, CompactionCheckInterval = TimeSpan.FromMilliseconds(100) },
        });
        var (leader, behind) = (cluster[cluster.Leader], cluster.Follower);
        cluster.Until(leader.Put("a", "1"));
        Compact(cluster, 2);
        cluster.Until(leader.Ask(InternalRequestKind.DeleteRange, Messages.Of((1, "a"))));
        cluster.Pass(TimeSpan.FromSeconds(1));

        // This member answers for revision 3 without having compacted at it.
        cluster.ProcessOf(behind).DiskHangsUntil = TimeSpan.FromHours(1);
        cluster.Until(leader.Ask(InternalRequestKind.Compaction, Messages.Compact(3)));
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal(2, leader.Member.Store.CompactionHashes().Count);
        Assert.NotEqual(leader.Member.Store.CompactionHashes()[^1].Hash, cluster[behind].HashKeyValues());
        Assert.Empty(leader.Member.Alarms);
    }

    [Fact]
    public void A_learner_that_is_not_listed_as_one_does_not_count_as_a_voter_in_the_strict_check()
    {
        using var cluster = TestCluster.Found(2);
        var unlisted = new ClusterMember(new MemberId(77), "", ["http://127.0.0.1:9"], [], IsLearner: false);
        cluster.ForwardChange(ConfChangeType.AddLearnerNode, unlisted.Id, MemberJson.Write(unlisted));
        cluster.Until(() => cluster.Running.All(member => member.Member.Members.Count == 3));

        var addition = cluster.Wait(cluster[0].Member.Changes.AddAsync(["http://127.0.0.1:10"], isLearner: false, default));

        Assert.Equal(Refusal.None, addition.Refusal);
    }

    [Fact]
    public void The_storage_version_follows_a_downgrade_at_once_although_housekeeping_is_behind()
    {
        using var cluster = TestCluster.Found(1, options => options with { MaxClusterVersion = "3.6.0" });
        var member = cluster[0].Member;
        cluster.Until(() => member.StorageVersion == "3.6.0");
        cluster.ProcessOf(0).Pace = new SimPace { SlowTurns = new Dictionary<string, TimeSpan> { ["apply"] = TimeSpan.FromMilliseconds(10) }, DeclinedPercent = 100 };

        cluster[0].Ask(InternalRequestKind.DowngradeInfoSet, Messages.Of((1, 1), (2, "3.5.0")));
        cluster.StepUntil(() => member.ClusterVersion == "3.5.0");
        cluster.ProcessOf(0).Pace = new SimPace { Disk = TimeSpan.FromMilliseconds(50) };
        cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal("3.5.0", member.StorageVersion);
    }

    private static void Compact(TestCluster cluster, long revision)
    {
        var request = Messages.Compact(revision);
        var reply = cluster.Until(cluster[0].Ask(InternalRequestKind.Compaction, request));
        Assert.Equal(Refusal.None, reply.Refusal);
    }

    // Deletes a record, as a faulty disk might.
    private static void Corrupt(TestMember member, long revision)
    {
        var backend = member.Member.Store.Backend;
        backend.Commit();

        // With the right checksum, so that only a comparison can find it.
        Assert.True(member.Member.Store.State.Index.TryGet("a"u8, revision, out var entry));
        using (backend.EnterWrite())
        {
            backend.DeleteRevisions([new RemovedRevision(entry.Modified, false, entry.Checksum)]);
        }

        backend.Commit();
    }

    private static void Pass(TestCluster cluster, TimeSpan time)
    {
        var end = cluster.Time.GetTimestamp() + time.Ticks;
        cluster.Until(() => cluster.Time.GetTimestamp() >= end);
    }

    private static T Until<T>(TestCluster cluster, Task<T> task)
    {
        cluster.Until(() => task.IsCompleted);
        return cluster.Wait(task);
    }
}
