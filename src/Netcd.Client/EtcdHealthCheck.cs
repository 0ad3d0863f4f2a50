using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Netcd.Client;

/// <summary>
/// Checks within five seconds that a member answers a linearizable read, which needs a quorum. The result is
/// degraded if the cluster has the alarm NOSPACE, and so refuses writes. The check itself writes nothing.
/// </summary>
/// <param name="client">The client whose cluster is checked.</param>
/// <example>
/// <code>
/// builder.Services.AddHealthChecks().AddCheck&lt;EtcdHealthCheck&gt;("etcd");
/// </code>
/// </example>
public sealed class EtcdHealthCheck(IEtcdClient client) : IHealthCheck
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var failure = context?.Registration?.FailureStatus ?? HealthStatus.Unhealthy;

        // A member that is cut off from the others refuses at once, and the client then asks another.
        var quick = client.WithTimeout(Limit).WithRequireLeader();
        try
        {
            var status = UnlessDeniedAsync(quick.Maintenance.StatusAsync(cancellationToken: cancellationToken));
            var read = UnlessDeniedAsync(
                quick.Kv.GetAsync("health", new GetOptions { CountOnly = true }, cancellationToken));
            await Task.WhenAll(read, status).ConfigureAwait(false);

            // The other errors are about one member, which need not be the one that answered the read.
            var alarms = (await status.ConfigureAwait(false))?.Errors.Where(IsAlarm).ToList() ?? [];
            return alarms.Count == 0 ? HealthCheckResult.Healthy() : new HealthCheckResult(
                alarms.TrueForAll(IsOfSpace) ? HealthStatus.Degraded : failure, string.Join("; ", alarms));
        }
        catch (EtcdException problem)
        {
            return new HealthCheckResult(failure, problem.Message, problem);
        }
    }

    private static bool IsAlarm(string error) => error.Contains("alarm:", StringComparison.Ordinal);

    private static bool IsOfSpace(string alarm) => alarm.Contains("NOSPACE", StringComparison.Ordinal);

    // A member refuses a read only after it has heard from a quorum.
    private static async Task<T?> UnlessDeniedAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.PermissionDenied)
        {
            return null;
        }
    }
}
