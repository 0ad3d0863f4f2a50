using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>
/// A node of an object's content that may be missing. Reading below a missing node, or one of another type, gives a
/// missing node again, so a path can be followed without a check at each step.
/// </summary>
public readonly struct ObjectPart(JsonNode? node)
{
    public JsonNode? Node => node;

    public bool Exists => node is not null;

    /// <summary>The text of a string, number or boolean; empty for other nodes.</summary>
    public string Text => node is JsonValue value ? value.ToString() : "";

    /// <summary>The value of an integer; 0 for other nodes.</summary>
    public long Number =>
        long.TryParse(Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : 0;

    public bool IsTrue => node is JsonValue && node.GetValueKind() == JsonValueKind.True;

    /// <summary>The elements of an array; empty for other nodes.</summary>
    public IEnumerable<ObjectPart> Items => node is JsonArray array ? array.Select(item => new ObjectPart(item)) : [];

    /// <summary>The members of an object, in their order; empty for other nodes.</summary>
    public IEnumerable<KeyValuePair<string, ObjectPart>> Members => node is JsonObject members
        ? members.Select(member => KeyValuePair.Create(member.Key, new ObjectPart(member.Value)))
        : [];

    /// <summary>The number of elements or members.</summary>
    public int Count => node switch
    {
        JsonArray array => array.Count,
        JsonObject members => members.Count,
        _ => 0,
    };

    public ObjectPart this[string name] =>
        new(node is JsonObject members && members.TryGetPropertyValue(name, out var member) ? member : null);

    /// <summary>Returns the text, or a replacement if the text is missing or empty.</summary>
    public string TextOr(string replacement) => Text is { Length: > 0 } text ? text : replacement;
}
