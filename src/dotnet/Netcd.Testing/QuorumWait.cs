namespace Netcd.Testing;

/// <summary>Limits work that needs a quorum, so that a test fails with a reason instead of hanging.</summary>
internal static class QuorumWait
{
    public static Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellation) =>
        Detached.RunAsync(async () =>
        {
            cancellation.ThrowIfCancellationRequested();
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(TimeSpan.FromMinutes(1));
            try
            {
                await work(limit.Token);
            }
            catch (OperationCanceledException problem) when (!cancellation.IsCancellationRequested)
            {
                throw new TimeoutException(
                    "The test cluster was not ready within a minute. More than half of its members must be running.",
                    problem);
            }
        });
}
