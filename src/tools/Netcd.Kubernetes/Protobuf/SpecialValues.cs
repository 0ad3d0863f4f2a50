using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Cbor;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>Reads messages that are a plain value in JSON: times, quantities, embedded JSON and the like.</summary>
internal static class SpecialValues
{
    /// <summary>0001-01-01, which means in Go that no time is set.</summary>
    private const long NoTimeSeconds = -62_135_596_800;
    private const long LastSecond = 253_402_300_799;
    private const int NanosecondsPerTick = 100;

    public static JsonNode? Read(ReadOnlySpan<byte> message, SchemaValue type) => type switch
    {
        SchemaValue.Time => ReadTime(message, "yyyy-MM-dd'T'HH:mm:ss'Z'"),
        SchemaValue.MicroTime => ReadTime(message, "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'"),
        SchemaValue.Duration => JsonValue.Create(GoDuration.FormatNanoseconds(FirstNumber(message))),
        SchemaValue.Quantity => ReadQuantity(FirstBytes(message)),
        SchemaValue.IntOrString => ReadIntOrString(message),
        SchemaValue.Json => ReadJson(FirstBytes(message)),
        SchemaValue.Texts => ReadTexts(message),
        _ => throw new ProtoException($"wrong type {type}"),
    };

    /// <summary>Reads a time from its seconds and nanoseconds; null if no time is set.</summary>
    public static DateTimeOffset? ReadTimestamp(ReadOnlySpan<byte> message)
    {
        long seconds = 0;
        long nanoseconds = 0;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    seconds = reader.ReadInt64(wireType);
                    break;
                case 2:
                    nanoseconds = reader.ReadInt32(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        if (message.IsEmpty || seconds == NoTimeSeconds)
        {
            return null;
        }

        return seconds is > NoTimeSeconds and <= LastSecond && nanoseconds is >= 0 and < 1_000_000_000
            ? DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(nanoseconds / NanosecondsPerTick)
            : throw new ProtoException("a time outside of the years 1 to 9999");
    }

    private static JsonValue? ReadTime(ReadOnlySpan<byte> message, string format) =>
        ReadTimestamp(message) is { } time
            ? JsonValue.Create(time.ToString(format, CultureInfo.InvariantCulture))
            : null;

    private static JsonValue ReadQuantity(ReadOnlySpan<byte> bytes)
    {
        var text = bytes.IsEmpty ? "0" : GoString.Of(bytes);
        return QuantityText.IsValid(text) ? JsonValue.Create(text) : throw new ProtoException("not a quantity");
    }

    private static JsonValue ReadIntOrString(ReadOnlySpan<byte> message)
    {
        var isText = false;
        long number = 0;
        var text = "";
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    isText = reader.ReadInt64(wireType) switch
                    {
                        0 => false,
                        1 => true,
                        _ => throw new ProtoException("neither a number nor a text"),
                    };
                    break;
                case 2:
                    number = reader.ReadInt32(wireType);
                    break;
                case 3:
                    text = GoString.Of(reader.ReadBytes(wireType));
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return isText ? JsonValue.Create(text) : JsonValue.Create(number);
    }

    private static JsonNode? ReadJson(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return null;
        }

        if (bytes.StartsWith(CborDecoder.Mark))
        {
            return CborDecoder.Read(bytes);
        }

        return JsonValues.TryRead(bytes, out var value)
            ? value
            : throw new ProtoException("embedded JSON is not valid");
    }

    private static JsonArray ReadTexts(ReadOnlySpan<byte> message)
    {
        var texts = new JsonArray();
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                texts.Add((JsonNode)JsonValue.Create(GoString.Of(reader.ReadBytes(wireType))));
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return texts;
    }

    private static ReadOnlySpan<byte> FirstBytes(ReadOnlySpan<byte> message)
    {
        ReadOnlySpan<byte> bytes = [];
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                bytes = reader.ReadBytes(wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return bytes;
    }

    private static long FirstNumber(ReadOnlySpan<byte> message)
    {
        long number = 0;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                number = reader.ReadInt64(wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return number;
    }
}
