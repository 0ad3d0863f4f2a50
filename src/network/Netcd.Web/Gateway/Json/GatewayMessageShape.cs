using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Base;

namespace Netcd.Web.Gateway.Json;

/// <summary>
/// The fields of a message type. Created once from the type's descriptor, and then read by every call.
/// </summary>
internal sealed class GatewayMessageShape
{
    private JsonField[] _fields = [];
    private JsonField?[] _byNumber = [];

    /// <summary>
    /// Returns the shape of a message type. Those of nested messages are taken from <paramref name="known"/> or added
    /// to it.
    /// </summary>
    public static GatewayMessageShape Of(MessageDescriptor message, Dictionary<string, GatewayMessageShape> known)
    {
        if (known.TryGetValue(message.FullName, out var shape))
        {
            return shape;
        }

        // Add it to the table first, because a transaction can contain transactions.
        shape = new GatewayMessageShape();
        known.Add(message.FullName, shape);
        var fields = message.Fields.InDeclarationOrder();
        Invariant.Check(fields.Count <= 64);
        shape._fields = [.. fields.Select((field, index) => Field(field, index, known))];
        shape._byNumber = new JsonField?[shape._fields.Select(field => field.Number).DefaultIfEmpty(-1).Max() + 1];
        foreach (var field in shape._fields)
        {
            shape._byNumber[field.Number] = field;
        }

        return shape;
    }

    public JsonField? Find(int number) => (uint)number < (uint)_byNumber.Length ? _byNumber[number] : null;

    /// <summary>Finds a field by its JSON name, or otherwise by its name in the .proto file.</summary>
    public JsonField? Find(ReadOnlySpan<byte> name)
    {
        foreach (var field in _fields)
        {
            if (name.SequenceEqual(field.JsonNameBytes))
            {
                return field;
            }
        }

        foreach (var field in _fields)
        {
            if (name.SequenceEqual(field.Name))
            {
                return field;
            }
        }

        return null;
    }

    private static JsonField Field(
        FieldDescriptor field, int index, Dictionary<string, GatewayMessageShape> known) => new()
        {
            Number = field.FieldNumber,
            Index = index,
            Name = Encoding.UTF8.GetBytes(field.Name),
            JsonName = field.JsonName,
            JsonNameBytes = Encoding.UTF8.GetBytes(field.JsonName),
            Prefix = Encoding.UTF8.GetBytes($"\"{field.Name}\":"),
            Kind = KindOf(field.FieldType),
            IsRepeated = field.IsRepeated,
            OneofIndex = field.ContainingOneof?.Index ?? -1,
            OneofName = field.ContainingOneof?.FullName ?? "",
            Inner = field.FieldType == FieldType.Message ? Of(field.MessageType, known) : null,
            Enum = field.FieldType == FieldType.Enum ? new JsonEnum(field.EnumType) : null,
        };

    private static GatewayFieldKind KindOf(FieldType type) => type switch
    {
        FieldType.Bool => GatewayFieldKind.Bool,
        FieldType.Int32 => GatewayFieldKind.Int32,
        FieldType.Int64 => GatewayFieldKind.Int64,
        FieldType.UInt32 => GatewayFieldKind.UInt32,
        FieldType.UInt64 => GatewayFieldKind.UInt64,
        FieldType.Enum => GatewayFieldKind.Enum,
        FieldType.String => GatewayFieldKind.String,
        FieldType.Bytes => GatewayFieldKind.Bytes,
        FieldType.Message => GatewayFieldKind.Message,
        _ => throw new NotSupportedException($"fields of type {type} have no mapping"),
    };
}
