using System.Text.Json;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Membership;

namespace Netcd.Server.Tests.Cluster;

/// <summary>How many learners a cluster may have, and what must not turn them into voters.</summary>
public sealed class LearnerTests
{
    private const string Url = "http://127.0.0.1:9";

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

    // Older builds of netcd refuse an addition that lists a second learner. etcd 3.6 ignores what an update says about
    // learners, and the case of names in JSON.
    [Theory]
    [InlineData("3.5.0", false)]
    [InlineData("3.6.0", true)]
    public void A_second_learner_is_added_by_entries_that_all_programs_accept(string version, bool isListedByGo)
    {
        using var cluster = Start(version, _ => 2);
        Add(cluster, 0, "http://127.0.0.1:91");
        cluster.UntilEqual();
        var changes = RecordChanges(cluster);

        var added = Add(cluster, 0, "http://127.0.0.1:92");

        Assert.Equal(2, added.Members.Count(member => member.IsLearner));
        Assert.Equal(
            [(ConfChangeType.AddLearnerNode, false), (ConfChangeType.UpdateNode, true)],
            changes.Values.Select(change => (change.Type, change.Member.IsLearner)));
        using var addition = JsonDocument.Parse(changes.Values.First().Change.Context);
        Assert.Equal(
            isListedByGo,
            addition.RootElement.EnumerateObject().Any(
                field => field.Name.Equals("isLearner", StringComparison.OrdinalIgnoreCase)
                    && field.Value.GetBoolean()));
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
        Add(cluster, 0, "http://127.0.0.1:91");
        Pass(cluster, 5);
        var changes = RecordChanges(cluster);

        var learner = new ClusterMember(new MemberId(2), "", [Url], [], IsLearner: true);
        cluster.ForwardChange(ConfChangeType.AddLearnerNode, learner.Id, MemberJson.Write(learner));
        cluster.UntilEqual();

        Assert.Equal(isAppended ? learner.Id : MemberId.None, Assert.Single(changes.Values).Id);
    }

    // Members that ran etcd 3.5 at the time of the update do not list the learner after their upgrade either.
    [Theory]
    [InlineData("3.6.14", true,  true)]
    [InlineData("3.6.14", false, false)]
    [InlineData("3.5.30", true,  false)]
    [InlineData(null,     true,  false)]
    public void A_learner_updated_through_etcd_is_listed_again_if_etcd_3_6_lists_it(
        string? program, bool isListedThere, bool isListedAgain)
    {
        using var cluster = Start("3.5.0", _ => 1);
        var learner = Add(cluster, 0, "http://127.0.0.1:91").Member! with { PeerUrls = [Url] };
        (cluster.ProgramVersion, cluster.LearnerAtPeers) = (program, isListedThere ? learner.Id : MemberId.None);

        cluster.ForwardChange(
            ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner with { IsLearner = false }));
        Pass(cluster, 5);

        Assert.All(cluster.Running, one =>
        {
            var listed = Assert.Single(one.Member.Members, member => member.Id == learner.Id);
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
        var learner = Add(cluster, cluster.Leader, Url).Member!;
        var update = MemberJson.Write(learner with { IsLearner = false });
        cluster.ForwardChange(ConfChangeType.UpdateNode, learner.Id, update);
        cluster.Until(() => leader.Members.All(member => !member.IsLearner));
        Assert.Equal(Refusal.BadLeaderTransferee, cluster.Wait(leader.MoveLeaderAsync(learner.Id, default)));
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
