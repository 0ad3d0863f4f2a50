namespace Netcd.MethodTables.Schema;

/// <summary>A message or an enum.</summary>
internal sealed class DeclaredType(string scope, string name, string codeNamespace, bool isEnum)
{
    public string Name => name;

    /// <summary>The name with its package and the messages around it.</summary>
    public string FullName { get; } = $"{scope}.{name}";

    /// <summary>The class that protoc makes of a message at the top level.</summary>
    public string ClassName => $"global::{codeNamespace}.{name}";

    public bool IsEnum => isEnum;

    /// <summary>The fields of a message, or the values of an enum, in the order of the file.</summary>
    public List<DeclaredField> Fields { get; } = [];
}
