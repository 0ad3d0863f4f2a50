namespace Netcd.Daemon.Flags;

/// <summary>
/// A value in the configuration file, with the type that it has after etcd has converted YAML to JSON.
/// </summary>
/// <param name="Kind">The value's type.</param>
/// <param name="Text">The text of a scalar. Numbers are written as in JSON.</param>
internal sealed record ConfigNode(ConfigKind Kind, string Text)
{
    /// <summary>The line on which the value starts, from 1.</summary>
    public long Line { get; init; } = 1;

    /// <summary>The members of an object, by name. The last of several equal names counts.</summary>
    public Dictionary<string, ConfigNode> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The items of an array.</summary>
    public List<ConfigNode> Items { get; } = [];

    /// <summary>Finds a member by name. The case does not matter, as in Go's decoder.</summary>
    public ConfigNode? Find(string name) =>
        Members.TryGetValue(name, out var exact)
            ? exact
            : Members.FirstOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
