using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;

namespace Netcd.Aspire.Hosting;

/// <summary>Checks the cluster behind a resource's connection string. <c>WaitFor</c> waits for this.</summary>
internal sealed class ResourceHealthCheck(IResourceWithConnectionString resource) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        await using var client = new EtcdClient(
            EtcdClientOptions.Parse(await resource.GetConnectionStringAsync(cancellationToken) ?? ""));
        var result = await new EtcdHealthCheck(client).CheckHealthAsync(context, cancellationToken);

        // An application may have turned authentication on. The member asks for a user after it has heard a quorum.
        return result.Exception is EtcdException refusal && refusal.Is(EtcdErrors.UserEmpty)
            ? HealthCheckResult.Healthy()
            : result;
    }
}
