using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Netcd.Client;

/// <summary>
/// Checks that any endpoint answers a linearizable read within five seconds, which needs a quorum. The result is
/// degraded if the cluster has the alarm NOSPACE, and so refuses writes.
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
        try
        {
            var member = await FirstToAnswerAsync(cancellationToken).ConfigureAwait(false);
            var alarms = await AlarmsAsync(member, cancellationToken).ConfigureAwait(false);
            return alarms.Count == 0 ? HealthCheckResult.Healthy() : new HealthCheckResult(
                alarms.TrueForAll(IsOfSpace) ? HealthStatus.Degraded : failure, string.Join("; ", alarms));
        }
        catch (EtcdException problem)
        {
            return new HealthCheckResult(failure, problem.Message, problem);
        }
    }

    private static bool IsOfSpace(string alarm) => alarm.Contains("NOSPACE", StringComparison.Ordinal);

    // A member refuses a read only after it has heard from a quorum.
    private static async Task<IEtcdClient> ReadAsync(IEtcdClient member, CancellationToken cancellation)
    {
        await UnlessDeniedAsync(member.Kv.GetAsync("health", new GetOptions { CountOnly = true }, cancellation))
            .ConfigureAwait(false);
        return member;
    }

    private static async Task<List<string>> AlarmsAsync(IEtcdClient member, CancellationToken cancellation)
    {
        if (await UnlessDeniedAsync(member.Maintenance.StatusAsync(null, cancellation)).ConfigureAwait(false)
            is { } status)
        {
            return [.. status.Errors.Where(static error => error.Contains("alarm:", StringComparison.Ordinal))];
        }

        // Some releases tell their status only to root. This call costs an entry in the log, so it comes second.
        var list = await UnlessDeniedAsync(member.Maintenance.AlarmListAsync(cancellation)).ConfigureAwait(false);
        return [.. list?.Alarms.Select(static one => $"alarm:{one.Alarm.ToString().ToUpperInvariant()}") ?? []];
    }

    private static async Task<T?> UnlessDeniedAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.PermissionDenied
            || problem.Is(EtcdErrors.PermissionDenied))
        {
            return null;
        }
    }

    // All are asked at once, because a machine that is gone would use up the whole time.
    private async Task<IEtcdClient> FirstToAnswerAsync(CancellationToken cancellation)
    {
        var quick = client.WithTimeout(Limit).WithRequireLeader();
        var asked = client.Endpoints.Select(endpoint => ReadAsync(quick.ForEndpoint(endpoint), cancellation)).ToList();

        // The errors of those that answer later count as observed.
        asked.ForEach(static one => _ = one.ContinueWith(static ended => ended.Exception, TaskScheduler.Default));
        while (true)
        {
            var first = await Task.WhenAny(asked).ConfigureAwait(false);
            asked.Remove(first);
            if (first.IsCompletedSuccessfully || asked.Count == 0)
            {
                return await first.ConfigureAwait(false);
            }
        }
    }
}
