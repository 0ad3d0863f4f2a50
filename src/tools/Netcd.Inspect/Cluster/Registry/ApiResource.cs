using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>A resource of the Kubernetes API: a built-in one, or one that a custom resource definition adds.</summary>
public sealed record ApiResource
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

    /// <summary>The versions in which a custom resource is served, the one that kubectl prefers first.</summary>
    public IReadOnlyList<ServedVersion> Served { get; init; } = [];

    /// <summary>Whether only a webhook can convert between the versions of a custom resource.</summary>
    public bool NeedsWebhook { get; init; }

    /// <summary>The version to show a custom resource in; null to show it as it is stored.</summary>
    public string? WantedVersion { get; init; }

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

    /// <summary>The start of the objects' keys below the registry's prefix.</summary>
    /// <param name="space">The namespace; empty for all namespaces.</param>
    public string FolderOf(string space) => IsNamespaced && space.Length > 0 ? $"{Place}/{space}/" : $"{Place}/";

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
            Columns = ServedVersion.ColumnsOf(spec, version),
            Served = ServedVersion.AllOf(spec),
            NeedsWebhook = spec["conversion"]["strategy"].TextOr("None") != "None",
        };
    }

    /// <summary>
    /// Returns the resource in the version that a word names, or else in the one that kubectl prefers.
    /// </summary>
    public ApiResource AsServed(string word)
    {
        var named = word.ToLowerInvariant().Split('.', 2) is [_, var rest] ? VersionIn(rest) : null;
        return Served.FirstOrDefault(one => named is null || one.Name == named) is { } served
            ? this with { WantedVersion = served.Name, Columns = NeedsWebhook ? Columns : served.Columns }
            : this;
    }

    /// <summary>Says why an object cannot be the one of this resource that its key names; null if it can.</summary>
    public string? FindMismatch(StoredObject stored, string space, string name, KindTable kinds)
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
        return isKnown
            ? FindWrongName(new ObjectPart(stored.Content)["metadata"], space, name)
            : $"there is no kind \"{Kind}\" in version \"{stored.ApiVersion}\"";
    }

    /// <summary>Whether kubectl finds the resource by this word: any of its names, with or without its group.</summary>
    public bool IsNamed(string word)
    {
        var parts = word.ToLowerInvariant().Split('.', 2);
        var isNamed = parts[0] == Plural || parts[0] == Singular || ShortNames.Contains(parts[0])
            || parts[0].Equals(Kind, StringComparison.OrdinalIgnoreCase);
        return isNamed && (parts.Length == 1 || VersionIn(parts[1]) is not null
            || Group.StartsWith(parts[1], StringComparison.Ordinal));
    }

    private string? VersionIn(string versionAndGroup) => Served.Select(static one => one.Name).Append(Version)
        .FirstOrDefault(version => $"{version}.{Group}" == versionAndGroup);

    private string? FindWrongName(ObjectPart metadata, string space, string name) =>
        (metadata["name"].Text, metadata["namespace"].Text) switch
        {
            ("", _) => "the object has no name",
            _ when Columns is null => null,
            var (own, _) when own != name => $"its name is \"{own}\", but its key has \"{name}\"",
            (_, { Length: > 0 } own) when IsNamespaced && own != space =>
                $"its namespace is \"{own}\", but its key has \"{space}\"",
            _ => null,
        };
}
