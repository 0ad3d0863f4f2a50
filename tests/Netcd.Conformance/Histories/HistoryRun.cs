namespace Netcd.Conformance.Histories;

/// <summary>Runs histories with consecutive seeds, several at once.</summary>
internal static class HistoryRun
{
    /// <summary>
    /// Reports each result when it is available, one after another. A cancellation takes effect between histories.
    /// </summary>
    public static async Task RunAsync(
        ulong first, ulong count, int newest, int jobs, string folder, bool keepsFailed,
        Action<HistoryResult> report, CancellationToken stop)
    {
        var gate = new Lock();
        var next = first;
        async Task WorkAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                ulong seed;
                lock (gate)
                {
                    if (next == first + count)
                    {
                        return;
                    }

                    seed = next++;
                }

                var result = await History.RunAsync(seed, newest, folder, keepsFailed);
                lock (gate)
                {
                    report(result);
                }
            }
        }

        await Task.WhenAll(Enumerable.Range(0, jobs).Select(_ => Task.Run(WorkAsync, CancellationToken.None)));
    }
}
