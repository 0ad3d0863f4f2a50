using Netcd.Commands.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Tests;

/// <summary>What follows from the process, the files and the log of the member on the observer's machine.</summary>
public sealed class NodeRuleTests
{
    private static readonly DirectoryObservations Sound = new("/data", null)
    {
        Log = new ObservedLog("a3", "c1", new LogPosition(12, 3), new LogPosition(12, 3)),
        Database = new ObservedDatabase(new LogPosition(12, 3), null),
        Started = new StartedState { Revision = 7, SizeBytes = 1, InUseBytes = 1 },
        Members = [.. Enumerable.Range(1, 3).Select(ObservedCluster.Listed)],
        ClusterVersion = "3.5.0",
        DatabaseProblems = [],
    };

    private readonly ObservedCluster _cluster = new();
    private readonly NodeObservation _node = new("m3", "https://127.0.0.1:2379") { MemberId = "a3" };

    public NodeRuleTests() => _cluster.Observations.Node = _node;

    [Fact]
    public void A_member_that_was_only_stopped_gets_no_other_finding_and_is_not_sent_to_its_machine()
    {
        Stop(Sound);

        Assert.DoesNotContain(_cluster.Expect(Severity.Warning, "unreachable").Next, step => step.Command == "etcdctl doctor --node");
    }

    [Fact]
    public void An_error_that_no_rule_knows_is_the_verdict()
    {
        Stop(Sound);
        _node.Ending = new("the moon is in the wrong phase");

        Assert.Equal(
            "m3 does not run. It ended with: the moon is in the wrong phase", _cluster.Expect(Severity.Warning, "not-running").Summary);
    }

    [Theory]
    [InlineData(ObstacleKind.DamagedLog, "damaged-log")]
    [InlineData(ObstacleKind.Other, "not-running refused")]
    [InlineData(ObstacleKind.V2Keys, "not-running")] // Go's etcd starts on those.
    public void Files_come_before_the_log_if_they_certainly_stop_any_program(ObstacleKind kind, string rules)
    {
        Stop(Sound with { Started = null, Obstacles = [new(kind, "words")] });
        _node.Ending = new("other words");

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(true, "unknown flag", "emptied")]
    [InlineData(false, "unknown flag", "not-running never-started")]
    [InlineData(false, "member a3 has already been bootstrapped", "emptied never-started")]
    public void Missing_data_is_a_fault_only_if_the_member_has_served(bool hasServed, string ending, string rules)
    {
        Stop(new DirectoryObservations("/data") { Obstacles = [new(ObstacleKind.NoData, "it does not exist")] });
        _node.Ending = new(ending);
        _cluster.List([.. Sound.Members.Select(one => one.Id != "a3" || hasServed ? one : one with { Name = "", ClientUrls = [] })]);

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData("server error: the member has been permanently removed from the cluster", "removed")]
    [InlineData("tocommit(15) is out of range [lastIndex(12)]. Was the raft log corrupted, truncated, or lost?", "lost-entries")]
    [InlineData("tocommit(15) is out of range [lastIndex(0)]", "not-running")] // The right disk has been mounted since.
    public void The_log_tells_what_sound_files_do_not(string ending, string rule)
    {
        Stop(Sound);
        _node.Ending = new(ending);

        _cluster.Expect(Severity.Warning, rule);
    }

    [Fact]
    public void The_advice_about_files_goes_to_the_members_that_work()
    {
        Stop(Sound with { Started = null, Obstacles = [new(ObstacleKind.DamagedLog, "words")] });

        Assert.Equal(
            "etcdctl --endpoints=https://10.0.0.1:2379,https://10.0.0.2:2379 member replace a3 --expect-cluster=c1",
            _cluster.Expect(Severity.Warning, "damaged-log").Next[0].Command);
    }

    [Theory]
    [InlineData(5, "peer-url unreachable (log-errors)")]
    [InlineData(60, "unreachable (log-errors)")]
    [InlineData(6000, "unreachable")]
    public void An_error_about_a_peer_is_a_cause_only_while_it_is_repeated(int age, string rules)
    {
        _cluster.Fail(3);
        Log(new("prober: dial tcp: lookup m1.test: no such host", "a1", ObservedCluster.Now.AddSeconds(-age)));

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(2, "")]
    [InlineData(50, "(log-errors)")]
    public void Rejected_connections_say_nothing_about_peers_because_they_may_be_those_of_earlier_checks(int count, string rules)
    {
        Log(new("rejected connection on peer endpoint: x509: unknown authority", "", ObservedCluster.Now, count));

        Assert.Equal(rules, _cluster.Broken());
    }

    [Fact]
    public void The_disk_of_a_Go_member_is_measured_on_its_machine()
    {
        _node.Report = new("serving", "") { MemberId = "a3", FreeBytes = 0 };

        Assert.Equal("The disk of m3 is full.", _cluster.Expect(Severity.Warning, "disk-full").Summary);
    }

    [Fact]
    public void A_local_client_URL_is_wrong_although_it_works_on_this_machine()
    {
        _cluster[3].Endpoint = _node.Endpoint;
        _cluster.List([.. Sound.Members.Select(one => one.Id == "a3" ? one with { ClientUrls = [_node.Endpoint] } : one)]);

        _cluster.Expect(Severity.Warning, "client-url");
    }

    [Fact]
    public void A_member_that_answers_is_not_called_stopped()
    {
        (_node.IsStopped, _node.Ending) = (true, new("of the run before"));

        _cluster.ExpectHealthy();
    }

    private void Log(MemberError error) =>
        (_node.Errors, _node.Report) = ([error], new LogErrors(null, [error], null).Report(ObservedCluster.Now) with { MemberId = "a3" });

    private void Stop(DirectoryObservations files)
    {
        _cluster.Fail(3, new(FailureKind.Refused, "connection refused"));
        (_node.IsStopped, _node.Files) = (true, files);
    }
}
