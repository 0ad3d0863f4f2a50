using System.Diagnostics;
using Netcd.Client.Endpoints;

namespace Netcd.Client.Telemetry;

/// <summary>
/// Spans of calls, by OpenTelemetry's conventions for database clients. They have no keys or values, and no error
/// texts except etcd's fixed ones.
/// </summary>
internal static class CallSpan
{
    private static readonly ActivitySource Source = new(EtcdTelemetry.Name);

    /// <summary>Starts the span of a call with all its attempts. Returns null if nobody listens.</summary>
    public static Activity? Start(string path)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        var operation = path[(path.LastIndexOf('/') + 1)..];
        return Source.StartActivity(
            operation,
            ActivityKind.Client,
            default(ActivityContext),
            [new("db.system.name", "etcd"), new("db.operation.name", operation)]);
    }

    /// <summary>Notes where an attempt goes. The last one counts.</summary>
    public static void Attempt(this Activity span, Endpoint endpoint) => span
        .SetTag("server.address", endpoint.UnixPath ?? endpoint.Address.DnsSafeHost)
        .SetTag("server.port", endpoint.UnixPath is null ? endpoint.Address.Port : null);

    /// <summary>Notes the error of a call.</summary>
    public static void Fail(this Activity span, Exception problem)
    {
        var known = problem as EtcdException;
        var code = known?.Code.ToString();
        span.SetTag("db.response.status_code", code)
            .SetTag("error.type", code ?? problem.GetType().FullName)
            .SetStatus(
                ActivityStatusCode.Error,
                known is not null && EtcdErrors.IsKnown(known.Description) ? known.Description : null);
    }
}
