using System.Globalization;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>The position of a value in an object. Its text is created only for errors.</summary>
internal sealed class FieldPath
{
    private readonly FieldPath? _parent;
    private readonly string? _name;
    private readonly int _index;

    private FieldPath(FieldPath? parent, string? name, int index) => (_parent, _name, _index) = (parent, name, index);

    public static FieldPath Root { get; } = new(null, null, 0);

    public FieldPath Field(string name) => new(this, name, 0);

    public FieldPath Item(int index) => new(this, null, index);

    public ObjectFormatException Invalid(string problem) =>
        new(_parent is null ? problem : $"{ToString()}: {problem}");

    /// <summary>Returns the path as text, such as <c>spec.containers[0].name</c>.</summary>
    public override string ToString() => this switch
    {
        { _parent: null } => "",
        { _name: null } => string.Create(CultureInfo.InvariantCulture, $"{_parent}[{_index}]"),
        { _parent._parent: null } => _name,
        _ => $"{_parent}.{_name}",
    };
}
