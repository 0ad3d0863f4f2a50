using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base;

namespace Netcd.Kubernetes.Json;

/// <summary>Reads JSON that an API server stored, with sorted keys.</summary>
internal static class JsonValues
{
    /// <summary>
    /// Maximum nesting of objects and lists. Definitions of custom resources reach a depth of about 60.
    /// </summary>
    public const int DepthMax = 256;

    /// <summary>Returns false if the bytes are not one JSON value, or if the value is nested too deeply.</summary>
    public static bool TryRead(ReadOnlySpan<byte> json, out JsonNode? value)
    {
        using var document = Parse(json);
        value = document is null ? null : Convert(document.RootElement);
        return document is not null;
    }

    /// <summary>Returns the text of a string; empty for other values.</summary>
    public static string TextOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? GoString.Unescape(JsonMarshal.GetRawUtf8Value(value)[1..^1]) : "";

    /// <summary>Returns null if the bytes are not one JSON value, or if the value is nested too deeply.</summary>
    public static JsonDocument? Parse(ReadOnlySpan<byte> json)
    {
        JsonDocument? document = null;
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DepthMax });
            document = JsonDocument.ParseValue(ref reader);
            if (!reader.Read())
            {
                return document;
            }
        }
        catch (JsonException)
        {
            // Invalid JSON gives null, as below.
        }

        document?.Dispose();
        return null;
    }

    /// <summary>Reads a 64-bit integer, whatever type the node was created from.</summary>
    public static bool TryGetInt64(JsonNode value, out long number)
    {
        number = 0;
        return value.GetValueKind() == JsonValueKind.Number
            && long.TryParse(value.ToJsonString(), CultureInfo.InvariantCulture, out number);
    }

    public static bool TryGetDouble(JsonNode value, out double number)
    {
        number = 0;
        return value.GetValueKind() == JsonValueKind.Number
            && double.TryParse(value.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out number);
    }

    /// <summary>Returns the members of an object with these names; null if the value is not an object.</summary>
    public static JsonObject? Pick(JsonElement value, params ReadOnlySpan<string> names)
    {
        if (value.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        var members = new JsonObject();
        foreach (var name in names)
        {
            if (Find(value, name) is { } member)
            {
                members[name] = Convert(member);
            }
        }

        return members;
    }

    /// <summary>
    /// Finds a member of an object by name; null if there is none. Unlike the library's method, it accepts all names.
    /// </summary>
    public static JsonElement? Find(JsonElement value, string name)
    {
        JsonElement? found = null;
        foreach (var member in value.EnumerateObject())
        {
            var text = JsonMarshal.GetRawUtf8PropertyName(member);
            if (text.Contains((byte)'\\') ? GoString.Unescape(text) == name : Ascii.Equals(text, name))
            {
                found = member.Value;
            }
        }

        return found;
    }

    private static JsonNode? Convert(JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                var members = new List<KeyValuePair<string, JsonNode?>>();
                foreach (var member in value.EnumerateObject())
                {
                    var name = GoString.Unescape(JsonMarshal.GetRawUtf8PropertyName(member));
                    members.Add(new KeyValuePair<string, JsonNode?>(name, Convert(member.Value)));
                }

                return SortedObject.Of(members);
            case JsonValueKind.Array:
                var items = new JsonArray();
                foreach (var item in value.EnumerateArray())
                {
                    items.Add(Convert(item));
                }

                return items;
            case JsonValueKind.String:
                return JsonValue.Create(TextOf(value));
            case JsonValueKind.Number:
                return Number(JsonMarshal.GetRawUtf8Value(value));
            case JsonValueKind.True or JsonValueKind.False:
                return JsonValue.Create(value.ValueKind == JsonValueKind.True);
            default:
                Invariant.Check(value.ValueKind == JsonValueKind.Null);
                return null;
        }
    }

    // The API server keeps 64-bit integers exactly, and other numbers as floating point.
    private static JsonValue Number(ReadOnlySpan<byte> text)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole))
        {
            return JsonValue.Create(whole);
        }

        var number = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        return double.IsFinite(number) ? JsonValue.Create(number) : JsonValue.Create(GoString.Of(text));
    }
}
