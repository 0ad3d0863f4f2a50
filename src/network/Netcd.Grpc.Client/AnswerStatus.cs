using System.Globalization;
using System.Net;

namespace Netcd.Grpc.Client;

/// <summary>Reads the status of a response from its HTTP headers and trailers, in the same way as grpc-go.</summary>
internal static class AnswerStatus
{
    private const string GrpcType = "application/grpc";

    /// <summary>
    /// Checks the headers before the body is read. A load balancer without a member behind it answers with a page of
    /// its own. Its HTTP status shows whether the call may be repeated.
    /// </summary>
    /// <exception cref="GrpcException">The response does not come from a gRPC server.</exception>
    public static void ThrowIfNotGrpc(HttpResponseMessage response)
    {
        var isOk = response.StatusCode == HttpStatusCode.OK;
        var type = response.Content.Headers.TryGetValues("content-type", out var values) ? values.First() : null;
        if (isOk && IsGrpc(type))
        {
            return;
        }

        var reasons = new List<string>();
        if (!isOk)
        {
            var code = (int)response.StatusCode;
            reasons.Add($"unexpected HTTP status code received from server: {code} ({response.ReasonPhrase})");
        }

        if (!IsGrpc(type))
        {
            reasons.Add(
                type is null
                    ? "malformed header: missing HTTP content-type"
                    : $"transport: received unexpected content-type \"{type}\"");
        }

        throw new GrpcException(new Status(CodeOf(response.StatusCode), string.Join("; ", reasons)));
    }

    /// <summary>Checks the status in the trailers, after the body has been read.</summary>
    /// <exception cref="GrpcException">The status is not OK, or is missing.</exception>
    public static void ThrowIfFailed(HttpResponseMessage response)
    {
        var status = Of(response);
        if (!status.IsOK)
        {
            throw new GrpcException(status);
        }
    }

    private static bool IsGrpc(string? type) =>
        type is not null && type.StartsWith(GrpcType, StringComparison.OrdinalIgnoreCase)
        && (type.Length == GrpcType.Length || type[GrpcType.Length] is '+' or ';');

    // As specified in gRPC's http-grpc-status-mapping document.
    private static StatusCode CodeOf(HttpStatusCode status) => status switch
    {
        HttpStatusCode.BadRequest => StatusCode.Internal,
        HttpStatusCode.Unauthorized => StatusCode.Unauthenticated,
        HttpStatusCode.Forbidden => StatusCode.PermissionDenied,
        HttpStatusCode.NotFound => StatusCode.Unimplemented,
        HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable
            or HttpStatusCode.GatewayTimeout => StatusCode.Unavailable,
        _ => StatusCode.Unknown,
    };

    private static Status Of(HttpResponseMessage response)
    {
        if (!TryGet(response, "grpc-status", out var code))
        {
            return new Status(StatusCode.Internal, "the server sent no grpc-status");
        }

        TryGet(response, "grpc-message", out var text);
        return int.TryParse(code, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new Status((StatusCode)number, Uri.UnescapeDataString(text))
            : new Status(StatusCode.Internal, $"malformed grpc-status: {code}");
    }

    private static bool TryGet(HttpResponseMessage response, string name, out string value)
    {
        if (response.TrailingHeaders.TryGetValues(name, out var values)
            || response.Headers.TryGetValues(name, out values))
        {
            value = values.First();
            return true;
        }

        value = "";
        return false;
    }
}
