using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>The fields of the messages in log entries, by which slow requests are formatted.</summary>
internal static class TextTable
{
    public static string Write(ApiSchema schema)
    {
        var messages = schema.WithParts([schema.Get("etcdserverpb", "InternalRaftRequest")]);
        return $$"""
            namespace Netcd.Server.Loops.SlowRequests;

            /// <summary>The fields of InternalRaftRequest and its parts, except in a nested transaction.</summary>
            internal static class EntryFields
            {
                {{messages.Lines(4, message => Table(schema, message, messages[..messages.IndexOf(message)]))}}
            }
            """;
    }

    private static string Table(ApiSchema schema, DeclaredType message, List<DeclaredType> earlier) => $"""
        internal static readonly TextField[] {message.Name} =
            [
                {message.Fields.Lines(8, field => Field(field, schema.Find(message.FullName, field.Type), earlier))}
            ];
        """;

    private static string Field(DeclaredField field, DeclaredType? type, List<DeclaredType> earlier)
    {
        var (kind, more) = (type, field.Type) switch
        {
            ({ IsEnum: true }, _) => ("Enum", $", Values = [{string.Join(", ", type.Fields.Select(Value))}]"),
            ({ }, _) => ("Message", earlier.Contains(type) ? $", Fields = {type.Name}" : ""),
            (_, "bytes" or "string") => ("Quoted", ""),
            (_, "int64" or "int32") => ("Signed", ""),
            (_, "uint64" or "uint32") => ("Unsigned", ""),
            (_, "bool") => ("Bool", ""),
            _ => throw new InvalidDataException($"{field.Name}: ProtoText does not support the type {field.Type}"),
        };
        var hasPresence = CodeLines.Literal(field.Oneof is not null || (kind == "Message" && !field.IsRepeated));
        return $"new({field.Number}, \"{field.Name}\", TextKind.{kind}) "
            + $"{{ IsRepeated = {CodeLines.Literal(field.IsRepeated)}, HasPresence = {hasPresence}{more} }},";
    }

    private static string Value(DeclaredField value, int index) => value.Number == index
        ? $"\"{value.Name}\""
        : throw new InvalidDataException($"{value.Name}: ProtoText needs the values of an enum to count from 0");
}
