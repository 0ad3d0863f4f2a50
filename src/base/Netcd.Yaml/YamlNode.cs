namespace Netcd.Yaml;

/// <summary>
/// A value in a YAML document, with the type that it has after Go has converted it to JSON. An alias shares the
/// contents of its anchor.
/// </summary>
/// <param name="Kind">The value's type.</param>
/// <param name="Text">The text of a scalar. Numbers are written as in JSON.</param>
public sealed record YamlNode(YamlKind Kind, string Text)
{
    /// <summary>The line on which the value starts, from 1.</summary>
    public long Line { get; init; } = 1;

    /// <summary>Its column, from 1.</summary>
    public long Column { get; init; } = 1;

    /// <summary>How a scalar is spelled; null if quotes or a tag make it a text.</summary>
    public string? Plain { get; init; }

    /// <summary>How the key of a member is spelled. Its name may differ: that of <c>y</c> is <c>true</c>.</summary>
    public string Key { get; init; } = "";

    /// <summary>The members of an object, by name: first its own, and then those merged with <c>&lt;&lt;</c>.</summary>
    public OrderedDictionary<string, YamlNode> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The items of an array.</summary>
    public IList<YamlNode> Items { get; } = [];

    /// <summary>Finds a member by name. The case does not matter, as in Go's decoder.</summary>
    public YamlNode? Find(string name) =>
        Members.TryGetValue(name, out var exact)
            ? exact
            : Members.FirstOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
