using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Wal.Salvage;

namespace Netcd.Offline.Salvaging;

/// <summary>The tools of one salvage, with its cancellation.</summary>
internal sealed class SalvageWork(OfflineTools tools, CancellationToken cancellation)
{
    private const int StepsPerReport = 256;

    private int _steps;

    internal OfflineTools Tools => tools;

    internal void CheckCanceled() => cancellation.ThrowIfCancellationRequested();

    /// <summary>Reports progress, and ends the work if it is canceled.</summary>
    internal void Report(string work, long done, long total)
    {
        cancellation.ThrowIfCancellationRequested();
        tools.Progress?.Invoke(work, Math.Min(done, total), total);
    }

    /// <summary>Reads the entries after one and up to another, and reports the progress.</summary>
    internal IEnumerable<Entry> Read(string work, DamagedLog log, LogIndex after, LogIndex last)
    {
        var (done, total) = (0L, log.RunsOf(after, last).Sum(static run => run.Bytes));
        foreach (var entry in log.Read(after, last))
        {
            Step(work, done += entry.Data.Length, total);
            yield return entry;
        }
    }

    /// <summary>Reports progress now and then, for steps that take microseconds.</summary>
    internal void Step(string work, long done, long total)
    {
        if (_steps++ % StepsPerReport == 0)
        {
            Report(work, done, total);
        }
    }
}
