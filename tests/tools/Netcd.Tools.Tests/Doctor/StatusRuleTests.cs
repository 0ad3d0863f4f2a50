using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

public sealed class StatusRuleTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_healthy_cluster_has_no_finding(int members) => new ObservedCluster(members).ExpectHealthy();

    [Fact]
    public void One_silent_member_is_a_warning_and_is_listed_as_not_checked()
    {
        var cluster = new ObservedCluster();
        cluster.Fail(3);

        var finding = cluster.Expect(Severity.Warning, "unreachable");

        Assert.Equal(("m3 does not answer.", "One more failure stops the cluster."), (finding.Summary, finding.Consequence));
        Assert.Contains(cluster.Judge().Skipped, one => one.Subject == "the state of m3");
    }

    [Fact]
    public void A_lost_quorum_is_recovered_only_if_too_few_members_can_be_started()
    {
        var cluster = new ObservedCluster(5);
        cluster.LoseLeader(1);
        cluster.LoseLeader(2);
        Array.ForEach([3, 4, 5], member => cluster.Fail(member));

        var finding = cluster.Expect(Severity.Critical, "no-quorum");

        Assert.StartsWith("Start at least 1 of m3, m4 and m5.", finding.Next[0].Text, StringComparison.Ordinal);
        Assert.Equal("etcdctl recover --expect-cluster=c1", finding.Next[^1].Command);
    }

    [Fact]
    public void Members_that_only_the_observer_cannot_reach_are_no_lost_quorum()
    {
        var cluster = new ObservedCluster();
        cluster.Fail(2);
        cluster.Fail(3);

        Assert.Equal("m2 and m3 do not answer.", cluster.Expect(Severity.Warning, "unreachable").Summary);
    }

    [Fact]
    public void Voters_that_run_but_elect_nobody_are_not_told_to_force_a_new_cluster()
    {
        var cluster = new ObservedCluster();
        Array.ForEach([1, 2, 3], cluster.LoseLeader);

        var finding = cluster.Expect(Severity.Critical, "no-leader");

        Assert.DoesNotContain(finding.Next, step => step.Text.Contains("force", StringComparison.Ordinal));
    }

    [Fact]
    public void A_member_without_a_leader_is_cut_off()
    {
        var cluster = new ObservedCluster();
        cluster.LoseLeader(3);

        cluster.Expect(Severity.Warning, "cut-off");
    }

    [Theory]
    [InlineData("NOSPACE", "no-space")]
    [InlineData("CORRUPT", "corrupt")]
    public void An_alarm_is_critical(string kind, string rule)
    {
        var cluster = new ObservedCluster();
        cluster.ChangeAll(status => status with { Alarms = [new RaisedAlarm(kind, "a2")] });

        cluster.Expect(Severity.Critical, rule);
    }

    [Fact]
    public void An_endpoint_of_another_cluster_is_named_first()
    {
        var cluster = new ObservedCluster();
        cluster.Change(3, status => status with { ClusterId = "c2", MemberId = "b1" });

        cluster.Expect(Severity.Critical, "different-clusters", "unreachable");
    }

    [Fact]
    public void A_member_that_was_forced_out_lists_other_voters()
    {
        var cluster = new ObservedCluster();
        cluster[3].MemberLists = [[ObservedCluster.Listed(3)], [ObservedCluster.Listed(3)]];

        cluster.Expect(Severity.Critical, "different-voters");
    }

    [Fact]
    public void A_list_that_changes_during_the_sample_is_no_disagreement()
    {
        var cluster = new ObservedCluster();
        cluster[3].MemberLists = [cluster[1].MemberLists[0], [ObservedCluster.Listed(3)]];

        cluster.ExpectHealthy();
    }

    [Theory]
    [InlineData(999, true)]
    [InlineData(1000, false)]
    public void A_member_is_behind_if_it_lacks_what_was_committed_at_the_start(long applied, bool isBehind)
    {
        var cluster = new ObservedCluster();
        cluster[1].Statuses[1].CommittedIndex = 90_000;
        cluster.Change(3, status => status with { AppliedIndex = applied });

        Assert.Equal(isBehind ? ["behind"] : [], cluster.Judge().Findings.Select(finding => finding.Rule));
    }

    [Theory]
    [InlineData("0.2.1-dev.5+g0a", "dotnet10.0.1", ", runs netcd 0.2.1-dev.5+g0a")]
    [InlineData(null,              "dotnet10.0.1", ", runs netcd before 0.2.0")]
    [InlineData(null,              "go1.25.1",     ", runs Go etcd 3.5.30")]
    [InlineData(null,              null,           "")]
    public void A_member_is_shown_with_the_program_that_its_metrics_name(string? build, string? runtime, string end)
    {
        var cluster = ObservedCluster.Saved();
        cluster.SetMetric(2, $"netcd_build_info{{version=\"{build}\"}}", build is null ? 0 : 1);
        cluster.SetMetric(2, $"etcd_server_go_version{{server_go_version=\"{runtime}\"}}", runtime is null ? 0 : 1);

        Assert.Equal(["", end, ""], cluster.Judge().Facts.Take(3).Select(fact => fact.Split("entry 19")[1]));
    }

    [Fact]
    public void Versions_and_an_even_number_of_voters_are_warnings()
    {
        var cluster = new ObservedCluster(4);
        cluster.Change(2, status => status with { Version = "3.4.23" });

        cluster.Expect(Severity.Warning, "even-voters", "version-skew");
    }

    [Fact]
    public void A_learner_that_has_caught_up_gets_the_command_that_promotes_it()
    {
        var cluster = new ObservedCluster(4);
        cluster.List([.. Enumerable.Range(1, 4).Select(n => ObservedCluster.Listed(n) with { IsLearner = n == 4 })]);
        cluster.Change(4, status => status with { IsLearner = true });
        cluster[4].QuorumReads = null;

        Assert.Equal("etcdctl member promote a4 --expect-cluster=c1", cluster.Expect(Severity.Warning, "forgotten-learner").Next[0].Command);
    }

    [Theory]
    [InlineData(200_000_000, 90_000_000, true)]
    [InlineData(200_000_000, 110_000_000, false)]
    [InlineData(2_000_000, 20_000, false)]
    public void Free_pages_matter_if_they_are_many_and_most_of_the_file(long size, long inUse, bool isFinding)
    {
        var cluster = new ObservedCluster();
        cluster.ChangeAll(status => status with { SizeBytes = size, InUseBytes = inUse });

        Assert.Equal(isFinding ? ["fragmentation"] : [], cluster.Judge().Findings.Select(finding => finding.Rule));
    }

    [Fact]
    public void Names_in_commands_are_quoted()
    {
        var cluster = new ObservedCluster(5);
        cluster.List([.. Enumerable.Range(1, 4).Select(n => ObservedCluster.Listed(n)), ObservedCluster.Listed(5) with { Name = "z'; rm $x" }]);
        cluster.Fail(4);
        cluster.Fail(5);

        Assert.Contains(@" member add 'z'\''; rm $x' --", cluster.Judge().Findings[0].Next[^1].Command, StringComparison.Ordinal);
    }
}
