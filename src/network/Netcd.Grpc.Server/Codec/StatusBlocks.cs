using System.Globalization;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>Creates the header blocks of responses.</summary>
internal static class StatusBlocks
{
    private const string ContentType = "application/grpc";

    private static readonly HeaderBlock GzipHead = HeaderBlock.Encode(
        (":status", "200"), ("content-type", ContentType), ("grpc-encoding", "gzip"));

    /// <summary>
    /// Returns the response headers for a request with this content subtype. Clients that send compressed messages
    /// receive compressed ones, as from grpc-go.
    /// </summary>
    public static HeaderBlock Head(string? subtype, bool isGzip)
    {
        if (string.IsNullOrEmpty(subtype))
        {
            return isGzip ? GzipHead : HeaderBlock.GrpcHead;
        }

        var type = $"{ContentType}+{subtype}";
        return isGzip
            ? HeaderBlock.Encode((":status", "200"), ("content-type", type), ("grpc-encoding", "gzip"))
            : HeaderBlock.Encode((":status", "200"), ("content-type", type));
    }

    /// <summary>Returns the trailers that follow a message.</summary>
    public static HeaderBlock Trailers(Status status)
    {
        if (status.IsOK && status.Message.Length == 0)
        {
            return HeaderBlock.GrpcOk;
        }

        return HeaderBlock.Encode(
            ("grpc-status", Code(status)),
            ("grpc-message", StatusMessage.Encode(status.Message)));
    }

    /// <summary>Returns the headers of a response without a message.</summary>
    public static HeaderBlock TrailersOnly(Status status, string? subtype, int httpStatus = 200) => HeaderBlock.Encode(
        (":status", httpStatus.ToString(CultureInfo.InvariantCulture)),
        ("content-type", string.IsNullOrEmpty(subtype) ? ContentType : $"{ContentType}+{subtype}"),
        ("grpc-status", Code(status)),
        ("grpc-message", StatusMessage.Encode(status.Message)));

    private static string Code(Status status) => ((int)status.Code).ToString(CultureInfo.InvariantCulture);
}
