using System.Text;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Cbor;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Protobuf;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes;

/// <summary>Writes objects as an API server stores them.</summary>
public static class ObjectWriter
{
    /// <summary>Returns the stored bytes of an object from <see cref="ObjectReader"/> or from a user's YAML.</summary>
    /// <param name="content">The object.</param>
    /// <param name="encoding">The encoding of the bytes.</param>
    /// <param name="kinds">The table of kinds.</param>
    /// <param name="release">The release to imitate: see <see cref="StoredObject.Release"/>.</param>
    /// <exception cref="ObjectFormatException">
    /// A field is unknown, or has a value of the wrong type. The message names it: <c>spec.containers[0].name</c>.
    /// </exception>
    public static byte[] Write(JsonObject content, ValueEncoding encoding, KindTable kinds, int? release = null)
    {
        ArgumentNullException.ThrowIfNull(content);
        ArgumentNullException.ThrowIfNull(kinds);
        var (apiVersion, kind) = (TextOf(content, "apiVersion"), TextOf(content, "kind"));
        var type = kinds.FindType(apiVersion, kind);
        switch (encoding)
        {
            case ValueEncoding.Protobuf:
                return ObjectEncoder.Write(
                    content, TypeOf(content, type, kinds), apiVersion, kind, release ?? ReleaseSpan.Newest);
            case ValueEncoding.Encrypted:
                throw new ObjectFormatException("only an API server can encrypt a value");
            default:
                // If an API server cannot read one value, it cannot list any object of that kind. In a custom
                // resource it silently drops each part of the metadata that has a wrong type, such as all labels.
                ObjectEncoder.Check(content, type ?? kinds.ObjectWithMetadata);
                return encoding == ValueEncoding.Cbor
                    ? CborEncoder.Write(content)
                    : Encoding.UTF8.GetBytes(ObjectJson.Compact(content) + "\n");
        }
    }

    // If the bytes did not match their kind, the reader has named all fields by their numbers.
    private static SchemaType TypeOf(JsonObject content, SchemaType? known, KindTable kinds) =>
        known is not null && !known.Fields.Any(field => content.ContainsKey($"{field.Number}"))
            ? known
            : content.ContainsKey("1") ? kinds.AnyObject : kinds.ObjectWithMetadata;

    private static string TextOf(JsonObject content, string name) =>
        content[name] is JsonValue value && value.TryGetValue(out string? text) && text.Length > 0
            ? text
            : throw new ObjectFormatException($"{name}: must be text");
}
