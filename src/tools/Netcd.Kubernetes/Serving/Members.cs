using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Serving;

/// <summary>Reads and moves members of objects. A node that is missing or is not an object has no members.</summary>
internal static class Members
{
    public static JsonNode? At(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            node = (node as JsonObject)?[name];
        }

        return node;
    }

    /// <summary>Returns the text of a string; empty for other nodes.</summary>
    public static string Text(this JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out string? text) ? text : "";

    /// <summary>Returns the objects in a list.</summary>
    public static IEnumerable<JsonObject> Objects(this JsonNode? node) =>
        (node as JsonArray)?.OfType<JsonObject>() ?? [];

    /// <summary>Removes a member, and returns its value.</summary>
    public static JsonNode? Take(this JsonNode? node, string name)
    {
        var value = node.At(name);
        (node as JsonObject)?.Remove(name);
        return value;
    }

    /// <summary>Sets a member unless the value is null.</summary>
    public static void Put(this JsonNode? node, string name, JsonNode? value)
    {
        if (node is JsonObject members && value is not null)
        {
            members[name] = value;
        }
    }

    /// <summary>Sets a member unless it has a value.</summary>
    public static void Default(this JsonNode? node, string name, JsonNode? value) =>
        node.Put(name, node.At(name) is null ? value : null);

    public static void Rename(this JsonNode? node, string name, string newName) => node.Put(newName, node.Take(name));

    /// <summary>Returns a member that is an object, and adds it if there is none.</summary>
    public static JsonObject Open(this JsonObject node, string name) =>
        node[name] as JsonObject ?? (JsonObject)(node[name] = new JsonObject());

    /// <summary>Moves members into a new object.</summary>
    public static JsonObject Gather(this JsonNode? node, params ReadOnlySpan<string> names)
    {
        var gathered = new JsonObject();
        foreach (var name in names)
        {
            gathered.Put(name, node.Take(name));
        }

        return gathered;
    }
}
