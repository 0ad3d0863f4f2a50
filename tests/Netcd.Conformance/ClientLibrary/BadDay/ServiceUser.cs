using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Aspire.Client;
using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>A service of Aspire that makes plain calls, without failover, and has a health check.</summary>
internal sealed class ServiceUser : IPackageUser
{
    private readonly FaultScene _scene;
    private readonly IHost _host;

    public ServiceUser(FaultScene scene)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddEtcdClient("etcd", settings => settings.ConnectionString = $"{scene.ConnectionString};CommandTimeout=2");
        (_scene, _host) = (scene, builder.Build());
    }

    // The health check connects to all members.
    public Task StartAsync() => GoesOnAsync();

    public async Task GoesOnAsync()
    {
        await UntilHealthAsync(HealthStatus.Healthy);
        var client = _host.Services.GetRequiredService<IEtcdClient>();
        await FaultScene.UntilSteadyAsync(() => client.Kv.PutAsync("order", _scene.Victim.Name));
    }

    public Task StopsAsync() => UntilHealthAsync(HealthStatus.Unhealthy);

    public ValueTask DisposeAsync() => ((IAsyncDisposable)_host).DisposeAsync();

    private Task UntilHealthAsync(HealthStatus status) => Eventually.UntilAsync(
        $"the health is not {status}",
        async () => (await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == status);
}
