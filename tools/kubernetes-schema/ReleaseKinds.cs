namespace Netcd.KubernetesSchema;

/// <summary>The kinds, types and resources of one release of Kubernetes.</summary>
/// <param name="minor">The release's second number, such as 24 for 1.24.</param>
/// <param name="packages">The packages of its four repositories.</param>
internal sealed class ReleaseKinds(int minor, IReadOnlyList<SourcePackage> packages)
{
    // Types that JSON does not represent as an object with their fields.
    private static readonly Dictionary<string, string> SpecialTypes = new(StringComparer.Ordinal)
    {
        ["meta/v1.Time"] = "time",
        ["meta/v1.MicroTime"] = "microtime",
        ["meta/v1.Duration"] = "duration",
        ["meta/v1.FieldsV1"] = "json",
        ["api/resource.Quantity"] = "quantity",
        ["util/intstr.IntOrString"] = "int-or-string",
        ["pkg/runtime.RawExtension"] = "json",
        ["apiextensions/v1.JSON"] = "json",
        ["apiextensions/v1beta1.JSON"] = "json",
    };

    private readonly Dictionary<string, SourcePackage> _packages =
        packages.ToDictionary(package => package.Name, StringComparer.Ordinal);

    public int Minor => minor;

    /// <summary>The names of all kinds with their packages, such as <c>apps/v1.Deployment</c>.</summary>
    public IEnumerable<string> Kinds => packages.SelectMany(package =>
        package.Messages.Keys.Where(name => IsKind(package, name)).Select(name => $"{package.Name}.{name}"));

    /// <summary>Describes the message with a name such as <c>core/v1.PodSpec</c>.</summary>
    public TableType Describe(string fullName)
    {
        var dot = fullName.IndexOf('.', StringComparison.Ordinal);
        var (package, name) = (_packages[fullName[..dot]], fullName[(dot + 1)..]);
        var isEither = name.StartsWith("JSONSchemaPropsOr", StringComparison.Ordinal) || fullName == "meta/v1.Fields";
        return new TableType(
            package.Name,
            package.ApiVersion,
            IsKind(package, name) ? "kind" : isEither ? "either" : "type",
            name,
            [.. package.Messages[name].Fields.Select(field => Describe(package, name, field, isEither))]);
    }

    private static bool IsKind(SourcePackage package, string name) =>
        package.ApiVersion.Length > 0
        && package.Structs.TryGetValue(name, out var type) && type.IsKind
        && !name.EndsWith("List", StringComparison.Ordinal);

    private (SourcePackage Package, string Type) Resolve(SourcePackage from, string type)
    {
        var dot = type.LastIndexOf('.');
        return dot < 0 ? (from, type) : (_packages[SourcePackage.ShortName(type[..dot])], type[(dot + 1)..]);
    }

    // A Go slice that protobuf wraps in a message.
    private static bool IsTextList(SourcePackage package, string type) =>
        !package.Structs.ContainsKey(type)
        && package.Messages[type].Fields is [{ Number: 1, Type: "string", Shape: "[]" }];

    /// <summary>Returns each resource in its best version.</summary>
    public IEnumerable<TableResource> Resources()
    {
        var resources = packages
            .Where(package => package.ApiVersion.Length > 0 && package.Name != "extensions/v1beta1")
            .SelectMany(package =>
                package.Structs.Values.Where(IsResource).Select(type => (package.ApiVersion, Type: type)))
            .GroupBy(one => (Group: GroupOf(one.ApiVersion), one.Type.Name))
            .Select(versions => versions.MaxBy(one => Rank(one.ApiVersion)));
        foreach (var (apiVersion, type) in resources)
        {
            var plural = ResourceFacts.Plural(type.Name);
            var scope = type.ClientMarkers.Contains("nonNamespaced", StringComparer.Ordinal) ? "cluster" : "namespaced";
            var shortNames = ResourceFacts.ShortNames.GetValueOrDefault(plural, "-");
            var place = ResourceFacts.Places.GetValueOrDefault(plural, plural);
            yield return new TableResource(
                GroupOf(apiVersion), type.Name,
                $"resource {plural} {type.Name} {apiVersion} {scope} {shortNames} {place}");
        }
    }

    private static bool IsResource(GoStruct type) =>
        type.IsKind && type.ClientMarkers.Contains("", StringComparer.Ordinal)
        && !type.ClientMarkers.Any(marker =>
            marker == "noVerbs" || marker.StartsWith("onlyVerbs", StringComparison.Ordinal))
        && !ResourceFacts.Computed.Contains(type.Name);

    private static string GroupOf(string apiVersion) =>
        apiVersion.Contains('/', StringComparison.Ordinal) ? apiVersion.Split('/')[0] : "";

    // Ranks stable versions above beta and alpha ones, and later versions above earlier ones.
    private static int Rank(string apiVersion)
    {
        var version = apiVersion.Split('/')[^1];
        var stability = version.Contains("alpha", StringComparison.Ordinal) ? 0
            : version.Contains("beta", StringComparison.Ordinal) ? 1 : 2;
        return (stability * 1000) + int.Parse(version[(version.LastIndexOfAny(['v', 'a']) + 1)..]);
    }

    private TableField Describe(SourcePackage package, string message, ProtoField field, bool isEither)
    {
        if (StructOf(package, message) is not { } type || !type.Fields.TryGetValue(field.Number, out var go))
        {
            throw new InvalidDataException($"{package.Name}.{message} has no Go field with number {field.Number}");
        }

        var name = isEither ? "-" : go.JsonName.Length > 0 ? go.JsonName : ".";
        var omits = go.OmitsZero ? "??" : go.OmitsEmpty ? "?" : "";
        var pointer = go.IsPointer && field.Shape.Length == 0 ? "*" : "";
        return new TableField(field.Number, name, omits, pointer + field.Shape, TypeName(package, field.Type));
    }

    // Some types of older versions are defined as the type of the same name in version 1.
    private GoStruct? StructOf(SourcePackage package, string name) =>
        package.Structs.GetValueOrDefault(name)
        ?? _packages.GetValueOrDefault($"{package.Name.Split('/')[0]}/v1")?.Structs.GetValueOrDefault(name);

    private string TypeName(SourcePackage package, string type)
    {
        if (char.IsLower(type.Split('.')[^1][0]))
        {
            return type;
        }

        var (target, name) = Resolve(package, type);
        return SpecialTypes.TryGetValue($"{target.Name}.{name}", out var special) ? special
            : IsTextList(target, name) ? "texts"
            : $"{target.Name}.{name}";
    }
}
