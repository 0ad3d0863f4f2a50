using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Observing;

namespace Netcd.Doctor.Tests;

/// <summary>What follows from the members' reports on themselves.</summary>
public sealed class WitnessRuleTests
{
    private const string Waits = "it has not caught up with a leader since its start";
    private const string NoName = "dial tcp: lookup m3.test: no such host";

    private readonly ObservedCluster _cluster = new();

    [Theory]
    [InlineData(NoName, "peer-url", "a host name does not resolve")]
    [InlineData("remote error: tls: bad certificate", "peer-certificate", "a peer certificate is refused")]
    [InlineData("tls: failed to verify: x509: unknown authority", "peer-certificate", "a peer certificate is refused")]
    [InlineData("status 412: cluster ID mismatch", "foreign-member", "they have different cluster IDs")]
    [InlineData("status 412: to field mismatch", "peer-url", "a peer URL leads to another member")]
    public void An_error_with_a_certain_cause_comes_first_and_is_quoted(string error, string rule, string cause)
    {
        _cluster.Fail(3);
        _cluster.Report(3, "joining", Waits, (1, error));

        var finding = _cluster.Expect(Severity.Warning, rule, "cut-off");

        Assert.Equal($"m3 and the others cannot connect, because {cause}.", finding.Summary);
        Assert.Equal($"m3 says of m1: \"{error}\".", Assert.Single(finding.Evidence));
    }

    [Fact]
    public void Members_that_wait_for_a_quorum_differ_from_stopped_ones_although_nobody_lists_them()
    {
        Array.ForEach([1, 2, 3], member => _cluster.Fail(member));
        Array.ForEach([1, 2], member => _cluster[member].IsGiven = true);
        Array.ForEach([1, 2], member => _cluster.Report(member, "joining", Waits, (3 - member, "i/o timeout")));

        var finding = _cluster.Expect(Severity.Critical, "no-quorum");

        Assert.Equal("https://10.0.0.1:2379 and https://10.0.0.2:2379 run, but wait for a quorum.", finding.Summary);
        Assert.Contains("https://10.0.0.1:2379 says of https://10.0.0.2:2379: \"i/o timeout\", as with a firewall or a machine that is off.", finding.Evidence);
    }

    [Fact]
    public void The_missing_name_of_a_pod_that_does_not_run_is_only_evidence()
    {
        _cluster.Fail(3, new(FailureKind.NoRoute, "no such host"));
        _cluster.Report(1, "serving", "", (3, NoName));

        Assert.Contains($"m1 says of m3: \"{NoName}\".", _cluster.Expect(Severity.Warning, "unreachable").Evidence);
    }

    [Theory]
    [InlineData(1, Severity.Warning)]
    [InlineData(2, Severity.Critical)]
    public void Full_disks_are_critical_if_the_quorum_needs_them(int count, Severity severity)
    {
        for (var member = 1; member <= 3; member++)
        {
            _cluster.Report(member, "serving").FreeBytes = member <= count ? 63_999_999 : 64_000_000;
        }

        Assert.Equal("The disk of m1 is full.", _cluster.Expect(severity, [.. Enumerable.Repeat("disk-full", count)]).Summary);
    }

    [Fact]
    public void The_report_of_another_cluster_on_the_same_host_does_not_count()
    {
        var report = _cluster.Report(3, "joining", Waits, (1, NoName));
        (report.ClusterId, report.FreeBytes) = ("other", 0);

        _cluster.ExpectHealthy();
    }

    [Fact]
    public void A_report_keeps_the_fuller_disk_and_only_the_errors_that_still_happen()
    {
        var report = ReportProbe.Read(
            """
            {"version":1,"state":"serving","reason":"","member":"a1","cluster":"c1","leader":"a1","freeBytes":{"database":9,"log":null},"peers":[
              {"member":"a2","active":true,"lastError":"old","lastErrorAt":"2030-05-06T07:08:00Z"},
              {"member":"a3","active":true,"lastError":"one way","lastErrorAt":"2030-05-06T07:08:08Z"},
              {"member":"a4","active":false,"lastError":"down","lastErrorAt":"2030-05-06T07:08:00Z"},
              {"member":"a5","active":false,"lastError":null,"lastErrorAt":null}]}
            """,
            ObservedCluster.Now)!;

        Assert.Equal((9, true), (report.FreeBytes, report.HasLeader));
        Assert.Equal([new("one way", "a3"), new MemberError("down", "a4")], report.PeerErrors);
    }

    [Theory]
    [InlineData("")]
    [InlineData("<html>")]
    [InlineData("[]")]
    [InlineData("""{"state":"up"}""")]
    [InlineData("""{"version":2,"state":"serving"}""")]
    [InlineData("""{"version":1,"state":7}""")]
    [InlineData("""{"version":1,"state":"serving","peers":[{"lastError":"x"}]}""")]
    public void The_page_of_another_program_is_no_report(string body) => Assert.Null(ReportProbe.Read(body, ObservedCluster.Now));
}
