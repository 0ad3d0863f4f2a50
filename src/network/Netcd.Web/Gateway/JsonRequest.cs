using Netcd.Grpc;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>Reads the JSON value of a complete body.</summary>
internal static class JsonRequest
{
    /// <summary>
    /// Writes the message to the output. An empty body gives an empty message, and bytes after the value are ignored.
    /// Returns null, or the error for the client.
    /// </summary>
    public static Status? Read(
        GatewayMessageShape shape, ReadOnlySpan<byte> body, WireBuilder output, int messageBytesMax)
    {
        var scanner = default(GoJsonScanner);
        if (!scanner.TryEnd(body, out var used) && (scanner.Problem is not null || !scanner.TryFinish()))
        {
            return scanner.Problem is { } problem ? JsonGateway.Invalid(problem) : null;
        }

        return Map(shape, body[..used], output, messageBytesMax) is { } refusal ? refusal : null;
    }

    /// <summary>Converts a well-formed value.</summary>
    public static Status? Map(
        GatewayMessageShape shape, ReadOnlySpan<byte> value, WireBuilder output, int messageBytesMax)
    {
        if (ProtoJsonReader.FindProblem(shape, value.TrimStart(" \t\r\n"u8), output) is { } problem)
        {
            return JsonGateway.Invalid(problem);
        }

        return output.IsTooLarge ? GrpcErrors.MessageTooLarge(output.Total, messageBytesMax) : null;
    }
}
