using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;
using Netcd.Api.Maintenance;
using Netcd.Base.Metrics;
using Netcd.State.Machine.Requests;
using Netcd.Web;

namespace Netcd.Api.Web;

/// <summary>
/// <c>/health</c>: checks alarms, then the leader, then a read. Upstream: server/etcdserver/api/etcdhttp/health.go.
/// </summary>
internal sealed class HealthEndpoint
{
    public const string Healthy = """{"health":"true","reason":""}""";

    private readonly ApiContext _api;
    private readonly Counter _successes = new();
    private readonly Counter _failures = new();

    public HealthEndpoint(ApiContext api)
    {
        _api = api;
        api.Metrics.Page.Add("etcd_server_health_success", "Times that /health said true.", _successes);
        api.Metrics.Page.Add("etcd_server_health_failures", "Times that /health said false.", _failures);
    }

    public static string Unhealthy(string reason) => $$"""{"health":"false","reason":"{{reason}}"}""";

    /// <summary>kubeadm before 1.31 restarts a member that fails this form, which ends no quarantine.</summary>
    public static bool AsksForLiveness(HttpContext context) => context.Request.Query["serializable"] == "true";

    public async Task HandleAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var isSerializable = AsksForLiveness(context);
        var excluded = query["exclude"].OfType<string>().ToHashSet(StringComparer.Ordinal);
        var reason = (isSerializable ? null : HealthReads.Quarantine(_api)) ?? FindAlarm(excluded)
            ?? FindNoLeader(isSerializable) ?? await FindReadErrorAsync(isSerializable);
        if (reason is not null)
        {
            _failures.Increment();
            var output = Unhealthy(reason);
            _api.Logger.LogWarning(
                "/health error {Output} {StatusCode}", output, StatusCodes.Status503ServiceUnavailable);
            await WebErrors.ErrorAsync(context, StatusCodes.Status503ServiceUnavailable, output);
            return;
        }

        _successes.Increment();
        _api.Logger.LogDebug("/health OK {StatusCode}", StatusCodes.Status200OK);
        context.Response.ContentType = "text/plain; charset=utf-8";
        await WebErrors.WriteAsync(context, Healthy);
    }

    private string? FindAlarm(HashSet<string> excluded)
    {
        foreach (var alarm in _api.Member.Alarms)
        {
            var name = alarm.Type switch
            {
                AlarmType.NoSpace => "NOSPACE",
                AlarmType.Corrupt => "CORRUPT",
                _ => "UNKNOWN",
            };
            if (!excluded.Contains(name))
            {
                _api.Logger.LogWarning("serving /health false due to an alarm {Alarm}", AlarmText.Of(alarm));
                return $"ALARM {name}";
            }
        }

        return null;
    }

    private string? FindNoLeader(bool isSerializable)
    {
        if (isSerializable || !_api.Member.Leader.IsNone)
        {
            return null;
        }

        _api.Logger.LogWarning("serving /health false; no leader");
        return "RAFT NO LEADER";
    }

    private async Task<string?> FindReadErrorAsync(bool isSerializable)
    {
        var error = isSerializable ? HealthReads.Serializable(_api) : await HealthReads.LinearizableAsync(_api);
        if (error is null)
        {
            return null;
        }

        _api.Logger.LogWarning("serving /health false; Range fails {Error}", error);
        return $"RANGE ERROR:{error}";
    }
}
