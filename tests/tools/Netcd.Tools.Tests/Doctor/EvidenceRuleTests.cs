using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

/// <summary>What is concluded from failed checks, from several addresses of a member, and from silence.</summary>
public sealed class EvidenceRuleTests
{
    private static readonly ProbeFailure Refused = new(FailureKind.Refused, "connection refused");

    private readonly ObservedCluster _cluster = ObservedCluster.Saved();

    [Fact]
    public void A_member_with_another_hash_at_the_same_revision_is_saved_and_replaced_whatever_its_number_of_keys()
    {
        _cluster[3].Hash = _cluster[1].Hash! with { Hash = 7 };
        Array.ForEach([1, 2, 3], member => _cluster.SetMetric(member, MetricNames.Keys, member == 3 ? 30 : 0));

        Assert.Collection(
            _cluster.Expect(Severity.Critical, "unequal-data").Next,
            step => Assert.Contains($"{_cluster[3].Endpoint} snapshot save", step.Command, StringComparison.Ordinal),
            step => Assert.Contains("member replace", step.Command, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(10, 40, true, "m3 lacks the writes after revision 10", "m1 and m2, you lose no key that m3 has", "m3, you lose all writes after revision 10")]
    [InlineData(40, 10, true, "m1 and m2 lack the writes after revision 10", "m3, you lose no key that m1 and m2 have", "m1 and m2, you lose all writes after revision 10")]
    [InlineData(10, 40, false, "data of m3 differs", "m1 and m2, you lose the writes that only m3 has", "m3, you lose the writes that only m1 and m2 have")]
    [InlineData(40, 10, false, "data of m3 differs", "m1 and m2, you lose the writes that only m3 has", "m3, you lose the writes that only m1 and m2 have")]
    public void Members_at_different_revisions_get_both_ways_with_what_each_loses(
        long ofThird, long ofOthers, bool isSameHistory, string summary, string first, string second)
    {
        _cluster.ChangeAll(status => status with { Revision = ofOthers });
        _cluster.Change(3, status => status with { Revision = ofThird });
        Array.ForEach([1, 2, 3], member => _cluster[member].Hash = new(10, 0, member == 3 && !isSameHistory ? 7u : 8));
        Array.ForEach([1, 2, 3], member => _cluster.SetMetric(member, MetricNames.Keys, member == 3 ? 30 : 0));

        var finding = _cluster.Expect(Severity.Critical, "unequal-data");

        Assert.Contains(summary, finding.Summary, StringComparison.Ordinal);
        Assert.Equal(
            [$"If you keep the data of {first}", $"If you keep the data of {second}"],
            finding.Next.Select(step => step.Text.Split(". ")[0]).Where(text => text.StartsWith("If ", StringComparison.Ordinal)));
        Assert.Matches(
            "^(.* snapshot save .*\n){2}etcdutl diff (?=[^$]* member replace 61f97220ab052a12)(?=([^$]*etcdutl restore .* --from=61f97220ab052a12){3})",
            string.Join('\n', finding.Next.Select(step => step.Command)));
    }

    [Fact]
    public void No_way_is_called_safe_while_a_member_with_more_may_be_down()
    {
        _cluster.Change(1, status => status with { Revision = 10 });
        _cluster.Change(2, status => status with { Revision = 40 });
        _cluster.Fail(3, Refused);

        Assert.Equal(
            2, _cluster.Judge().Findings[0].Next.Count(step => step.Text.Contains("m3 could not be asked, and may have more", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("no such host", "(peer-url)")] // Docker Compose, seen from its host.
    [InlineData("no route to host", "peer-url")]
    public void The_only_member_has_a_wrong_peer_URL_if_it_answers_at_another(string error, string rules)
    {
        var cluster = new ObservedCluster(1);
        var listed = ObservedCluster.Listed(1) with { PeerUrls = ["https://old:2380"] };
        cluster.List(listed);
        cluster.Observations.PeerPorts =
        [
            new() { Url = "https://old:2380", Failure = new(FailureKind.NoRoute, error) },
            new() { Url = "https://10.0.0.1:2380", ClusterId = "c1", Members = [listed] },
        ];

        Assert.Equal(rules, cluster.Broken());
    }

    [Theory]
    [InlineData(0, "cut-off even-voters")]
    [InlineData(8, "forgotten-learner even-voters")]
    public void A_learner_is_not_to_be_promoted_unless_it_gets_the_requests_of_the_check(int entries, string rules)
    {
        var cluster = new ObservedCluster();
        cluster.List([.. Enumerable.Range(1, 3).Select(n => ObservedCluster.Listed(n) with { IsLearner = n == 3 })]);
        cluster.Change(3, status => status with { IsLearner = true });
        (cluster[1].Proposals, cluster[3].QuorumReads) = (new TimedCalls([0.001, 0.001]), null);
        cluster[1].Statuses[^1].CommittedIndex += 8;
        cluster[3].Statuses[^1].CommittedIndex += entries;

        Assert.Equal(rules, cluster.Broken());
    }

    [Fact]
    public void A_hash_counts_at_whichever_address_of_a_member_it_was_asked()
    {
        var local = _cluster[3] with { Endpoint = "127.0.0.9:2379", Metrics = [], Hash = _cluster[1].Hash! with { Hash = 7 } };
        _cluster[3].Hash = null;
        _cluster.Observations.Endpoints = [.. _cluster.Observations.Endpoints, local];

        _cluster.Expect(Severity.Critical, "unequal-data");
    }

    [Theory]
    [InlineData(FailureKind.Damaged, "page 7", "damaged-member")]
    [InlineData(FailureKind.Other, "internal error", "incomplete")]
    [InlineData(FailureKind.Other, "required revision has been compacted", "")]
    [InlineData(FailureKind.Silent, "no answer in time", "")]
    [InlineData(FailureKind.TooCostly, "the store has 2 GB", "")]
    public void A_missing_hash_is_a_finding_or_stands_in_the_first_line(FailureKind kind, string text, string rules)
    {
        (_cluster[3].Hash, _cluster[3].HashFailure) = (null, new ProbeFailure(kind, text));

        Assert.Equal(rules, _cluster.Broken());
        Assert.Contains("m3", _cluster.Judge().Verdict, StringComparison.Ordinal);
    }

    [Fact]
    public void Damaged_members_are_not_replaced_without_a_sound_quorum()
    {
        Array.ForEach([2, 3], member => (_cluster[member].Hash, _cluster[member].HashFailure) = (null, new(FailureKind.Damaged, "page 7")));

        Assert.DoesNotContain(
            _cluster.Expect(Severity.Critical, "damaged-member").Next, step => step.Command?.Contains("member", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_damaged_member_that_has_more_than_the_others_is_not_replaced()
    {
        (_cluster[3].Hash, _cluster[3].HashFailure) = (null, new(FailureKind.Damaged, "page 7"));
        _cluster.Change(3, status => status with { Revision = status.Revision + 30 });

        Assert.DoesNotContain(
            _cluster.Judge().Findings.SelectMany(one => one.Next), step => step.Command?.Contains("member re", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void The_slow_disk_of_another_follower_does_not_hide_a_slow_link()
    {
        _cluster.SetSyncs(2, (100, 0.002), (2, 0.3));
        (_cluster[3].LocalReads, _cluster[3].QuorumReads) = (new TimedCalls([0]), new TimedCalls([0.3, 0.32]));

        Assert.Equal("slow-network", _cluster.Broken());
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void A_slow_link_is_in_doubt_if_the_reads_also_wait_for_a_disk_that_was_not_measured(int unmeasured, bool isInDoubt)
    {
        _cluster[unmeasured].Metrics = [];
        (_cluster[3].LocalReads, _cluster[3].QuorumReads) = (new TimedCalls([0]), new TimedCalls([0.3, 0.32]));

        var finding = _cluster.Expect(Severity.Warning, "slow-network");

        Assert.Equal(isInDoubt, finding.Evidence.Contains($"The disk of m{unmeasured} could not be measured. A slow disk delays reads too."));
        Assert.Equal(isInDoubt, finding.Next.Any(step => step.Command?.Contains("slow fdatasync", StringComparison.Ordinal) == true));
    }

    [Theory]
    [InlineData(true, "client-url")]
    [InlineData(false, "")] // Docker maps a port of this machine to each member.
    public void A_local_client_URL_is_wrong_unless_it_leads_to_its_member(bool isShared, string rules)
    {
        var cluster = new ObservedCluster();
        Array.ForEach([1, 2, 3], n => cluster[n].Endpoint = $"http://127.0.0.1:{n}2379");
        cluster.List([.. Enumerable.Range(1, 3).Select(n => ObservedCluster.Listed(n) with { ClientUrls = [cluster[isShared ? 1 : n].Endpoint] })]);

        Assert.Equal(rules, cluster.Broken());
    }

    [Theory]
    [InlineData("https://10.0.0.1:2379", "incomplete")]
    [InlineData("unix:///run/etcd.sock", "")]
    public void An_unknown_quota_stands_in_the_first_line(string endpoint, string rules)
    {
        var cluster = new ObservedCluster(1);
        (cluster[1].Endpoint, cluster[1].MetricsFailure) = (endpoint, ObservedCluster.Silence);

        Assert.Equal(rules, cluster.Broken());
        Assert.Contains("the quota", cluster.Judge().Verdict, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "peer-url")]
    [InlineData(3, "")] // A port map or a tunnel leads only to the client ports.
    public void A_peer_URL_is_stale_if_it_fails_where_others_work(int refusing, string rules)
    {
        foreach (var port in _cluster.Observations.PeerPorts.Take(refusing))
        {
            (port.Failure, port.Members, port.Clock) = (Refused, [], null);
        }

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(2.0, "behind")]
    [InlineData(0.2, "")] // The answer was long on its way.
    public void A_status_counts_from_when_it_was_asked_for(double sent, string rules)
    {
        var cluster = new ObservedCluster();
        cluster.Change(3, status => status with { AppliedIndex = 999, SentAt = Math.Min(sent, status.At) });

        Assert.Equal(rules, cluster.Broken());
    }

    [Fact]
    public void A_member_that_was_asked_too_late_is_not_called_silent()
    {
        var cluster = new ObservedCluster();
        cluster.Fail(3, new ProbeFailure(FailureKind.AskedLate, "it had only 80 ms to answer"));

        Assert.Contains("m3 was asked too late", cluster.Expect(Severity.Warning, "incomplete").Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_behind_a_load_balancer_that_nobody_hears_is_down()
    {
        var cluster = new ObservedCluster();
        cluster.List([.. Enumerable.Range(1, 3).Select(n => ObservedCluster.Listed(n) with { ClientUrls = [cluster[1].Endpoint] })]);
        cluster.Observations.Endpoints = [cluster[1], cluster[2]];

        Assert.Equal("m3 does not answer.", cluster.Expect(Severity.Warning, "unreachable").Summary);
    }

    [Theory]
    [InlineData(85, Severity.Note)]
    [InlineData(97, Severity.Critical)]
    public void Only_a_warning_can_be_accepted(int percent, Severity severity)
    {
        var cluster = new ObservedCluster();
        cluster.ChangeAll(status => status with { QuotaBytes = 100, SizeBytes = percent, InUseBytes = percent });

        var diagnosis = ClusterDoctor.Judge(cluster.Observations, CommandText.Plain, ["quota"]);

        Assert.Equal(severity, diagnosis.Severity);
        Assert.Equal(severity == Severity.Note, diagnosis.Verdict.Contains("Accepted: quota.", StringComparison.Ordinal));
    }

    [Fact]
    public void A_slow_disk_is_no_slow_network()
    {
        _cluster.SetSyncs(1, (100, 0.002), (2, 0.3));
        (_cluster[3].LocalReads, _cluster[3].QuorumReads) = (new TimedCalls([0]), new TimedCalls([0.3, 0.32]));

        Assert.Equal("", _cluster.Broken());
        Assert.Contains(_cluster.Judge().Skipped, one => one.Reason.Contains("a disk is so slow", StringComparison.Ordinal));
    }
}
