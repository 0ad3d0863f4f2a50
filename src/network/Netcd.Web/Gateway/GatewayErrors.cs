using System.Text;
using Microsoft.AspNetCore.Http;
using Netcd.Grpc;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>
/// Converts gRPC statuses to responses of the gateway: a google.rpc.Status in JSON, with the HTTP status for its code
/// (runtime/errors.go in grpc-gateway).
/// </summary>
internal static class GatewayErrors
{
    public static readonly Status NotFound = new(StatusCode.NotFound, "Not Found");

    public static readonly Status MethodNotAllowed = new(StatusCode.Unimplemented, "Method Not Allowed");

    public static int HttpStatusOf(StatusCode code) => code switch
    {
        StatusCode.OK => StatusCodes.Status200OK,
        StatusCode.Canceled => StatusCodes.Status499ClientClosedRequest,
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.OutOfRange =>
            StatusCodes.Status400BadRequest,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists or StatusCode.Aborted => StatusCodes.Status409Conflict,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>Sends the response if none has been started yet.</summary>
    public static async Task AnswerAsync(HttpContext context, Status status, JsonGatewayOptions? options = null)
    {
        var response = context.Response;
        response.StatusCode = HttpStatusOf(status.Code);
        response.ContentType = "application/json";
        if (status.Code == StatusCode.Unauthenticated)
        {
            response.Headers.WWWAuthenticate = status.Message;
        }

        using var body = new PooledBuffer();
        Write(new JsonOutput(body), status, escapesHtml: false, options?.HasErrorField?.Invoke() == true);
        response.ContentLength = body.Length;
        await response.Body.WriteAsync(body.Memory, context.RequestAborted);
    }

    public static void Write(JsonOutput output, Status status, bool escapesHtml, bool hasErrorField = false)
    {
        output.Raw("{"u8);
        if (status.Code != StatusCode.OK)
        {
            output.Raw("\"code\":"u8);
            output.Number((int)status.Code);
        }

        if (status.Message.Length > 0)
        {
            output.Raw(status.Code == StatusCode.OK ? "\"message\":\""u8 : ",\"message\":\""u8);
            output.Text(Encoding.UTF8.GetBytes(status.Message), escapesHtml);
            if (hasErrorField)
            {
                output.Raw("\",\"error\":\""u8);
                output.Text(Encoding.UTF8.GetBytes(status.Message), escapesHtml);
            }

            output.Raw("\""u8);
        }

        output.Raw("}"u8);
    }
}
