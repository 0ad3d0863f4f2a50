namespace Netcd.MethodTables.Schema;

/// <summary>A field of a message.</summary>
/// <param name="Number">The field number.</param>
/// <param name="Name">The name in the .proto file.</param>
/// <param name="Type">A scalar type, or the name of a message or enum as the file spells it.</param>
/// <param name="IsRepeated">Whether it is a list.</param>
/// <param name="Oneof">The name of its oneof; null for none.</param>
internal sealed record DeclaredField(int Number, string Name, string Type, bool IsRepeated, string? Oneof);
