using Aspire.Hosting.ApplicationModel;
using Netcd.Testing;

namespace Netcd.Aspire.Hosting;

/// <summary>A cluster inside the AppHost's process. Its connection string is known once it has started.</summary>
internal sealed class InProcessResource(string name, EtcdTestClusterOptions options)
    : Resource(name), IResourceWithConnectionString, IAsyncDisposable
{
    private readonly TaskCompletionSource<string?> _endpoints = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guards the fields below.
    private readonly Lock _lock = new();
    private Task<EtcdTestCluster>? _starting;
    private bool _isDisposed;

    public ReferenceExpression ConnectionStringExpression =>
        ReferenceExpression.Create($"{new LateValue($"{{{Name}.connectionString}}", _endpoints.Task)}");

    public async Task StartAsync(InitializeResourceEvent start, CancellationToken cancellation)
    {
        try
        {
            await start.Eventing.PublishAsync(new BeforeResourceStartedEvent(this, start.Services), cancellation);
            var logged = options with { Log = options.Log + (line => HostingLog.MemberSaid(start.Logger, line)) };
            _endpoints.SetResult(string.Join(',', (await BeginAsync(logged, cancellation)).Endpoints));
            await start.Eventing.PublishAsync(new ConnectionStringAvailableEvent(this, start.Services), cancellation);
            await ShowAsync(start, KnownResourceStates.Running);
        }
        catch (Exception problem)
        {
            _endpoints.TrySetException(problem);
            HostingLog.StartFailed(start.Logger, problem);
            await ShowAsync(start, KnownResourceStates.FailedToStart);
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        if (_starting is { } starting)
        {
            // A start that fails or is canceled has cleaned up.
            await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (starting.IsCompletedSuccessfully)
            {
                await (await starting).DisposeAsync();
            }
        }
    }

    private Task<EtcdTestCluster> BeginAsync(EtcdTestClusterOptions logged, CancellationToken cancellation)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _starting = EtcdTestCluster.StartAsync(logged, cancellation);
        }
    }

    private Task ShowAsync(InitializeResourceEvent start, string state) => start.Notifications.PublishUpdateAsync(
        this, shown => shown with { State = state, StartTimeStamp = DateTime.UtcNow });
}
