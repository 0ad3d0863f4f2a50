using System.Runtime.InteropServices;

namespace Netcd.Web.Metrics;

/// <summary>
/// The metrics of the .NET runtime, with the names that Prometheus' Go collector uses for Go's, because dashboards show
/// those. Names without a counterpart in .NET are omitted; docs/guides/monitoring.md lists them.
/// </summary>
internal static class RuntimeMetrics
{
    public static void Add(MetricsPage page)
    {
        page.AddGauges(
            "go_info",
            "Version of the runtime, which is .NET.",
            static () => [(MetricsPage.Labels(("version", RuntimeInformation.FrameworkDescription)), 1)]);
        page.AddGauge(
            "go_goroutines",
            "Threads, and work that waits for one.",
            static () => Threads() + ThreadPool.PendingWorkItemCount);
        page.AddGauge("go_threads", "Threads of the process.", static () => Threads());
        page.AddGauge(
            "go_sched_gomaxprocs_threads",
            "Processors that the process may use.",
            static () => Environment.ProcessorCount);
        page.AddSummary(
            "go_gc_duration_seconds", "Pauses of all threads by garbage collections.", new CollectionPauses().Read);
        page.AddGauge(
            "go_memstats_alloc_bytes", "Bytes of objects in the heap.", static () => GC.GetTotalMemory(false));
        page.AddCounter(
            "go_memstats_alloc_bytes_total",
            "Bytes of all objects ever allocated.",
            static () => GC.GetTotalAllocatedBytes());
        page.AddGauge(
            "go_memstats_heap_alloc_bytes", "Bytes of objects in the heap.", static () => GC.GetTotalMemory(false));
        page.AddGauge(
            "go_memstats_heap_inuse_bytes",
            "Size of the heap after the last collection.",
            static () => GC.GetGCMemoryInfo().HeapSizeBytes);
        page.AddGauge(
            "go_memstats_heap_idle_bytes",
            "Memory that the heap keeps and does not use.",
            static () => Unused(GC.GetGCMemoryInfo()));
        page.AddGauge(
            "go_memstats_heap_sys_bytes",
            "Memory that the heap keeps.",
            static () => GC.GetGCMemoryInfo().TotalCommittedBytes);
        page.AddGauge(
            "go_memstats_sys_bytes",
            "Memory that the heap keeps.",
            static () => GC.GetGCMemoryInfo().TotalCommittedBytes);
    }

    private static long Unused(in GCMemoryInfo heap) => Math.Max(0, heap.TotalCommittedBytes - heap.HeapSizeBytes);

    private static int Threads()
    {
        try
        {
            return Directory.GetDirectories("/proc/self/task").Length;
        }
        catch (IOException)
        {
            return ThreadPool.ThreadCount;
        }
    }
}
