using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Cbor;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Protobuf;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes;

/// <summary>Reads values that an API server stored.</summary>
public static class ObjectReader
{
    /// <summary>
    /// Reads the object in a value. Returns null if no API server wrote the value, or if it is damaged. No bytes cause
    /// an exception, and time and memory grow only with their length.
    /// </summary>
    public static StoredObject? Read(ReadOnlyMemory<byte> value, KindTable kinds) => Decode(value, kinds, out _);

    /// <summary>
    /// Reads the object in a value like <see cref="Read"/>, and checks it like <see cref="FindDamage"/>.
    /// </summary>
    public static StoredObject? ReadChecked(ReadOnlyMemory<byte> value, KindTable kinds, out string? damage)
    {
        var stored = Decode(value, kinds, out damage);
        damage ??= stored is null ? null : ObjectDamage.Find(stored, kinds);
        return stored;
    }

    /// <summary>
    /// Says why an API server cannot decode a value. Returns null if it can, and if the value is encrypted. The text
    /// may contain stored names, so escape it for a terminal.
    /// </summary>
    public static string? FindDamage(ReadOnlyMemory<byte> value, KindTable kinds)
    {
        ReadChecked(value, kinds, out var damage);
        return damage;
    }

    /// <summary>
    /// Reads only what lists need: kind, name, namespace, labels and owners. It is as safe as <see cref="Read"/>,
    /// but does not notice damage after the metadata.
    /// </summary>
    public static ObjectHeader? ReadHeader(ReadOnlyMemory<byte> value, KindTable kinds)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        var bytes = value.Span;
        if (EncryptionLabel.Read(bytes) is { } label)
        {
            return new ObjectHeader { Encoding = ValueEncoding.Encrypted, Encryption = label };
        }

        try
        {
            if (bytes is [(byte)'{', ..])
            {
                return HeaderReader.ReadJson(bytes);
            }

            if (!bytes.StartsWith(Envelope.Mark))
            {
                return Read(value, kinds) is { Content: { } content } stored
                    ? HeaderReader.OfContent(content, stored.Encoding)
                    : null;
            }

            var envelope = Envelope.Read(value);
            var type = kinds.FindType(envelope.ApiVersion, envelope.Kind);
            var header = new ObjectHeader
            {
                Encoding = ValueEncoding.Protobuf, ApiVersion = envelope.ApiVersion, Kind = envelope.Kind,
            };
            return type is null || type.Find("metadata") is { Number: 1, TypeName: KindTable.MetadataType }
                ? HeaderReader.ReadProtobuf(envelope.Content.Span, header)
                : header;
        }
        catch (Exception problem) when (problem is ProtoException or InvalidDataException)
        {
            return null;
        }
    }

    private static StoredObject? Decode(ReadOnlyMemory<byte> value, KindTable kinds, out string? damage)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        damage = null;
        var bytes = value.Span;
        if (EncryptionLabel.Read(bytes) is { } label)
        {
            return new StoredObject { Encoding = ValueEncoding.Encrypted, Encryption = label };
        }

        try
        {
            return bytes switch
            {
                _ when bytes.StartsWith(Envelope.Mark) => ReadProtobuf(Envelope.Read(value), kinds, out damage),
                [(byte)'{', ..] => JsonValues.TryRead(bytes, out var json)
                    ? FromJson(json, ValueEncoding.Json, out damage)
                    : Refuse("the JSON is not valid", out damage),
                _ when bytes.StartsWith(CborDecoder.Mark) =>
                    FromJson(CborDecoder.Read(bytes), ValueEncoding.Cbor, out damage),
                _ => Refuse("the value is neither protobuf nor JSON nor CBOR", out damage),
            };
        }
        catch (Exception problem) when (problem is ProtoException or InvalidDataException)
        {
            return Refuse(problem.Message, out damage);
        }
    }

    private static StoredObject? Refuse(string reason, out string? damage)
    {
        damage = reason;
        return null;
    }

    private static StoredObject? ReadProtobuf(Envelope envelope, KindTable kinds, out string? damage)
    {
        damage = null;
        if (kinds.FindType(envelope.ApiVersion, envelope.Kind) is { } type
            && ReadAs(envelope, type, out damage) is { } known)
        {
            return known with { IsKnownKind = true };
        }

        // Nearly all other kinds have metadata in field 1.
        var stored = ReadAs(envelope, kinds.ObjectWithMetadata, out var problem)
            ?? ReadAs(envelope, kinds.AnyObject, out _);
        damage ??= stored is null ? problem : null;
        return stored;
    }

    private static StoredObject? ReadAs(Envelope envelope, SchemaType type, out string? damage)
    {
        damage = null;
        var decoder = new ObjectDecoder(envelope.Content.Length);
        try
        {
            var content = decoder.Read(
                envelope.Content.Span, type, ("apiVersion", envelope.ApiVersion), ("kind", envelope.Kind));
            return new StoredObject
            {
                Encoding = ValueEncoding.Protobuf,
                ApiVersion = envelope.ApiVersion,
                Kind = envelope.Kind,
                Content = content,
                Release = decoder.Release == ReleaseSpan.Newest ? null : decoder.Release,
                HidesRemovedFields = decoder.HidesRemovedFields,
            };
        }
        catch (Exception problem) when (problem is ProtoException or InvalidDataException)
        {
            return Refuse(decoder.Place is "" ? problem.Message : $"{decoder.Place}: {problem.Message}", out damage);
        }
    }

    private static StoredObject? FromJson(JsonNode? json, ValueEncoding encoding, out string? damage)
    {
        damage = null;
        return json is JsonObject content
            && TextOf(content, "apiVersion") is { } apiVersion
            && TextOf(content, "kind") is { } kind
            ? new StoredObject
            {
                Encoding = encoding, ApiVersion = apiVersion, Kind = kind, IsKnownKind = true, Content = content,
            }
            : Refuse("the object has no apiVersion or no kind", out damage);
    }

    private static string? TextOf(JsonObject content, string name) =>
        content[name] is JsonValue value && value.TryGetValue(out string? text) && text.Length > 0 ? text : null;
}
