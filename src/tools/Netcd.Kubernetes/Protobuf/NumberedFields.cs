using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// Reads fields that are not in the table, and names them by their numbers. Protobuf does not say whether bytes are
/// text, a message or neither, so this is a guess. But each guess can be written back to the same bytes.
/// </summary>
/// <param name="prefix">
/// Start of the fields' names: empty, or the number and a dot for each inline message around them. Field 7 of an inline
/// message in field 2 has the name <c>2.7</c>.
/// </param>
internal sealed class NumberedFields(string prefix)
{
    public const string Base64Prefix = "base64:";
    public const string Fixed32Prefix = "fixed32:";
    public const string Fixed64Prefix = "fixed64:";

    // Each level reads the bytes of all levels below it again.
    private const int DepthMax = 16;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    private readonly SortedDictionary<int, JsonNode?> _fields = [];

    /// <summary>Whether a name consists of numbers and dots, as no other field's name does.</summary>
    public static bool IsNumber(string name) => name.Length > 0 && !name.AsSpan().ContainsAnyExcept(NumberCharacters);

    /// <summary>Reads the value of a field. If the field occurs several times, its values become a list.</summary>
    /// <exception cref="ProtoException">The bytes end early, or use an encoding that no API server uses.</exception>
    public void Read(ReadOnlySpan<byte> message, ref ProtoReader reader, int number, WireType wireType) =>
        Read(message, ref reader, number, wireType, 0);

    public void AddTo(List<KeyValuePair<string, JsonNode?>> members)
    {
        foreach (var (number, value) in _fields)
        {
            var name = prefix + number.ToString(CultureInfo.InvariantCulture);
            members.Add(new KeyValuePair<string, JsonNode?>(name, value));
        }
    }

    private void Read(ReadOnlySpan<byte> message, ref ProtoReader reader, int number, WireType wireType, int depth)
    {
        JsonNode value;
        switch (wireType)
        {
            case WireType.Varint:
                value = JsonValue.Create((long)reader.ReadVarint());
                break;
            case WireType.Bytes:
                value = Guess(reader.ReadBytes(wireType), depth);
                break;
            case WireType.Fixed32 or WireType.Fixed64:
                var start = reader.Position;
                reader.Skip(wireType);
                var mark = wireType == WireType.Fixed32 ? Fixed32Prefix : Fixed64Prefix;
                value = JsonValue.Create(mark + Convert.ToHexStringLower(message[start..reader.Position]));
                break;
            default:
                throw new ProtoException($"illegal wireType {(int)wireType}");
        }

        if (!_fields.TryGetValue(number, out var known))
        {
            _fields.Add(number, value);
        }
        else if (known is JsonArray list)
        {
            list.Add(value);
        }
        else
        {
            _fields[number] = new JsonArray(known, value);
        }
    }

    private static JsonNode Guess(ReadOnlySpan<byte> bytes, int depth)
    {
        // Most messages begin with the tag of field 1. It is a control character, and no text begins with one.
        var isText = IsText(bytes);
        if (!bytes.IsEmpty && (!isText || bytes[0] < ' ') && depth < DepthMax && WireForm.IsMessage(bytes))
        {
            return ReadMessage(bytes, depth);
        }

        return JsonValue.Create(
            isText ? Encoding.UTF8.GetString(bytes) : Base64Prefix + Convert.ToBase64String(bytes));
    }

    private static JsonObject ReadMessage(ReadOnlySpan<byte> bytes, int depth)
    {
        var fields = new NumberedFields("");
        var reader = new ProtoReader(bytes);
        while (reader.TryReadTag(out var number, out var wireType))
        {
            fields.Read(bytes, ref reader, number, wireType, depth + 1);
        }

        var members = new List<KeyValuePair<string, JsonNode?>>();
        fields.AddTo(members);
        return SortedObject.Of(members);
    }

    private static bool IsText(ReadOnlySpan<byte> bytes)
    {
        foreach (var character in bytes)
        {
            if (character is 0x7f or (< (byte)' ' and not ((byte)'\n' or (byte)'\r' or (byte)'\t')))
            {
                return false;
            }
        }

        return System.Text.Unicode.Utf8.IsValid(bytes)
            && !bytes.StartsWith("base64:"u8) && !bytes.StartsWith("fixed32:"u8) && !bytes.StartsWith("fixed64:"u8);
    }
}
