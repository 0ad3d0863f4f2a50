namespace Netcd.Inspect.Cluster.Objects;

/// <summary>Formats parts of objects for table cells, like kubectl.</summary>
public static class CellText
{
    public const string None = "<none>";
    public const string Unset = "<unset>";

    /// <summary>Formats labels as k=v,k=v.</summary>
    public static string Labels(ObjectPart labels) =>
        labels.Count == 0 ? None : string.Join(',', Sorted(labels).Select(label => $"{label.Key}={label.Value.Text}"));

    /// <summary>Formats a label selector with its matchLabels and matchExpressions on one line.</summary>
    public static string Selector(ObjectPart selector)
    {
        var requirements = Sorted(selector["matchLabels"])
            .Select(label => (label.Key, Text: $"{label.Key}={label.Value.Text}"))
            .Concat(selector["matchExpressions"].Items.Select(item => (item["key"].Text, Expression(item))))
            .OrderBy(requirement => requirement.Item1, StringComparer.Ordinal)
            .Select(requirement => requirement.Item2);
        return string.Join(',', requirements) is { Length: > 0 } text ? text : None;
    }

    public static string Containers(ObjectPart podSpec) =>
        string.Join(',', podSpec["containers"].Items.Select(container => container["name"].Text));

    public static string Images(ObjectPart podSpec) =>
        string.Join(',', podSpec["containers"].Items.Select(container => container["image"].Text));

    /// <summary>Returns the first few texts, and how many more there are.</summary>
    public static string First(IEnumerable<string> texts, int most, string empty, string separator = ",")
    {
        var all = texts.ToList();
        var first = string.Join(separator, all.Take(most));
        return all.Count > most ? $"{first} + {all.Count - most} more..." : first is "" ? empty : first;
    }

    /// <summary>Joins an address and a port. An IPv6 address is put in brackets.</summary>
    public static string HostPort(string host, string port) =>
        host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";

    /// <summary>Formats a boolean like Go. A missing one has the API's default, which is usually false.</summary>
    public static string Bool(ObjectPart value, bool initial = false) =>
        (value.Exists ? value.IsTrue : initial) ? "true" : "false";

    public static string AccessModes(ObjectPart modes)
    {
        var given = modes.Items.Select(mode => mode.Text).ToHashSet(StringComparer.Ordinal);
        return string.Join(
            ',',
            new[]
            {
                ("ReadWriteOnce", "RWO"),
                ("ReadOnlyMany", "ROX"),
                ("ReadWriteMany", "RWX"),
                ("ReadWriteOncePod", "RWOP"),
            }.Where(mode => given.Contains(mode.Item1)).Select(mode => mode.Item2));
    }

    private static IEnumerable<KeyValuePair<string, ObjectPart>> Sorted(ObjectPart members) =>
        members.Members.OrderBy(member => member.Key, StringComparer.Ordinal);

    private static string Expression(ObjectPart item)
    {
        var values = string.Join(',', item["values"].Items.Select(value => value.Text).Order(StringComparer.Ordinal));
        return item["operator"].Text switch
        {
            "In" => $"{item["key"].Text} in ({values})",
            "NotIn" => $"{item["key"].Text} notin ({values})",
            "DoesNotExist" => $"!{item["key"].Text}",
            _ => item["key"].Text,
        };
    }
}
