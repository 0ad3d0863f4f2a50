using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Protobuf;

namespace Netcd.Kubernetes.Traces;

/// <summary>Reads what one revision of an object says about its writer.</summary>
internal static class WriterName
{
    private const int MetadataField = 1;
    private const int ManagedFieldsField = 17;
    private const int ManagerField = 1;
    private const int TimeField = 4;

    /// <summary>
    /// Returns the entries of <c>managedFields</c>, or else the holder of a lease or the source of an event.
    /// </summary>
    /// <returns>An empty list if the value names no writer, or is not a readable object.</returns>
    public static List<(string Name, DateTimeOffset? Time)> AllOf(ReadOnlyMemory<byte> value, KindTable kinds)
    {
        List<(string Name, DateTimeOffset? Time)> managers = [];
        bool needsContent;
        try
        {
            needsContent = value.Span switch
            {
                [(byte)'{', ..] => ReadJson(value.Span, managers),
                var bytes when bytes.StartsWith(Envelope.Mark) => ReadProtobuf(Envelope.Read(value), managers),
                _ => true,
            };
        }
        catch (Exception problem) when (problem is ProtoException or InvalidDataException)
        {
            return [];
        }

        managers.RemoveAll(IsNameless);
        return managers.Count == 0 && needsContent ? OfContent(ObjectReader.Read(value, kinds)?.Content) : managers;
    }

    private static bool IsNameless((string Name, DateTimeOffset? Time) manager) => manager.Name.Length == 0;

    // These two read only the managers, which takes a fraction of the time for the whole object. They return whether
    // the kind names its writer in other fields too.
    private static bool ReadProtobuf(Envelope envelope, List<(string, DateTimeOffset?)> managers)
    {
        var reader = new ProtoReader(Field(envelope.Content.Span, MetadataField));
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == ManagedFieldsField)
            {
                var entry = reader.ReadBytes(wireType);
                managers.Add(
                    (GoString.Of(Field(entry, ManagerField)), SpecialValues.ReadTimestamp(Field(entry, TimeField))));
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return NamesWriter(envelope.Kind);
    }

    private static bool ReadJson(ReadOnlySpan<byte> value, List<(string, DateTimeOffset?)> managers)
    {
        using var document = JsonValues.Parse(value);
        if (document is null)
        {
            return false;
        }

        if (Member(document.RootElement, "metadata") is { } metadata
            && Member(metadata, "managedFields") is { ValueKind: JsonValueKind.Array } entries)
        {
            managers.AddRange(entries.EnumerateArray()
                .Select(static entry => (Text(entry, "manager"), TimeOf(Text(entry, "time")))));
        }

        return NamesWriter(Text(document.RootElement, "kind"));
    }

    private static bool NamesWriter(string kind) => kind is "Lease" or "Event";

    private static List<(string Name, DateTimeOffset? Time)> OfContent(JsonObject? content)
    {
        var entries = Member(Member(content, "metadata"), "managedFields") as JsonArray ?? [];
        string[] others =
        [
            Text(Member(content, "spec"), "holderIdentity"), Text(content, "reportingComponent"),
            Text(content, "reportingController"), Text(Member(content, "source"), "component"),
        ];
        var managers = entries.Select(static entry => (Text(entry, "manager"), TimeOf(Text(entry, "time")))).ToList();
        managers.RemoveAll(IsNameless);
        return managers.Count == 0 && Array.Find(others, static name => name.Length > 0) is { } other
            ? [(other, null)]
            : managers;
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number)
    {
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == number)
            {
                return reader.ReadBytes(wireType);
            }

            reader.Skip(wireType);
        }

        return [];
    }

    private static JsonNode? Member(JsonNode? node, string name) => (node as JsonObject)?[name];

    private static JsonElement? Member(JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object ? JsonValues.Find(element, name) : null;

    private static string Text(JsonNode? node, string name) =>
        Member(node, name) is JsonValue value && value.TryGetValue(out string? text) ? text : "";

    private static string Text(JsonElement element, string name) =>
        Member(element, name) is { } member ? JsonValues.TextOf(member) : "";

    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
