using System.Formats.Cbor;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Cbor;

/// <summary>Writes CBOR as an API server does: a mark, then items in their shortest form with sorted keys.</summary>
internal static class CborEncoder
{
    public static byte[] Write(JsonNode value)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteTag(CborTag.SelfDescribeCbor);
        WriteItem(writer, value);
        return writer.Encode();
    }

    private static void WriteItem(CborWriter writer, JsonNode? value)
    {
        switch (value)
        {
            case null:
                writer.WriteNull();
                break;
            case JsonObject members:
                writer.WriteStartMap(members.Count);
                foreach (var (key, member) in members)
                {
                    writer.WriteByteString(Encoding.UTF8.GetBytes(key));
                    WriteItem(writer, member);
                }

                writer.WriteEndMap();
                break;
            case JsonArray items:
                writer.WriteStartArray(items.Count);
                foreach (var item in items)
                {
                    WriteItem(writer, item);
                }

                writer.WriteEndArray();
                break;
            default:
                WriteScalar(writer, value);
                break;
        }
    }

    private static void WriteScalar(CborWriter writer, JsonNode value)
    {
        switch (value.GetValueKind())
        {
            case JsonValueKind.True or JsonValueKind.False:
                writer.WriteBoolean(value.GetValueKind() == JsonValueKind.True);
                break;
            case JsonValueKind.String:
                writer.WriteByteString(Encoding.UTF8.GetBytes(value.GetValue<string>()));
                break;
            case var _ when JsonValues.TryGetInt64(value, out var whole):
                writer.WriteInt64(whole);
                break;
            default:
                JsonValues.TryGetDouble(value, out var number);
                writer.WriteDouble(number);
                break;
        }
    }
}
