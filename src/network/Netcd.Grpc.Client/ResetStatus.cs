namespace Netcd.Grpc.Client;

/// <summary>
/// Converts an HTTP/2 error code to the status of the call (section "HTTP2 Transport Mapping, Errors" of gRPC's
/// PROTOCOL-HTTP2).
/// </summary>
internal static class ResetStatus
{
    public static Status Of(long error) => new(
        CodeOf(error), $"stream terminated by RST_STREAM with error code: {NameOf(error)}");

    /// <summary>
    /// Whether the framework has ended the connection, as it does if a ping is not answered. It calls that a
    /// PROTOCOL_ERROR, like a server that resets a stream.
    /// </summary>
    public static bool IsOfBrokenConnection(HttpProtocolException error) =>
        error.ErrorCode == 0x1 && !error.Message.Contains("stream", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Whether the server has certainly not started the call: it refused the stream, or its GOAWAY did not include it.
    /// </summary>
    /// <remarks>
    /// NO_ERROR can also be the reset of a stream that was accepted, and only the framework's text tells the two apart.
    /// <see cref="GreetedStream"/> keeps it from reporting NO_ERROR for accepted calls when the connection ends.
    /// </remarks>
    public static bool IsUnprocessed(HttpProtocolException error) =>
        error.ErrorCode == 0x7
        || (error.ErrorCode == 0x0 && !error.Message.Contains("stream", StringComparison.OrdinalIgnoreCase));

    // The framework reports the reset of a stream and the end of its connection (GOAWAY) in the same way. NO_ERROR and
    // ENHANCE_YOUR_CALM mean the end of the connection: the server is stopping or was pinged too often.
    private static StatusCode CodeOf(long error) => error switch
    {
        0x0 or 0x7 or 0xb => StatusCode.Unavailable,
        0x8 => StatusCode.Canceled,
        0xc => StatusCode.PermissionDenied,
        _ => StatusCode.Internal,
    };

    // Names from RFC 9113 section 7.
    private static string NameOf(long error) => error switch
    {
        0x0 => "NO_ERROR",
        0x1 => "PROTOCOL_ERROR",
        0x2 => "INTERNAL_ERROR",
        0x3 => "FLOW_CONTROL_ERROR",
        0x4 => "SETTINGS_TIMEOUT",
        0x5 => "STREAM_CLOSED",
        0x6 => "FRAME_SIZE_ERROR",
        0x7 => "REFUSED_STREAM",
        0x8 => "CANCEL",
        0x9 => "COMPRESSION_ERROR",
        0xa => "CONNECT_ERROR",
        0xb => "ENHANCE_YOUR_CALM",
        0xc => "INADEQUATE_SECURITY",
        0xd => "HTTP_1_1_REQUIRED",
        _ => $"unknown error code 0x{error:x}",
    };
}
