using Microsoft.Extensions.Hosting;

namespace Netcd.Aspire.Hosting;

/// <summary>Stops a cluster after the AppHost has stopped the programs that use it.</summary>
internal sealed class ClusterStopper(InProcessResource cluster) : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    // Tests often dispose an AppHost without stopping it.
    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
