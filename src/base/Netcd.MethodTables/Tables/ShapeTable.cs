using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>The shapes by which requests are checked and made canonical.</summary>
internal static class ShapeTable
{
    public static string Write(ApiSchema schema)
    {
        var messages = schema.WithParts(schema.Methods.Select(schema.RequestOf));
        var fields = messages.SelectMany(
            message => message.Fields.OrderBy(field => field.Number).Select(field => Add(schema, message, field)));
        return $$"""
            namespace Netcd.Api.Wire;

            /// <summary>The shapes of all requests, with the field names of Go's generated structs.</summary>
            internal static class RequestShapes
            {
                {{messages.Lines(4, one => $"public static readonly MessageShape {one.Name} = new(\"{one.Name}\");")}}

                static RequestShapes()
                {
                    {{fields.Lines(8, line => line)}}
                }
            }
            """;
    }

    private static string Add(ApiSchema schema, DeclaredType message, DeclaredField field)
    {
        var kind = (schema.Find(message.FullName, field.Type), field.Type, field.IsRepeated) switch
        {
            ({ IsEnum: true }, _, _) => "Enum",
            ({ } inner, _, _) => $"Message, {inner.Name}",
            (_, "bytes", _) => "Bytes",
            (_, "string", _) => "String",
            (_, "int64" or "uint64", false) => "Varint",
            (_, "bool", false) => "Bool",
            _ => throw new InvalidDataException(
                $"{message.FullName}.{field.Name}: WireCheck and CanonicalForm do not support this type of field"),
        };
        if (field.Oneof is not null && message.Fields.Exists(other => (other.Oneof ?? field.Oneof) != field.Oneof))
        {
            throw new InvalidDataException($"{message.FullName}: CanonicalForm supports only one oneof in a message");
        }

        var role = field.IsRepeated ? "Repeated" : field.Oneof is null ? "Single" : "Choice";
        var goName = string.Concat(
            field.Name.Split('_', StringSplitOptions.RemoveEmptyEntries)
                .Select(part => char.ToUpperInvariant(part[0]) + part[1..]));
        var shape = $"new({field.Number}, \"{goName}\", FieldKind.{kind}) {{ Role = FieldRole.{role} }}";
        return $"{message.Name}.Add({shape});";
    }
}
