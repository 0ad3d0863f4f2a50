using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Protobuf;

namespace Netcd.Kubernetes;

/// <summary>Reads the metadata of stored objects without the rest.</summary>
internal static class HeaderReader
{
    /// <param name="content">An object's bytes, with its metadata in field 1.</param>
    /// <param name="header">The information from the envelope.</param>
    public static ObjectHeader ReadProtobuf(ReadOnlySpan<byte> content, ObjectHeader header)
    {
        var reader = new ProtoReader(content);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                return ReadMetadata(reader.ReadBytes(wireType), header);
            }

            reader.Skip(wireType);
        }

        return header;
    }

    /// <summary>Returns null if the value is not an object in JSON.</summary>
    public static ObjectHeader? ReadJson(ReadOnlySpan<byte> value)
    {
        using var document = JsonValues.Parse(value);
        if (document is null || JsonValues.Pick(document.RootElement, "apiVersion", "kind") is not { } content)
        {
            return null;
        }

        content["metadata"] = JsonValues.Find(document.RootElement, "metadata") is { } metadata
            ? JsonValues.Pick(
                metadata, "name", "namespace", "uid", "creationTimestamp", "labels", "ownerReferences")
            : null;
        return OfContent(content, ValueEncoding.Json);
    }

    /// <summary>Returns null if the content has no API version or no kind.</summary>
    public static ObjectHeader? OfContent(JsonObject content, ValueEncoding encoding)
    {
        var header = new ObjectHeader
        {
            Encoding = encoding, ApiVersion = TextOf(content, "apiVersion"), Kind = TextOf(content, "kind"),
        };
        if (header.ApiVersion.Length == 0 || header.Kind.Length == 0)
        {
            return null;
        }

        return content["metadata"] is not JsonObject metadata ? header : header with
        {
            Name = TextOf(metadata, "name"),
            Namespace = TextOf(metadata, "namespace"),
            Uid = TextOf(metadata, "uid"),
            Created = TimeOf(TextOf(metadata, "creationTimestamp")),
            Labels = metadata["labels"] is JsonObject labels
                ? labels.ToDictionary(label => label.Key, label => TextOf(labels, label.Key), StringComparer.Ordinal)
                : header.Labels,
            Owners = metadata["ownerReferences"] is JsonArray owners
                ? [.. owners.OfType<JsonObject>().Select(ReadOwner)]
                : [],
        };
    }

    private static ObjectOwner ReadOwner(JsonObject owner) => new(
        TextOf(owner, "apiVersion"),
        TextOf(owner, "kind"),
        TextOf(owner, "name"),
        TextOf(owner, "uid"),
        owner["controller"] is JsonValue value && value.TryGetValue(out bool isController) && isController);

    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    private static string TextOf(JsonObject content, string name) =>
        content[name] is JsonValue value && value.TryGetValue(out string? text) ? text : "";

    private static ObjectHeader ReadMetadata(ReadOnlySpan<byte> metadata, ObjectHeader header)
    {
        var (name, space, uid) = ("", "", "");
        DateTimeOffset? created = null;
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        var owners = new List<ObjectOwner>();
        var reader = new ProtoReader(metadata);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    name = GoString.Of(reader.ReadBytes(wireType));
                    break;
                case 3:
                    space = GoString.Of(reader.ReadBytes(wireType));
                    break;
                case 5:
                    uid = GoString.Of(reader.ReadBytes(wireType));
                    break;
                case 8:
                    created = SpecialValues.ReadTimestamp(reader.ReadBytes(wireType));
                    break;
                case 11:
                    var label = ReadTexts(reader.ReadBytes(wireType), out _);
                    labels[label[1]] = label[2];
                    break;
                case 13:
                    var owner = ReadTexts(reader.ReadBytes(wireType), out var isController);
                    owners.Add(new ObjectOwner(owner[5], owner[1], owner[3], owner[4], isController));
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return header with
        {
            Name = name,
            Namespace = space,
            Uid = uid,
            Created = created,
            Labels = labels,
            Owners = owners,
        };
    }

    // Returns a small message's texts by field number, up to 5. In owner references, field 6 is the controller flag.
    private static string[] ReadTexts(ReadOnlySpan<byte> message, out bool isController)
    {
        string[] texts = ["", "", "", "", "", ""];
        isController = false;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field < texts.Length)
            {
                texts[field] = GoString.Of(reader.ReadBytes(wireType));
            }
            else if (field == 6)
            {
                isController = reader.ReadBool(wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return texts;
    }
}
