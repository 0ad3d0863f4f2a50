using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;
using Netcd.Api.Maintenance;
using Netcd.Base.Metrics;
using Netcd.Server.Requests;
using Netcd.Web;

namespace Netcd.Api.Web;

/// <summary>
/// <c>/health</c>: checks alarms, then the leader, then a read. Upstream: server/etcdserver/api/etcdhttp/health.go.
/// </summary>
internal sealed class HealthEndpoint
{
    private readonly ApiContext _api;
    private readonly Counter _successes = new();
    private readonly Counter _failures = new();

    public HealthEndpoint(ApiContext api)
    {
        _api = api;
        api.Metrics.Page.Add("etcd_server_health_success", "Times that /health said true.", _successes);
        api.Metrics.Page.Add("etcd_server_health_failures", "Times that /health said false.", _failures);
    }

    public async Task HandleAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var isSerializable = query["serializable"] == "true";
        var excluded = query["exclude"].OfType<string>().ToHashSet(StringComparer.Ordinal);
        var reason = HealthReads.Quarantine(_api) ?? FindAlarm(excluded) ?? FindNoLeader(isSerializable)
            ?? await FindReadErrorAsync(isSerializable);
        if (reason is not null)
        {
            _failures.Increment();
            var output = $$"""{"health":"false","reason":"{{reason}}"}""";
            _api.Logger.LogWarning(
                "/health error {Output} {StatusCode}", output, StatusCodes.Status503ServiceUnavailable);
            await WebErrors.ErrorAsync(context, StatusCodes.Status503ServiceUnavailable, output);
            return;
        }

        _successes.Increment();
        _api.Logger.LogDebug("/health OK {StatusCode}", StatusCodes.Status200OK);
        context.Response.ContentType = "text/plain; charset=utf-8";
        await WebErrors.WriteAsync(context, """{"health":"true","reason":""}""");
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
