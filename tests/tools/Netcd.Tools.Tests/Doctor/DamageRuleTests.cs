using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

public sealed class DamageRuleTests
{
    private readonly ObservedCluster _cluster = ObservedCluster.Saved();

    [Theory]
    [InlineData("", "is being repaired.")]
    [InlineData("off", "--auto-repair is off.")]
    [InlineData("disk", "its disk cannot take another database.")]
    public void A_member_in_quarantine_needs_help_only_if_its_repair_is_delayed(string reason, string evidence)
    {
        _cluster.SetMetric(3, $"{MetricNames.Damaged}{{file=\"database\"}}", 1);
        _cluster.SetMetric(3, MetricNames.Quarantined, 1);
        _cluster.SetMetric(3, $"{MetricNames.RepairDelayed}{{reason=\"{reason}\"}}", reason == "" ? 0 : 1);
        _cluster.Report(3, "quarantined", $"the database is damaged, and it {evidence[..^1]}");

        var finding = _cluster.Expect(Severity.Critical, "damaged-member");

        Assert.EndsWith(evidence, Assert.Single(finding.Evidence), StringComparison.Ordinal);
        Assert.Equal(reason == "", finding.Next[0].Command?.EndsWith("doctor", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_learner_that_ends_while_its_keys_are_read_is_probably_damaged()
    {
        _cluster.List([.. _cluster[1].MemberLists[0].Select(static one => one with { IsLearner = one.Name == "m3" })]);
        _cluster[3].Statuses = [_cluster[3].Statuses[0] with { IsLearner = true }];
        (_cluster[3].Hash, _cluster[3].HashFailure) = (null, new ProbeFailure(FailureKind.Other, "connection reset"));
        _cluster[3].Failure = new ProbeFailure(FailureKind.Refused, "connection refused");

        var finding = Assert.Single(_cluster.Judge().Findings, static one => one.Rule == "damaged-member");

        Assert.EndsWith("is probably damaged.", finding.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_hash_that_a_quick_repair_cuts_off_shows_the_damage(double firstShare, bool isDamaged)
    {
        var now = _cluster.Observations.Time.ToUnixTimeSeconds();
        _cluster.SetMetric(2, MetricNames.LastRepair, now * firstShare, now);
        (_cluster[2].Hash, _cluster[2].HashFailure) = (null, new ProbeFailure(FailureKind.Other, "request aborted"));

        Assert.Equal(isDamaged ? "damaged-member" : "incomplete", _cluster.Judge().Findings[0].Rule);
    }

    [Theory]
    [InlineData(1, "(damaged-disk)")]
    [InlineData(8, "")]
    public void A_repair_is_noted_for_a_week(int days, string rules)
    {
        _cluster.SetMetric(2, MetricNames.LastRepair, _cluster.Observations.Time.AddDays(-days).ToUnixTimeSeconds());

        Assert.Equal(rules, _cluster.Broken());
    }
}
