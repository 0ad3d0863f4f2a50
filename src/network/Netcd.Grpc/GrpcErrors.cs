using Netcd.Base.Protobuf;
using Netcd.Base.GoSyntax;

namespace Netcd.Grpc;

/// <summary>
/// The statuses that the gRPC layer itself returns, with the codes and texts of grpc-go 1.81 (google.golang.org/grpc:
/// <c>server.go</c>, <c>rpc_util.go</c>, <c>stream.go</c>, <c>internal/transport/http2_server.go</c>). Checked against
/// etcd 3.5.30.
/// </summary>
public static class GrpcErrors
{
    public static readonly Status DeadlineExceeded = new(StatusCode.DeadlineExceeded, "context deadline exceeded");

    /// <summary>The body of a unary call ends before or inside the five bytes of the prefix.</summary>
    public static readonly Status NoMessage = new(StatusCode.Unknown, "EOF");

    /// <summary>The body of a unary call ends inside its message.</summary>
    public static readonly Status UnaryTruncated = new(StatusCode.Unknown, "unexpected EOF");

    /// <summary>The body of a streaming call ends inside a message.</summary>
    public static readonly Status StreamTruncated = new(StatusCode.Internal, "unexpected EOF");

    public static readonly Status CompressedIdentity =
        new(StatusCode.Internal, "grpc: compressed flag set with identity or empty encoding");

    /// <summary>A server-streaming call contains no request.</summary>
    public static readonly Status NoRequest = new(
        StatusCode.Internal,
        "cardinality violation: received no request message from non-client-streaming RPC");

    /// <summary>A server-streaming call contains more than one request.</summary>
    public static readonly Status SecondRequest = new(
        StatusCode.Internal,
        "cardinality violation: received multiple request messages for non-client-streaming RPC");

    /// <summary>
    /// A handler threw an unexpected exception. Go's process would crash; ours logs the exception and continues.
    /// </summary>
    public static readonly Status HandlerFailed = new(StatusCode.Unknown, "internal error");

    public static Status MessageTooLarge(long lengthBytes, int limitBytes) => new(
        StatusCode.ResourceExhausted,
        $"grpc: received message larger than max ({lengthBytes} vs. {limitBytes})");

    /// <summary>The response is too long for a message. Nothing of it was sent.</summary>
    public static Status AnswerTooLarge(long lengthBytes) => new(
        StatusCode.ResourceExhausted,
        $"grpc: trying to send message larger than max ({lengthBytes} vs. {int.MaxValue})");

    public static Status DecompressedTooLarge(int limitBytes) => new(
        StatusCode.ResourceExhausted,
        $"grpc: received message after decompression larger than max {limitBytes}");

    public static Status DecompressionFailed(string reason) => new(
        StatusCode.Internal,
        $"grpc: failed to decompress the message: {reason}");

    public static Status UnexpectedFlag(byte flag) => new(
        StatusCode.Internal,
        $"grpc: received unexpected payload format {flag}");

    public static Status EncodingUnknown(string encoding) => new(
        StatusCode.Unimplemented,
        $"grpc: Decompressor is not installed for grpc-encoding {GoText.Quote(encoding)}");

    public static Status UnaryUnmarshal(ProtoException error) => new(
        StatusCode.Internal,
        $"grpc: error unmarshalling request: {error.GoText}");

    public static Status StreamUnmarshal(ProtoException error) => new(
        StatusCode.Internal,
        $"grpc: failed to unmarshal the received message: {error.GoText}");
}
