using Netcd.Base.GoSyntax;

namespace Netcd.Grpc.Wire;

/// <summary>
/// Collects and checks the request headers that the gRPC layer needs. Add the fields in the order received. Errors and
/// their precedence are grpc-go's (<c>internal/transport/http2_server.go</c>).
/// </summary>
public struct RequestHead
{
    private const string Base = "application/grpc";

    private Status? _error;
    private string? _refusedContentType;

    /// <summary>The call's time limit. Valid only if <see cref="HasTimeout"/> is true.</summary>
    public TimeSpan Timeout { get; private set; }

    public bool HasTimeout { get; private set; }

    public bool HasContentType { get; private set; }

    /// <summary>
    /// The part of the content type after <c>application/grpc</c> and its separator; null for none. The response
    /// repeats it.
    /// </summary>
    public string? Subtype { get; private set; }

    public MessageEncoding Encoding { get; private set; }

    /// <summary>The name of an unknown encoding, as the client sent it.</summary>
    public string? EncodingName { get; private set; }

    /// <summary>Whether the request is for the gRPC layer, even if it will be rejected there.</summary>
    public static bool IsGrpc(ReadOnlySpan<byte> contentType) => contentType.StartsWith("application/grpc"u8);

    public void AddContentType(ReadOnlySpan<byte> value)
    {
        if (value.SequenceEqual("application/grpc"u8))
        {
            HasContentType = true;
            return;
        }

        if (IsGrpc(value) && value[Base.Length] is (byte)'+' or (byte)';')
        {
            HasContentType = true;
            Subtype = System.Text.Encoding.Latin1.GetString(value[(Base.Length + 1)..]);
            return;
        }

        _refusedContentType = System.Text.Encoding.Latin1.GetString(value);
    }

    public void AddTimeout(ReadOnlySpan<byte> value)
    {
        if (GrpcTimeout.TryParse(value, out var timeout, out var error))
        {
            Timeout = timeout;
            HasTimeout = true;
        }
        else
        {
            _error = new Status(StatusCode.Internal, $"malformed grpc-timeout: {error}");
        }
    }

    public void AddEncoding(ReadOnlySpan<byte> value)
    {
        if (value.SequenceEqual("identity"u8) || value.IsEmpty)
        {
            Encoding = MessageEncoding.Identity;
        }
        else if (value.SequenceEqual("gzip"u8))
        {
            Encoding = MessageEncoding.Gzip;
        }
        else
        {
            Encoding = MessageEncoding.Unknown;
            EncodingName = System.Text.Encoding.Latin1.GetString(value);
        }
    }

    /// <summary>Adds any other field. Only binary metadata can be invalid.</summary>
    public void AddOther(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (!BinaryMetadata.IsBinary(name))
        {
            return;
        }

        var bad = BinaryMetadata.FirstBadByte(value);
        if (bad >= 0)
        {
            _error = new Status(
                StatusCode.Internal,
                $"malformed binary metadata {GoText.Quote(value)} in header {GoText.Quote(name)}: "
                + $"illegal base64 data at input byte {bad}");
        }
    }

    /// <summary>Returns the response to invalid headers, or null if the call can continue.</summary>
    /// <param name="method">The request's <c>:method</c>.</param>
    public readonly HeaderRefusal? Check(ReadOnlySpan<byte> method)
    {
        if (!HasContentType)
        {
            var text = $"invalid gRPC request content-type {GoText.Quote(_refusedContentType ?? "")}";
            return new HeaderRefusal(415, new Status(StatusCode.InvalidArgument, text));
        }

        if (_error is { } error)
        {
            return new HeaderRefusal(400, error);
        }

        if (!method.SequenceEqual("POST"u8))
        {
            var text = $"Received a HEADERS frame with :method {GoText.Quote(method)} which should be POST";
            return new HeaderRefusal(405, new Status(StatusCode.Internal, text));
        }

        return HasTimeout && Timeout == TimeSpan.Zero ? new HeaderRefusal(200, GrpcErrors.DeadlineExceeded) : null;
    }
}
