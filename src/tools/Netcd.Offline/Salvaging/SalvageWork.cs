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

    /// <summary>Does the same now and then, for steps that take microseconds.</summary>
    internal void Step(string work, long done, long total)
    {
        if (_steps++ % StepsPerReport == 0)
        {
            Report(work, done, total);
        }
    }
}
