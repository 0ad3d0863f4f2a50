namespace Netcd.Kubernetes.Schema;

/// <summary>How many values a field has, and whether it can be absent.</summary>
internal enum SchemaShape
{
    /// <summary>The field is always present. API servers write its zero value too.</summary>
    Single,

    /// <summary>A pointer in Go, so a zero value differs from an absent one.</summary>
    Pointer,
    List,
    Map,
}
