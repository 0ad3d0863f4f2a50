using Netcd.Api.Health;
using Netcd.Api.Metrics;
using Netcd.Base.Metrics;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Web.Metrics;

namespace Netcd.Api.Maintenance;

/// <summary>
/// Shows defragmentations in the metrics and the health service, whether a client or the rule began them. Thread safe.
/// </summary>
internal sealed class DefragmentMonitor(ApiMetrics metrics, ServiceHealth health) : IDefragmentObserver
{
    private readonly Lock _gate = new();

    // Guarded by _gate.
    private int _running;

    /// <summary>Adds the defragmentations of the rule, and its own metrics, if the member has a rule.</summary>
    public void Follow(MemberDefragmenter member)
    {
        if (member.Rule is null)
        {
            return;
        }

        var rule = new RuleCounts(this);
        member.Observe(rule);
        metrics.Page.AddCounters(
            "netcd_auto_defrag_total",
            "Defragmentations by the rule.",
            () =>
            [
                (MetricsPage.Labels(("result", "done")), rule.Done.Value),
                (MetricsPage.Labels(("result", "failed")), rule.Failed.Value),
            ]);
        metrics.Page.AddGauges(
            "netcd_auto_defrag_delayed",
            "Why the member does not defragment, although its file meets the rule.",
            () => Enum.GetValues<DefragmentObstacle>().Where(static one => one != DefragmentObstacle.None).Select(one =>
                (MetricsPage.Labels(("reason", one.ToString().ToLowerInvariant())), member.Obstacle == one ? 1.0 : 0)));
    }

    public void Started()
    {
        lock (_gate)
        {
            _running++;
            metrics.IsDefragmenting = true;
            health.DefragmentStarted();
        }
    }

    /// <param name="took">Null if the defragmentation has failed.</param>
    public void Ended(TimeSpan? took)
    {
        if (took is { } time)
        {
            metrics.DefragmentSeconds.Observe(time.TotalSeconds);
        }

        lock (_gate)
        {
            if (--_running == 0)
            {
                metrics.IsDefragmenting = false;
                health.DefragmentFinished();
            }
        }
    }

    private sealed class RuleCounts(DefragmentMonitor monitor) : IDefragmentObserver
    {
        public Counter Done { get; } = new();

        public Counter Failed { get; } = new();

        public void Started() => monitor.Started();

        public void Ended(TimeSpan? took)
        {
            (took is null ? Failed : Done).Increment();
            monitor.Ended(took);
        }
    }
}
