using Netcd.Scheduling;

namespace Netcd.Web.Metrics;

/// <summary>How long each loop and the threads of sockets were busy at a time. etcd has no such metric.</summary>
internal static class StepMetrics
{
    public static void Add(MetricsPage page) => page.AddGauges(
        "netcd_loop_longest_step_seconds",
        "Longest step of a loop in the last one to two minutes.",
        static () => StepTimer.Running()
            .GroupBy(LabelsOf, static timer => timer.Longest.TotalSeconds, StringComparer.Ordinal)
            .OrderBy(static timers => timers.Key, StringComparer.Ordinal)
            .Select(static timers => (timers.Key, timers.Max())));

    private static string LabelsOf(StepTimer timer) =>
        MetricsPage.Labels(("loop", timer.Loop), ("step", timer.WaitsForDisk ? "disk" : "work"));
}
