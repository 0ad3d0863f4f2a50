using System.Text.Json;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Membership;
using Netcd.Wal;

namespace Netcd.Server.Tests.Cluster;

/// <summary>How many learners a cluster may have, and what must not turn them into voters.</summary>
public sealed class LearnerTests
{
    private const string Url = "http://127.0.0.1:9";

    [Fact]
    public void A_learner_that_an_older_etcd_does_not_list_is_listed_again_at_most_once_by_each_member()
    {
        using var cluster = Start("3.5.0", _ => 1);
        cluster.ProgramVersion = "3.5.30";
        var changes = RecordChanges(cluster);
        Add(cluster, 0, Url);
        Pass(cluster, 20);
        Assert.InRange(changes.Values.Count(change => change is { Type: ConfChangeType.UpdateNode, Member.IsLearner: true }), 1, 2);
    }

    // Another update could cross the promotion that follows.
    [Fact]
    public void A_learner_is_not_listed_again_for_a_member_that_has_yet_to_apply_such_an_update()
    {
        using var cluster = Start("3.5.0", _ => 1);
        var learner = UpdateBeside(cluster, "3.5.30", isListedThere: false);
        var changes = RecordChanges(cluster);
        Forward(cluster, ConfChangeType.UpdateNode, new ClusterMember(learner, "", [Url], [], IsLearner: true));
        Pass(cluster, 20);
        Assert.Single(changes);
    }

    [Fact]
    public void An_update_that_calls_a_voter_a_learner_is_corrected_for_older_releases()
    {
        using var cluster = Start("3.5.0", _ => 1);
        var voter = cluster[0].Member.Members[0];
        var changes = RecordChanges(cluster);
        Forward(cluster, ConfChangeType.UpdateNode, voter with { IsLearner = true });
        Pass(cluster, 20);

        var last = changes[changes.Keys.Max()].Member;
        Assert.Equal((voter.Id, voter.PeerUrls[0], false), (last.Id, Assert.Single(last.PeerUrls), last.IsLearner));
        Assert.InRange(changes.Count - 1, 1, cluster.Running.Count());
    }

    [Theory]
    [InlineData("3.5.0")]
    [InlineData("3.6.0")]
    public void More_learners_can_be_added_through_a_member_whose_flag_allows_them(string version)
    {
        using var cluster = Start(version, name => name == "m0" ? 2 : 1);
        var first = Add(cluster, 1, "http://127.0.0.1:91");
        Assert.Equal(Refusal.None, first.Refusal);
        Assert.Equal(Refusal.TooManyLearners, Add(cluster, 1, "http://127.0.0.1:92").Refusal);
        Assert.Equal(Refusal.PeerUrlExists, Add(cluster, 1, "http://127.0.0.1:91").Refusal);
        Assert.Equal(Refusal.None, Add(cluster, 0, "http://127.0.0.1:92").Refusal);
        Assert.Equal(Refusal.TooManyLearners, Add(cluster, 0, "http://127.0.0.1:93").Refusal);
        cluster.UntilEqual();
        Assert.All(
            cluster.Running, member => Assert.Equal(2, member.Member.Members.Count(one => one.IsLearner)));
    }

    // An etcd leader lets an update through that was checked before a promotion.
    [Fact]
    public void At_cluster_version_3_6_an_update_does_not_list_a_voter_as_a_learner()
    {
        using var cluster = Start("3.6.0", _ => 1);
        var voter = cluster[0].Member.Members[0] with { IsLearner = true };
        cluster.ForwardChange(ConfChangeType.UpdateNode, voter.Id, MemberJson.Write(voter));
        cluster.UntilEqual();
        cluster.Restart(0, cluster.DiskOf(0));
        cluster.UntilEqual();

        Assert.All(cluster.Running, one => Assert.DoesNotContain(one.Member.Members, member => member.IsLearner));
    }

    // etcd 3.5 would refuse the entry if it read it later, so a snapshot covers it, and new members get that.
    [Theory]
    [InlineData("3.5.0")]
    [InlineData("3.6.0")]
    public void A_second_learner_is_added_by_one_entry_that_lists_it(string version)
    {
        using var cluster = Start(version, _ => 2);
        Add(cluster, 0, "http://127.0.0.1:91");
        cluster.UntilEqual();
        var changes = RecordChanges(cluster);

        var added = Add(cluster, 0, "http://127.0.0.1:92");
        Pass(cluster, 1);

        Assert.Equal(2, added.Members.Count(member => member.IsLearner));
        var (index, change) = Assert.Single(changes);
        using var context = JsonDocument.Parse(change.Change.Context);
        Assert.Equal(ConfChangeType.AddLearnerNode, change.Type);
        Assert.True(context.RootElement.GetProperty("isLearner").GetBoolean());
        Assert.All(cluster.Running, one =>
        {
            Assert.True(WriteAheadLog.ValidSnapshots(one.Disk.Kill(), "/data/member/wal")[^1].Index.Value >= index);
            Assert.True(one.Member.RaftLog.FirstIndex.Value > index);
        });
    }

    [Theory]
    [InlineData("3.5.0")]
    [InlineData("3.6.0")]
    public void A_second_learner_is_refused_beside_a_build_that_would_not_accept_it(string version)
    {
        using var cluster = Start(version, _ => 2);
        cluster.RunsOlderNetcd = true;
        Assert.Equal(Refusal.None, Add(cluster, 0, "http://127.0.0.1:91").Refusal);
        Assert.Equal(Refusal.TooManyLearners, Add(cluster, 0, "http://127.0.0.1:92").Refusal);
    }

    [Fact]
    public void A_second_learner_that_an_older_build_added_with_two_entries_is_promoted()
    {
        using var cluster = Start("3.5.0", _ => 1);
        Add(cluster, 0, "http://127.0.0.1:91");
        var learner = new ClusterMember(new MemberId(2), "", [Url], [], IsLearner: true);
        Forward(cluster, ConfChangeType.AddLearnerNode, learner with { IsLearner = false });
        Forward(cluster, ConfChangeType.UpdateNode, learner);
        AssertPromotion(cluster, learner.Id, succeeds: true);
    }

    [Theory]
    [InlineData("3.5.0", "3.5.30", false)]
    [InlineData("3.5.0", "3.5.31", true)]
    [InlineData("3.6.0", "3.6.11", false)]
    [InlineData("3.6.0", "3.6.12", true)]
    [InlineData("3.5.0", "3.7.1",  true)]
    public void An_updated_learner_is_promoted_if_the_etcd_members_promote_it(string version, string program, bool succeeds)
    {
        using var cluster = Start(version, _ => 1);
        var learner = UpdateBeside(cluster, program, isListedThere: succeeds);
        AssertPromotion(cluster, learner, succeeds);
    }

    [Fact]
    public void A_learner_that_the_flag_refused_here_votes_once_the_leader_promotes_it()
    {
        using var cluster = Start("3.6.0", _ => 1);
        Add(cluster, 0, "http://127.0.0.1:91");
        var learner = new ClusterMember(new MemberId(2), "", [Url], [], IsLearner: true);
        Forward(cluster, ConfChangeType.AddLearnerNode, learner);
        Assert.Equal(3, cluster[0].Member.Members.Count);

        AssertPromotion(cluster, learner.Id, succeeds: true);
        Assert.Equal([Url], cluster[0].Member.Members.Single(one => one.Id == learner.Id && !one.IsLearner).PeerUrls);
    }

    [Theory]
    [InlineData("3.5.0", false)]
    [InlineData("3.6.0", true)]
    public void The_promotion_of_an_unknown_member_counts_where_no_leader_proposes_that(string version, bool counts)
    {
        using var cluster = Start(version, _ => 1);
        AssertPromotion(cluster, new MemberId(2), counts);
        cluster.ForwardChange(ConfChangeType.RemoveNode, new MemberId(2), []);
        cluster.UntilEqual();
        Assert.Equal(2, cluster[0].Member.Core.Cluster.Configuration.Voters.Count);
    }

    [Fact]
    public void A_promotion_that_an_etcd_member_would_refuse_stays_out_of_the_log()
    {
        using var cluster = Start("3.5.0", _ => 1);
        var learner = UpdateBeside(cluster, "3.5.30", isListedThere: false);
        cluster.ProgramVersion = "3.7.1";
        var changes = RecordChanges(cluster);

        var promotion = cluster.Wait(cluster[cluster.Follower].Member.Changes.PromoteAsync(learner, null, default));

        Assert.Equal(Refusal.MemberNotLearner, promotion.Refusal);
        Assert.Empty(changes);
    }

    [Theory]
    [InlineData("3.5.0", Refusal.TooManyLearners)]
    [InlineData("3.6.0", Refusal.None)]
    public void Beside_etcd_3_6_a_second_learner_needs_cluster_version_3_6(string version, Refusal expected)
    {
        using var cluster = Start(version, _ => 2);
        cluster.ProgramVersion = "3.6.14";
        Assert.Equal(Refusal.None, Add(cluster, 0, "http://127.0.0.1:91").Refusal);
        Assert.Equal(expected, Add(cluster, 0, "http://127.0.0.1:92").Refusal);
    }

    [Fact]
    public void Below_cluster_version_3_6_a_second_learner_is_refused_while_a_member_cannot_be_asked()
    {
        using var cluster = TestCluster.Found(3, options => Lenient(options) with { LearnersMax = 2 });
        var leader = cluster.Leader;
        cluster.Until(() => cluster[leader].Member.Members.All(member => member.Name.Length > 0));
        cluster.Stop(cluster.Follower);
        Assert.Equal(Refusal.None, Add(cluster, leader, "http://127.0.0.1:91").Refusal);
        Assert.Equal(Refusal.TooManyLearners, Add(cluster, leader, "http://127.0.0.1:92").Refusal);
    }

    // With a limit of one, or beside etcd 3.5, all members refuse the entry themselves, with the usual error.
    [Theory]
    [InlineData("3.5.0", "3.6.14", 2, false)]
    [InlineData("3.5.0", "3.6.5",  2, false)]
    [InlineData("3.5.0", "3.6.14", 1, true)]
    [InlineData("3.5.0", "3.5.30", 2, true)]
    [InlineData("3.6.0", "3.6.14", 2, true)]
    public void A_second_learner_that_only_etcd_would_accept_stays_out_of_the_log(
        string version, string program, int flag, bool isAppended)
    {
        using var cluster = Start(version, _ => flag);
        cluster.ProgramVersion = program;
        cluster.LearnerAtPeers = Add(cluster, 0, "http://127.0.0.1:91").Member!.Id;
        Pass(cluster, 5);
        var changes = RecordChanges(cluster);

        var learner = new ClusterMember(new MemberId(2), "", [Url], [], IsLearner: true);
        cluster.ForwardChange(ConfChangeType.AddLearnerNode, learner.Id, MemberJson.Write(learner));
        cluster.UntilEqual();

        Assert.Equal(isAppended ? learner.Id : MemberId.None, Assert.Single(changes.Values).Id);
    }

    // Members that ran etcd 3.5.30 at the time of the update do not list the learner after their upgrade either.
    [Theory]
    [InlineData("3.6.14", true,  true)]
    [InlineData("3.5.31", true,  true)]
    [InlineData("3.6.14", false, false)]
    [InlineData("3.5.30", true,  false)]
    [InlineData(null,     true,  false)]
    public void A_learner_updated_through_etcd_is_listed_again_if_a_newer_etcd_lists_it(
        string? program, bool isListedThere, bool isListedAgain)
    {
        using var cluster = Start("3.5.0", _ => 1);
        var learner = UpdateBeside(cluster, "3.5.30", isListedThere);
        cluster.ProgramVersion = program;
        Pass(cluster, 5);

        Assert.All(cluster.Running, one =>
        {
            var listed = Assert.Single(one.Member.Members, member => member.Id == learner);
            Assert.Equal((Url, isListedAgain), (Assert.Single(listed.PeerUrls), listed.IsLearner));
        });
    }

    [Theory]
    [InlineData("3.5.0", 2, 1)]
    [InlineData("3.6.0", 1, 1)]
    [InlineData("3.6.0", 2, 2)]
    public void Learners_added_through_etcd_are_limited_as_at_etcd_members(string version, int flag, int accepted)
    {
        using var cluster = Start(version, _ => flag);
        for (var id = 1UL; id <= 3; id++)
        {
            var learner = new ClusterMember(new MemberId(id), "", [$"http://127.0.0.1:{id}"], [], IsLearner: true);
            cluster.ForwardChange(ConfChangeType.AddLearnerNode, learner.Id, MemberJson.Write(learner));
            cluster.UntilEqual();
        }

        cluster.Restart(0, cluster.DiskOf(0));
        cluster.UntilEqual();
        Assert.All(cluster.Running, one => Assert.Equal(2 + accepted, one.Member.Members.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removed_learner_is_added_again_through_a_follower_that_is_behind(bool knowsLearner)
    {
        using var cluster = TestCluster.Found(3, Lenient);
        var (leader, follower) = (cluster[cluster.Leader].Member, cluster[cluster.Follower].Member);
        cluster.Network.Filter = message => knowsLearner || message.To != follower.Id;
        var removed = cluster.Wait(leader.Changes.AddAsync([Url], isLearner: true, default)).Member!.Id;
        cluster.Settle();
        cluster.Network.Filter = message => message.To != follower.Id;
        Assert.Equal(Refusal.None, cluster.Wait(leader.Changes.RemoveAsync(removed, default)).Refusal);
        Assert.Equal(knowsLearner, follower.Members.Any(member => member.Id == removed));

        var add = follower.Changes.AddAsync([Url], isLearner: true, default);
        cluster.Network.Filter = null;
        cluster.Until(() => add.IsCompleted);

        Assert.Equal(Refusal.None, cluster.Wait(add).Refusal);
        Assert.NotEqual(removed, cluster.Wait(add).Member!.Id);
    }

    [Fact]
    public void An_updated_learner_stays_a_learner()
    {
        using var cluster = TestCluster.Found(3, Lenient);
        var learner = Add(cluster, cluster.Leader, Url).Member!.Id;
        var update = cluster[cluster.Follower].Member.Changes.UpdateAsync(learner, ["http://127.0.0.1:10"], default);
        cluster.Until(() => update.IsCompleted);
        cluster.UntilEqual();
        Assert.All(
            cluster.Running,
            member => Assert.True(Assert.Single(member.Member.Members, one => one.Id == learner).IsLearner));
    }

    // An update through etcd has this effect.
    [Fact]
    public void Leadership_is_not_transferred_to_a_learner_that_is_no_longer_listed_as_one()
    {
        using var cluster = TestCluster.Found(2, Lenient);
        var leader = cluster[cluster.Leader].Member;
        var learner = UpdateBeside(cluster, "3.5.30", isListedThere: false);
        cluster.Until(() => leader.Members.All(member => !member.IsLearner));
        Assert.Equal(Refusal.BadLeaderTransferee, cluster.Wait(leader.MoveLeaderAsync(learner, default)));
    }

    // No member has been healthy for long enough yet to pass the strict check.
    private static MemberOptions Lenient(MemberOptions options) => options with { StrictReconfigCheck = false };

    private static TestCluster Start(string version, Func<string, int> learnersMax)
    {
        var cluster = TestCluster.Found(
            2,
            options => Lenient(options) with { MaxClusterVersion = version, LearnersMax = learnersMax(options.Name) });
        cluster.Until(() => cluster.Running.All(member => member.Member.ClusterVersion == version));
        return cluster;
    }

    // Adds and updates a learner as etcd does, while the other members claim to run a release of it.
    private static MemberId UpdateBeside(TestCluster cluster, string program, bool isListedThere)
    {
        var learner = new ClusterMember(new MemberId(2), "", ["http://127.0.0.1:91"], [], IsLearner: true);
        (cluster.ProgramVersion, cluster.LearnerAtPeers) = (program, learner.Id);
        Forward(cluster, ConfChangeType.AddLearnerNode, learner);
        Pass(cluster, 5);
        cluster.LearnerAtPeers = isListedThere ? learner.Id : MemberId.None;
        Forward(cluster, ConfChangeType.UpdateNode, learner with { PeerUrls = [Url], IsLearner = false });
        return learner.Id;
    }

    private static void Forward(TestCluster cluster, ConfChangeType type, ClusterMember member)
    {
        cluster.ForwardChange(type, member.Id, MemberJson.Write(member));
        cluster.UntilEqual();
    }

    private static void AssertPromotion(TestCluster cluster, MemberId id, bool succeeds)
    {
        cluster.ForwardChange(ConfChangeType.AddNode, id, MemberJson.WritePromotion(id));
        cluster.UntilEqual();
        cluster.Restart(0, cluster.DiskOf(0));
        cluster.UntilEqual();
        Assert.All(
            cluster.Running, one => Assert.Equal(succeeds, one.Member.Core.Cluster.Configuration.Voters.Contains(id)));
    }

    private static SortedDictionary<ulong, MembershipChange> RecordChanges(TestCluster cluster)
    {
        var changes = new SortedDictionary<ulong, MembershipChange>();
        cluster.Network.Filter = message =>
        {
            foreach (var entry in message.Entries.Span)
            {
                if (entry.Type == EntryType.ConfChange && entry.Index > LogIndex.Zero)
                {
                    changes[entry.Index.Value] = MembershipChange.Read(entry);
                }
            }

            return true;
        };
        return changes;
    }

    private static void Pass(TestCluster cluster, int seconds)
    {
        var end = cluster.Time.GetTimestamp() + (seconds * cluster.Time.TimestampFrequency);
        cluster.Until(() => cluster.Time.GetTimestamp() >= end);
    }

    private static MemberChange Add(TestCluster cluster, int through, string url)
    {
        // The id of a new member depends on the second in which it is added.
        cluster.Pass(TimeSpan.FromSeconds(1));
        var add = cluster[through].Member.Changes.AddAsync([url], isLearner: true, default);
        cluster.Until(() => add.IsCompleted);
        return cluster.Wait(add);
    }
}
