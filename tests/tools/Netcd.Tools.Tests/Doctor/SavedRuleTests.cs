using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

/// <summary>The rules that need metrics and probes, on changed observations of a real cluster.</summary>
public sealed class SavedRuleTests
{
    private readonly ObservedCluster _cluster = ObservedCluster.Saved();

    [Fact]
    public void The_saved_cluster_is_healthy_and_only_its_disks_and_its_backup_were_not_checked()
    {
        Assert.Equal("", _cluster.Broken());
        Assert.Equal(["the free disk space of m1, m2 and m3", "backups"], _cluster.Judge().Skipped.Select(one => one.Subject));
    }

    [Theory]
    [InlineData(1_000_000, 0.002, 8, 0.05, "slow-disk")] // The past does not hide the present.
    [InlineData(1_000_000, 0.002, 8, 0.02, "")]
    [InlineData(1_000_000, 0.02, 8, 0.02, "slow-disk")]
    [InlineData(1_000_000, 0.1, 8, 0.002, "")] // The disk was replaced, or its neighbour has stopped.
    [InlineData(1_000_000, 0.1, 0, 0, "slow-disk")]
    [InlineData(1_000_000, 0.002, 1, 0.1, "")]
    [InlineData(1_000_000, 0.002, 1, 1.5, "slow-disk")]
    [InlineData(100, 1, 8, 0.002, "(slow-disk)")]
    public void Syncs_are_judged_by_the_sample_first(int old, double oldSeconds, int recent, double seconds, string rules)
    {
        _cluster.SetSyncs(2, (old, oldSeconds), (recent, seconds));

        Assert.Equal(rules, _cluster.Broken());
    }

    [Fact]
    public void A_leader_with_a_slow_disk_is_named_before_its_effects_and_is_moved()
    {
        _cluster.SetSyncs(1, (100, 0.002), (4, 0.6));
        _cluster[1].Proposals = new TimedCalls([0.7, 0.6]);
        _cluster.SetMetric(2, MetricNames.LeaderChanges, 9);

        var finding = _cluster.Expect(Severity.Warning, "slow-disk", "leader-changes", "slow-writes");

        Assert.Matches("^etcdctl --endpoints=127.0.0.1:21379 move-leader 9e737febb6b99eee --expect-cluster=f2c[0-9a-f]+$", finding.Next[0].Command);
    }

    [Theory]
    [InlineData(5.0, 5.01, "clock-skew")]
    [InlineData(-3600.01, -3600, "clock-skew")]
    [InlineData(0.8, 0.81, "")]
    [InlineData(0.5, 2.5, "")] // It may be wrong, but that is not certain.
    public void Clocks_differ_only_if_that_is_certain(double min, double max, string rules)
    {
        _cluster.Observations.PeerPorts[2].Clock = new ClockOffset(min, max);

        Assert.Equal(rules, _cluster.Broken());
    }

    [Fact]
    public void Without_peer_ports_the_clocks_are_read_from_the_web_pages()
    {
        _cluster.Observations.PeerPorts = [];
        _cluster[3].Clock = new ClockOffset(89, 91);

        var finding = _cluster.Expect(Severity.Warning, "clock-skew");

        Assert.Contains("The clock of m3 is about 90 s ahead of that of this machine.", finding.Evidence);
    }

    [Fact]
    public void A_wrong_clock_of_the_observer_is_not_the_fault_of_the_members()
    {
        _cluster.Observations.PeerPorts.ToList().ForEach(port => port.Clock = new ClockOffset(500, 500.01));

        Assert.Equal("", _cluster.Broken());
    }

    [Theory]
    [InlineData(3, 60, "")] // The first leader, and a rolling restart.
    [InlineData(4, 600, "leader-changes")]
    [InlineData(40, 30 * 86400, "")]
    public void Leader_changes_are_counted_against_the_time_since_the_start(int seen, int uptime, string rules)
    {
        _cluster.SetUptime(uptime);
        _cluster.SetMetric(1, MetricNames.LeaderChanges, seen);

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(10, 5, "")] // A burst into an empty store.
    [InlineData(60, 0, "")]
    [InlineData(60, 1, "quota")]
    [InlineData(85, 0, "quota")]
    public void The_quota_has_a_forecast(int percent, int growthPercent, string rules)
    {
        const long Percent = 21_474_837;
        var (first, last) = (_cluster[1].Statuses[0], _cluster[1].Statuses[1]);
        (first.InUseBytes, first.Revision) = ((percent - growthPercent) * Percent, 1);
        (last.InUseBytes, last.SizeBytes, last.At) = (percent * Percent, percent * Percent, first.At + 2);

        Assert.Equal(rules, _cluster.Broken());
        Assert.All(_cluster.Judge().Findings, finding => Assert.EndsWith(
            growthPercent > 0 ? "it is full in 80 s." : "did not grow during the check.", finding.Evidence[^1], StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(-1, 600, "(no-compaction)")]
    [InlineData(-1, 3 * 3600, "no-compaction")]
    [InlineData(100, 3 * 3600, "")]
    [InlineData(100, 48 * 3600, "no-compaction")]
    [InlineData(499_000, 48 * 3600, "")]
    public void A_compaction_is_overdue_only_after_hours(int compacted, int uptime, string rules)
    {
        _cluster.SetUptime(uptime);
        _cluster.ChangeAll(status => status with { Revision = 500_000 });
        Array.ForEach([1, 2, 3], member => _cluster.SetMetric(member, MetricNames.CompactRevision, compacted));

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(0, 3, "")]
    [InlineData(2, 3, "slow-watchers")]
    public void A_watcher_is_slow_if_both_pages_show_one(int first, int last, string rules)
    {
        _cluster.SetMetric(2, MetricNames.SlowWatchers, first, last);

        Assert.Equal(rules, _cluster.Broken());
    }

    [Theory]
    [InlineData(2, 2, 3_000_000, "")]
    [InlineData(200, 10_000, 3_000_000, "")]
    [InlineData(200, 300, 20_000, "(hot-key)")]
    [InlineData(200, 300, 3_000_000, "hot-key")]
    public void A_key_is_hot_if_it_gets_much_of_the_load(long puts, long all, long bytes, string rules)
    {
        _cluster.Observations.Writes = new WriteSample(2, all, [new WrittenKey("/k", puts, bytes)]);

        Assert.Equal(rules, _cluster.Broken());
    }

    [Fact]
    public void Hashes_of_different_compactions_are_not_compared()
    {
        _cluster[3].Hash = new HashSample(2, CompactRevision: 1, Hash: 7);

        Assert.Equal("", _cluster.Broken());
        Assert.Contains(_cluster.Judge().Skipped, one => one.Subject == "the hash of m3");
    }

    [Fact]
    public void If_no_quorum_agrees_on_a_hash_nobody_is_told_to_remove_a_member()
    {
        _cluster[2].Hash = _cluster[1].Hash! with { Hash = 7 };
        _cluster[3].Hash = _cluster[1].Hash! with { Hash = 8 };

        var finding = _cluster.Expect(Severity.Critical, "unequal-data");

        Assert.DoesNotContain(finding.Next, step => step.Command?.Contains("remove", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_member_that_lost_a_write_is_found_without_a_hash()
    {
        _cluster.Change(3, status => status with { Revision = status.Revision - 1 });

        _cluster.Expect(Severity.Critical, "unequal-data");
    }

    [Fact]
    public void A_slow_observer_is_not_a_slow_network_and_not_a_lost_quorum()
    {
        (_cluster[2].LocalReads, _cluster[2].QuorumReads) = (new TimedCalls([0.3, 0.31]), new TimedCalls([0.3, 0.32]));
        Assert.Equal("", _cluster.Broken());

        foreach (var seen in _cluster.Observations.Endpoints)
        {
            seen.LocalReads = seen.QuorumReads = seen.Proposals = new TimedCalls([], ObservedCluster.Silence);
        }

        Assert.Equal("incomplete", _cluster.Broken());
        Assert.Contains(_cluster.Judge().Skipped, one => one.Subject == "quorum");
    }

    [Fact]
    public void Missing_metrics_are_listed_as_not_checked()
    {
        (_cluster[2].Metrics, _cluster[2].MetricsFailure) = ([], ObservedCluster.Silence);

        Assert.Contains(_cluster.Judge().Skipped, one => one.Subject.EndsWith("quota and compaction of m2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(365, 40, "")]
    [InlineData(365, 20, "certificate-expires")]
    [InlineData(7, 3, "")] // cert-manager renews it in time.
    [InlineData(7, 1, "certificate-expires")]
    public void A_certificate_in_the_metrics_expires_within_a_fifth_of_its_life(int lifeDays, int leftDays, string rules)
    {
        const string Labels = """{file="/pki/a \"b\".crt",kind="ca",serial="01",subject="CN=ca"}""";
        var end = _cluster.Observations.Time.AddDays(leftDays);
        _cluster.SetMetric(1, MetricNames.CertificateExpiry + Labels, end.ToUnixTimeSeconds());
        _cluster.SetMetric(1, MetricNames.CertificateStart + Labels, end.AddDays(-lifeDays).ToUnixTimeSeconds());

        Assert.Equal(rules, _cluster.Broken());
        Assert.All(_cluster.Judge().Findings, one => Assert.Contains("/pki/a \"b\".crt of m1", one.Evidence[0], StringComparison.Ordinal));
    }
}
