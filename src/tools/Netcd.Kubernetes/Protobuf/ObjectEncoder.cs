using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// Writes an object as Go does: in the order of the field numbers, with zero values for fields that are not pointers.
/// </summary>
/// <param name="allowsOtherFields">Whether to accept and ignore fields that are not in the table.</param>
/// <param name="release">The release of Kubernetes whose fields are written also if they are not set.</param>
internal sealed class ObjectEncoder(bool allowsOtherFields, int release)
{
    private readonly ReverseWriter _output = new();

    /// <summary>Returns the object's bytes in the envelope that an API server puts around them.</summary>
    /// <exception cref="ObjectFormatException">A field is unknown or has a wrong value.</exception>
    public static byte[] Write(JsonObject content, SchemaType type, string apiVersion, string kind, int release)
    {
        var encoder = new ObjectEncoder(allowsOtherFields: false, release);
        var output = encoder._output;
        output.Delimited(4, []);
        output.Delimited(3, []);
        var end = output.Length;
        encoder.WriteMessage(content, type, FieldPath.Root);
        output.Close(2, end);
        end = output.Length;
        output.Delimited(2, Encoding.UTF8.GetBytes(kind));
        output.Delimited(1, Encoding.UTF8.GetBytes(apiVersion));
        output.Close(1, end);
        output.Bytes(Envelope.Mark);
        return output.ToArray();
    }

    /// <summary>
    /// Checks an object that is stored in JSON: fields that are in the table must have the right type.
    /// </summary>
    /// <exception cref="ObjectFormatException">A field has a value of the wrong type.</exception>
    public static void Check(JsonObject content, SchemaType type) =>
        new ObjectEncoder(allowsOtherFields: true, ReleaseSpan.Newest).WriteMessage(content, type, FieldPath.Root);

    private void WriteMessage(JsonObject content, SchemaType type, FieldPath path)
    {
        // The claims in a stateful set are served with their kind, which is not stored.
        var hasType = path == FieldPath.Root || type.Name == "core/v1.PersistentVolumeClaim";
        foreach (var name in content.Select(static member => member.Key))
        {
            var isType = hasType && name is "apiVersion" or "kind";
            if (type.Find(name) is null && !isType && !allowsOtherFields && !NumberedFields.IsNumber(name))
            {
                throw path.Field(name).Invalid("there is no such field");
            }
        }

        WriteMembers(content, type, "", path);
    }

    /// <param name="content">The object that contains the message's fields, possibly among others.</param>
    /// <param name="type">Type of the message.</param>
    /// <param name="prefix">Start of the names of this message's numbered fields.</param>
    /// <param name="path">Path of the object.</param>
    private void WriteMembers(JsonObject content, SchemaType type, string prefix, FieldPath path)
    {
        if (!allowsOtherFields)
        {
            NumberedWriter.WriteAll(_output, content, prefix, path);
        }

        for (var index = type.Fields.Count - 1; index >= 0; index--)
        {
            var field = type.Fields[index];
            if (field.IsInline)
            {
                var end = _output.Length;
                WriteMembers(content, field.Type!, $"{prefix}{field.Number}.", path);
                _output.Close(field.Number, end);
            }
            else if (field.ExistsIn(release) || content.ContainsKey(field.Name))
            {
                WriteField(field.In(release), content[field.Name], path.Field(field.Name));
            }
        }
    }

    private void WriteField(SchemaField field, JsonNode? value, FieldPath path)
    {
        switch (field.Shape)
        {
            case SchemaShape.Single when value is null && field.Value is SchemaValue.Bytes or SchemaValue.Texts:
            case not SchemaShape.Single when value is null:
                break;
            case SchemaShape.List:
                var items = value as JsonArray ?? throw path.Invalid("must be a list");
                for (var index = items.Count - 1; index >= 0; index--)
                {
                    WriteValue(field, field.Number, items[index], path.Item(index));
                }

                break;
            case SchemaShape.Map:
                var entries = value as JsonObject ?? throw path.Invalid("must be an object");
                foreach (var (key, entry) in entries.OrderByDescending(static one => one.Key, StringComparer.Ordinal))
                {
                    var end = _output.Length;
                    WriteValue(field, 2, entry, path.Field(key));
                    _output.Delimited(1, Encoding.UTF8.GetBytes(key));
                    _output.Close(field.Number, end);
                }

                break;
            default:
                WriteValue(field, field.Number, value, path);
                break;
        }
    }

    // Null is written as the type's zero value.
    private void WriteValue(SchemaField field, int number, JsonNode? value, FieldPath path)
    {
        var end = _output.Length;
        switch (field.Value)
        {
            case SchemaValue.Text:
                _output.Bytes(value is null ? [] : Encoding.UTF8.GetBytes(SpecialWriter.TextOf(value, path)));
                break;
            case SchemaValue.Int32 or SchemaValue.Int64:
                WriteWhole(number, value ?? 0L, field.Value == SchemaValue.Int32 ? 32 : 64, path);
                return;
            case SchemaValue.Bool:
                _output.Number(number, value?.GetValueKind() switch
                {
                    null or JsonValueKind.False => 0,
                    JsonValueKind.True => 1,
                    _ => throw path.Invalid("must be true or false"),
                });
                return;
            case SchemaValue.Double:
                WriteDouble(number, value ?? 0.0, path);
                return;
            case SchemaValue.Bytes:
                _output.Bytes(value is null ? [] : BytesOf(value, path));
                break;
            case SchemaValue.Message when field.Type!.IsEither:
                WriteEither(field.Type, value, path);
                break;
            case SchemaValue.Message:
                var content = (value ?? new JsonObject()) as JsonObject ?? throw path.Invalid("must be an object");
                WriteMessage(content, field.Type!, path);
                break;
            case SchemaValue.Time or SchemaValue.MicroTime when allowsOtherFields:
                SpecialWriter.CheckTime(value, path);
                break;
            default:
                SpecialWriter.Write(_output, value, field.Value, path);
                break;
        }

        _output.Close(number, end);
    }

    private void WriteEither(SchemaType type, JsonNode? value, FieldPath path)
    {
        for (var index = type.Fields.Count - 1; index >= 0; index--)
        {
            var field = type.Fields[index];
            if (field.Value == SchemaValue.Bool)
            {
                // If there is a schema, the bool is true as well, which means that values are allowed.
                WriteValue(field, field.Number, value is JsonObject ? true : value, path);
            }
            else if (field.Shape == SchemaShape.List ? value is JsonArray : value is JsonObject)
            {
                WriteField(field, value, path);
            }
        }
    }

    private void WriteWhole(int number, JsonNode value, int bits, FieldPath path)
    {
        if (!JsonValues.TryGetInt64(value, out var content) || (bits == 32 && content != (int)content))
        {
            throw path.Invalid($"must be a whole number of {bits} bits");
        }

        _output.Number(number, content);
    }

    private void WriteDouble(int number, JsonNode value, FieldPath path)
    {
        if (!JsonValues.TryGetDouble(value, out var content))
        {
            throw path.Invalid("must be a number");
        }

        Span<byte> bytes = stackalloc byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(bytes, content);
        _output.Bytes(bytes);
        _output.Tag(number, WireType.Fixed64);
    }

    private static byte[] BytesOf(JsonNode value, FieldPath path)
    {
        var text = SpecialWriter.TextOf(value, path);
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length)
            ? bytes[..length]
            : throw path.Invalid("must be Base64");
    }
}
