using System.Globalization;
using Netcd.Base.Protobuf;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;

namespace Netcd.Ctl.Printing;

/// <summary>
/// Writes a protobuf message as JSON, directly from its bytes. Fields are in the order of their numbers. Fields that
/// are zero are left out, as in Go's encoding/json.
/// </summary>
internal static class JsonMessage
{
    /// <param name="isHex">Whether to write the IDs of clusters and members as hexadecimal text.</param>
    public static void Write(GoJsonWriter json, ReadOnlySpan<byte> message, JsonShape shape, bool isHex = false)
    {
        json.BeginObject();
        WriteFields(json, message, shape, isHex);
        json.EndObject();
    }

    /// <summary>Writes only the members, for an object that also has others.</summary>
    public static void WriteFields(
        GoJsonWriter json, ReadOnlySpan<byte> message, JsonShape shape, bool isHex = false)
    {
        var reader = new ProtoReader(message);
        var list = 0;
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (list != 0 && list != field)
            {
                json.EndArray();
                list = 0;
            }

            if (!shape.TryField(field, out var name, out var kind, out var inner))
            {
                reader.Skip(wireType);
                continue;
            }

            var isList = kind is JsonKind.Texts or JsonKind.Many or JsonKind.Responses;
            if (list != field)
            {
                json.Name(name);
                if (isList)
                {
                    json.BeginArray();
                    list = field;
                }
            }

            WriteValue(json, ref reader, wireType, kind, inner, isHex);
        }

        if (list != 0)
        {
            json.EndArray();
        }
    }

    private static void WriteValue(
        GoJsonWriter json, ref ProtoReader reader, WireType wireType, JsonKind kind, JsonShape? shape, bool isHex)
    {
        switch (kind)
        {
            case JsonKind.Id when isHex:
                json.String(reader.ReadUInt64(wireType).ToString("x", CultureInfo.InvariantCulture));
                break;
            case JsonKind.Number or JsonKind.Id:
                json.Number(reader.ReadUInt64(wireType));
                break;
            case JsonKind.Signed:
                json.Number(reader.ReadInt64(wireType));
                break;
            case JsonKind.Bool:
                json.Bool(reader.ReadBool(wireType));
                break;
            case JsonKind.Bytes:
                json.Bytes(reader.ReadBytes(wireType));
                break;
            case JsonKind.Value:
                Report.WriteValue(json, reader.ReadBytes(wireType));
                break;
            case JsonKind.Text or JsonKind.Texts:
                json.String(reader.ReadBytes(wireType));
                break;
            case JsonKind.Responses:
                json.BeginObject().Name("Response");
                Write(json, reader.ReadBytes(wireType), shape!, isHex); // Every kind with a message has a shape.
                json.EndObject();
                break;
            default:
                Write(json, reader.ReadBytes(wireType), shape!, isHex); // Every kind with a message has a shape.
                break;
        }
    }
}
