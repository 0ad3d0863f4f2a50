using System.Text.Json.Nodes;
using Netcd.Kubernetes.Protobuf;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Serving;

/// <summary>Drops the fields that Kubernetes has removed, because kubectl refuses an object that has one.</summary>
internal static class RemovedFields
{
    /// <summary>Adds a note for each dropped field that was not empty.</summary>
    public static void Drop(JsonObject content, SchemaType type, List<string> notes) =>
        Drop(content, type, FieldPath.Root, notes);

    private static void Drop(JsonObject content, SchemaType type, FieldPath path, List<string> notes)
    {
        foreach (var field in type.Fields)
        {
            if (field.IsInline)
            {
                Drop(content, field.Type!, path, notes);
            }
            else if (field.IsRemoved)
            {
                if (content.Take(field.Name) is not (null or JsonObject { Count: 0 }))
                {
                    notes.Add(
                        $"{path.Field(field.Name)} is left out: only Kubernetes up to 1.{field.Releases.Last} has it");
                }
            }
            else if (field.Type is { IsEither: false } inner && content[field.Name] is { } value)
            {
                foreach (var part in PartsOf(value, field.Shape))
                {
                    Drop(part, inner, path.Field(field.Name), notes);
                }
            }
        }
    }

    private static IEnumerable<JsonObject> PartsOf(JsonNode value, SchemaShape shape) => value switch
    {
        JsonObject entries when shape == SchemaShape.Map =>
            entries.Select(static entry => entry.Value).OfType<JsonObject>(),
        JsonObject one => [one],
        _ => value.Objects(),
    };
}
