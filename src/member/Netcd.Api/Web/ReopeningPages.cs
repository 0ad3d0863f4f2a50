using Microsoft.AspNetCore.Http;
using Netcd.State.Directory.States;
using Netcd.Web;

namespace Netcd.Api.Web;

/// <summary>
/// Answers on the metrics port while a member reads its files again around a quarantine. A startup probe has ended by
/// then, so a failed probe of liveness would kill the repair of a large database.
/// </summary>
public static class ReopeningPages
{
    public static Task HandleAsync(HttpContext context)
    {
        var reason = StateText.Of(MemberState.Reopening).Reason;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return WebPath.Of(context) switch
        {
            StateEndpoint.Path => StateEndpoint.WriteAsync(context, MemberState.Reopening, reason),
            "/livez" or "/livez/serializable_read" => WebErrors.WriteAsync(context, "ok\n"),
            "/health" when HealthEndpoint.AsksForLiveness(context) =>
                WebErrors.WriteAsync(context, HealthEndpoint.Healthy),
            "/health" => Unavailable(HealthEndpoint.Unhealthy($"QUARANTINE: {reason}")),
            _ => Unavailable(reason),
        };

        Task Unavailable(string text) => WebErrors.ErrorAsync(context, StatusCodes.Status503ServiceUnavailable, text);
    }
}
