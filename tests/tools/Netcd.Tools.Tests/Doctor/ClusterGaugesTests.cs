using Netcd.Doctor.Gauges;
using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Tests;

public sealed class ClusterGaugesTests
{
    [Fact]
    public void Writes_count_once_and_reads_on_every_member()
    {
        var cluster = ObservedCluster.Saved();
        foreach (var member in new[] { 1, 2, 3 })
        {
            var seconds = cluster[member].Metrics[1].At - cluster[member].Metrics[0].At;
            cluster.SetMetric(member, MetricNames.Puts, 5, 5 + (100 * seconds));
            cluster.SetMetric(member, MetricNames.Deletes, 0, 10 * seconds);
            cluster.SetMetric(member, MetricNames.Ranges, 0, member * seconds);
        }

        var gauges = ClusterGauges.Of(cluster.Observations, []);
        Assert.Equal((110, 6), (Math.Round(gauges.Writes!.Value), Math.Round(gauges.Reads!.Value)));

        // A restart of the third member.
        cluster.SetMetric(3, MetricNames.ProcessStart, 1, 2);
        Assert.Equal(3, Math.Round(ClusterGauges.Of(cluster.Observations, []).Reads!.Value));
    }

    [Fact]
    public void Members_stay_listed_when_all_fall_silent()
    {
        var cluster = new ObservedCluster();
        cluster.Change(2, status => status with { AppliedIndex = status.AppliedIndex - 7 });
        var before = ClusterGauges.Of(cluster.Observations, []);
        Assert.Equal([0, 7, 0], before.Members.Select(one => one.Lag));

        Array.ForEach([1, 2, 3], member => cluster.Fail(member));
        var after = ClusterGauges.Of(cluster.Observations, before.Members);
        Assert.Equal(before.Members.Select(one => (one.Name, true)), after.Members.Select(one => (one.Name, one is { Status: null, Failure: not null })));
        Assert.Null(after.Writes);
    }
}
