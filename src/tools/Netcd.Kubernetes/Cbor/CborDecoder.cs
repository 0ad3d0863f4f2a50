using System.Buffers.Text;
using System.Formats.Cbor;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Cbor;

/// <summary>
/// Reads CBOR as an API server writes it (RFC 8949): texts are byte strings, and bytes that are Base64 in JSON have the
/// tag 22.
/// </summary>
internal static class CborDecoder
{
    /// <summary>The tag that marks data as CBOR. API servers write it first.</summary>
    public static ReadOnlySpan<byte> Mark => [0xd9, 0xd9, 0xf7];

    /// <exception cref="InvalidDataException">The data is not one CBOR item that JSON can express.</exception>
    public static JsonNode? Read(ReadOnlySpan<byte> data)
    {
        var reader = new CborReader(data.ToArray(), CborConformanceMode.Lax);
        try
        {
            var value = ReadItem(reader, 0, tag: null);
            return reader.BytesRemaining == 0 ? value : throw Invalid("more than one item");
        }
        catch (CborContentException problem)
        {
            throw Invalid(problem.Message);
        }
        catch (OverflowException)
        {
            throw Invalid("a number that is too large");
        }
    }

    private static InvalidDataException Invalid(string problem) => new($"invalid CBOR: {problem}");

    private static JsonNode? ReadItem(CborReader reader, int depth, CborTag? tag)
    {
        if (depth > JsonValues.DepthMax)
        {
            throw Invalid("nested too deeply");
        }

        switch (reader.PeekState())
        {
            case CborReaderState.UnsignedInteger or CborReaderState.NegativeInteger:
                return JsonValue.Create(reader.ReadInt64());
            case CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat
                or CborReaderState.DoublePrecisionFloat:
                return reader.ReadDouble() is var number && double.IsFinite(number)
                    ? JsonValue.Create(number)
                    : throw Invalid("a number that is invalid in JSON");
            case CborReaderState.Boolean:
                return JsonValue.Create(reader.ReadBoolean());
            case CborReaderState.Null:
                reader.ReadNull();
                return null;
            case CborReaderState.StartArray:
                return ReadArray(reader, depth);
            case CborReaderState.StartMap:
                return ReadMap(reader, depth);
            case CborReaderState.Tag:
                return ReadItem(reader, depth + 1, reader.ReadTag());
            default:
                return JsonValue.Create(ReadText(reader, tag) ?? throw Invalid("an item that JSON does not have"));
        }
    }

    private static JsonArray ReadArray(CborReader reader, int depth)
    {
        var items = new JsonArray();
        for (reader.ReadStartArray(); reader.PeekState() != CborReaderState.EndArray;)
        {
            items.Add(ReadItem(reader, depth + 1, tag: null));
        }

        reader.ReadEndArray();
        return items;
    }

    private static JsonObject ReadMap(CborReader reader, int depth)
    {
        var members = new List<KeyValuePair<string, JsonNode?>>();
        for (reader.ReadStartMap(); reader.PeekState() != CborReaderState.EndMap;)
        {
            var name = ReadText(reader, tag: null) ?? throw Invalid("a key that is not text");
            members.Add(new KeyValuePair<string, JsonNode?>(name, ReadItem(reader, depth + 1, tag: null)));
        }

        reader.ReadEndMap();
        return SortedObject.Of(members);
    }

    // Returns null if the next item is no text. Texts are read as bytes, because Go replaces invalid ones in its way.
    private static string? ReadText(CborReader reader, CborTag? tag) => reader.PeekState() switch
    {
        CborReaderState.ByteString or CborReaderState.StartIndefiniteLengthByteString =>
            TextOf(reader.ReadByteString(), tag),
        CborReaderState.TextString => TextOf(reader.ReadDefiniteLengthTextStringBytes().Span, tag),
        CborReaderState.StartIndefiniteLengthTextString => TextOf(ReadPieces(reader), tag),
        _ => null,
    };

    private static byte[] ReadPieces(CborReader reader)
    {
        var pieces = new List<byte>();
        reader.ReadStartIndefiniteLengthTextString();
        while (reader.PeekState() != CborReaderState.EndIndefiniteLengthTextString)
        {
            pieces.AddRange(reader.ReadDefiniteLengthTextStringBytes().Span);
        }

        reader.ReadEndIndefiniteLengthTextString();
        return [.. pieces];
    }

    private static string TextOf(ReadOnlySpan<byte> bytes, CborTag? tag) => tag switch
    {
        CborTag.Base64UrlLaterEncoding => Base64Url.EncodeToString(bytes),
        CborTag.Base64StringLaterEncoding => Convert.ToBase64String(bytes),
        CborTag.Base16StringLaterEncoding => Convert.ToHexStringLower(bytes),
        _ => GoString.Of(bytes),
    };
}
