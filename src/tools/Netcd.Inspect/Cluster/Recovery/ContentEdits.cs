using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>Changes parts of an object that may be missing.</summary>
internal static class ContentEdits
{
    public static void Remove(this ObjectPart part, params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            (part.Node as JsonObject)?.Remove(name);
        }
    }

    /// <summary>Removes elements of a list, and the list if none is left.</summary>
    public static void RemoveItems(this ObjectPart part, string list, Func<ObjectPart, bool> isUnwanted)
    {
        (part[list].Node as JsonArray)?.RemoveAll(item => isUnwanted(new ObjectPart(item)));
        part.RemoveIfEmpty(list);
    }

    public static void RemoveIfEmpty(this ObjectPart part, string name)
    {
        if (part[name].Count == 0)
        {
            part.Remove(name);
        }
    }

    /// <summary>Sets a member, if the part is an object.</summary>
    public static void Set(this ObjectPart part, string name, JsonNode? value)
    {
        if (part.Node is JsonObject members)
        {
            members[name] = value;
        }
    }

    /// <summary>Sets a member further down, and creates its parents. Null removes it.</summary>
    public static void SetAt(this ObjectPart part, string[] path, JsonNode? value)
    {
        foreach (var name in path[..^1])
        {
            if (value is not null && !part[name].Exists)
            {
                part.Set(name, new JsonObject());
            }

            part = part[name];
        }

        if (value is null)
        {
            part.Remove(path[^1]);
            return;
        }

        part.Set(path[^1], value);
    }

    /// <summary>
    /// Whether a client has set a field of the specification, and not the API server or the scheduler. Returns null if
    /// the object does not record that.
    /// </summary>
    public static bool? IsSetByClient(this ObjectPart content, string field) =>
        content["metadata"]["managedFields"] is { Count: > 0 } managers
            ? managers.Items.Any(manager => Has(manager["fieldsV1"]["f:spec"], $"f:{field}"))
            : null;

    private static bool Has(ObjectPart fields, string name) =>
        fields.Members.Any(member => member.Key == name || Has(member.Value, name));
}
