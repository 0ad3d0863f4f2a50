namespace Netcd.MethodTables.Schema;

/// <summary>The types and methods of all .proto files.</summary>
internal sealed class ApiSchema
{
    private readonly Dictionary<string, DeclaredType> _types;

    public ApiSchema(IEnumerable<(string Path, string Text)> files)
    {
        List<DeclaredType> types = [];
        List<DeclaredMethod> methods = [];
        foreach (var (path, text) in files)
        {
            new DeclarationReader(types, methods).Read(path, text);
        }

        _types = types.ToDictionary(type => type.FullName, StringComparer.Ordinal);
        Methods = [.. methods.OrderBy(method => method.Service, StringComparer.Ordinal)];
    }

    /// <summary>The methods by service, and within it in the order of its file.</summary>
    public IReadOnlyList<DeclaredMethod> Methods { get; }

    public DeclaredType RequestOf(DeclaredMethod method) => Get(method.Service, method.Request);

    public DeclaredType ResponseOf(DeclaredMethod method) => Get(method.Service, method.Response);

    public DeclaredType Get(string scope, string name) =>
        Find(scope, name) ?? throw new InvalidDataException($"{scope}: unknown type {name}");

    /// <summary>Looks a name up from the innermost scope outwards, as protoc does. Null for a scalar type.</summary>
    public DeclaredType? Find(string scope, string name) => scope.Length == 0
        ? _types.GetValueOrDefault(name)
        : _types.GetValueOrDefault($"{scope}.{name}") ?? Find(scope[..Math.Max(0, scope.LastIndexOf('.'))], name);

    /// <summary>Returns messages and all that they contain. Each comes after its parts, except in a cycle.</summary>
    public List<DeclaredType> WithParts(IEnumerable<DeclaredType> messages)
    {
        HashSet<DeclaredType> seen = [];
        List<DeclaredType> ordered = [];
        foreach (var message in messages)
        {
            Visit(message);
        }

        return ordered;

        void Visit(DeclaredType? type)
        {
            if (type is { IsEnum: false } && seen.Add(type))
            {
                type.Fields.ForEach(field => Visit(Find(type.FullName, field.Type)));
                ordered.Add(type);
            }
        }
    }
}
