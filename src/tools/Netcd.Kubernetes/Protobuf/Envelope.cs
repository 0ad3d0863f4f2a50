using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// The message around a stored object (<c>runtime.Unknown</c>): API version, kind, and the object's own bytes.
/// </summary>
internal sealed record Envelope(string ApiVersion, string Kind, ReadOnlyMemory<byte> Content)
{
    /// <summary>The four bytes before the message.</summary>
    public static ReadOnlySpan<byte> Mark => "k8s\0"u8;

    /// <param name="value">A value that begins with the mark.</param>
    /// <exception cref="ProtoException">The bytes are damaged, or encoded in a way that no API server uses.</exception>
    public static Envelope Read(ReadOnlyMemory<byte> value)
    {
        var message = value[Mark.Length..];
        var reader = new ProtoReader(message.Span);
        var (apiVersion, kind) = ("", "");
        var content = ReadOnlyMemory<byte>.Empty;
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    (apiVersion, kind) = ReadType(reader.ReadBytes(wireType));
                    break;
                case 2:
                    var length = reader.ReadBytes(wireType).Length;
                    content = message.Slice(reader.Position - length, length);
                    break;
                case 3 when !reader.ReadBytes(wireType).IsEmpty:
                    throw new ProtoException("the object is compressed");
                case 3:
                    break;
                case 4:
                    reader.ReadBytes(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return kind.Length > 0
            ? new Envelope(apiVersion, kind, content)
            : throw new ProtoException("the object has no kind");
    }

    private static (string ApiVersion, string Kind) ReadType(ReadOnlySpan<byte> message)
    {
        var reader = new ProtoReader(message);
        var (apiVersion, kind) = ("", "");
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    apiVersion = GoString.Of(reader.ReadBytes(wireType));
                    break;
                case 2:
                    kind = GoString.Of(reader.ReadBytes(wireType));
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return (apiVersion, kind);
    }
}
