using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>A resource of the Kubernetes API: a built-in one, or one that a custom resource definition adds.</summary>
internal sealed record ApiResource
{
    public required string Kind { get; init; }

    /// <summary>The API group; empty for the core group.</summary>
    public required string Group { get; init; }

    public required string Version { get; init; }

    public required string Plural { get; init; }

    public required string Singular { get; init; }

    public required IReadOnlyList<string> ShortNames { get; init; }

    public required bool IsNamespaced { get; init; }

    /// <summary>The path of its objects below the registry's prefix, such as <c>services/specs</c>.</summary>
    public required string Place { get; init; }

    /// <summary>The columns of a custom resource; null for a built-in one.</summary>
    public IReadOnlyList<CustomColumn>? Columns { get; init; }

    /// <summary>All versions in the definition of a custom resource; empty for a built-in one.</summary>
    public IReadOnlyList<string> Versions { get; init; } = [];

    /// <summary>Whether only the keys and the first value describe the resource.</summary>
    public bool IsGuessed { get; init; }

    /// <summary>Whether <c>get all</c> includes it, for a custom resource.</summary>
    public bool IsInAll { get; init; }

    /// <summary>The name that kubectl uses in messages, such as <c>deployments.apps</c>.</summary>
    public string FullName => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>An object's name with its type, such as <c>deployment.apps/web</c>.</summary>
    public string NameOf(string name) =>
        Kind.ToLowerInvariant() + (Group.Length == 0 ? "" : $".{Group}") + $"/{name}";

    public static ApiResource Of(ResourceName name) => new()
    {
        Kind = name.Kind,
        Group = name.Group,
        Version = name.Version,
        Plural = name.Plural,
        Singular = name.Singular,
        ShortNames = name.ShortNames,
        IsNamespaced = name.IsNamespaced,
        Place = name.Place,
    };

    /// <param name="definition">A custom resource definition, in version v1 or v1beta1.</param>
    public static ApiResource Of(ObjectPart definition)
    {
        var spec = definition["spec"];
        var names = spec["names"];
        var version = spec["versions"].Items.FirstOrDefault(version => version["storage"].IsTrue);
        var columns = version["additionalPrinterColumns"] is { Exists: true } own
            ? own
            : spec["additionalPrinterColumns"];
        var (group, plural) = (spec["group"].Text, names["plural"].Text);
        return new ApiResource
        {
            Kind = names["kind"].Text,
            Group = group,
            Version = version["name"].TextOr(spec["version"].Text),
            Versions = spec["versions"].Count > 0
                ? [.. spec["versions"].Items.Select(one => one["name"].Text)]
                : [spec["version"].Text],
            Plural = plural,
            Singular = names["singular"].TextOr(names["kind"].Text.ToLowerInvariant()),
            ShortNames = [.. names["shortNames"].Items.Select(name => name.Text)],
            IsNamespaced = spec["scope"].Text != "Cluster",
            Place = $"{group}/{plural}",
            IsInAll = names["categories"].Items.Any(category => category.Text == "all"),
            Columns =
            [
                .. columns.Items.Select(column => new CustomColumn(
                    column["name"].Text, column["type"].Text, column["jsonPath"].TextOr(column["JSONPath"].Text),
                    column["priority"].Number > 0)),
            ],
        };
    }

    /// <summary>Says why an object cannot be one of this resource; null if it can.</summary>
    public string? FindMismatch(StoredObject stored, KindTable kinds)
    {
        if (IsGuessed)
        {
            return null;
        }

        if (stored.Kind != Kind)
        {
            return $"its kind is \"{stored.Kind}\", not \"{Kind}\"";
        }

        var inGroup = stored.ApiVersion.StartsWith($"{Group}/", StringComparison.Ordinal);
        var isKnown = Columns is not null
            ? inGroup && Versions.Contains(stored.ApiVersion[(Group.Length + 1)..])
            : kinds.Kinds.Contains((stored.ApiVersion, Kind))

                // The table lacks the future versions of an unfinished API, and the versions of what users add to it.
                || (inGroup && (Version.Contains('a', StringComparison.Ordinal)
                    || !kinds.Kinds.Contains((ApiVersion, Kind))));
        return isKnown ? null : $"there is no kind \"{Kind}\" in version \"{stored.ApiVersion}\"";
    }

    /// <summary>Whether kubectl finds the resource by this word: any of its names, with or without its group.</summary>
    public bool IsNamed(string word)
    {
        var parts = word.ToLowerInvariant().Split('.', 2);
        var isNamed = parts[0] == Plural || parts[0] == Singular || ShortNames.Contains(parts[0])
            || parts[0].Equals(Kind, StringComparison.OrdinalIgnoreCase);
        return isNamed && (parts.Length == 1 || $"{Version}.{Group}" == parts[1]
            || Group.StartsWith(parts[1], StringComparison.Ordinal));
    }
}
