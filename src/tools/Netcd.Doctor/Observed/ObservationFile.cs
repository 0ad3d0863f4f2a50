using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Netcd.Base;

namespace Netcd.Doctor.Observed;

/// <summary>Observations as JSON, for a bug report. docs/formats/observations.md describes the format.</summary>
public static class ObservationFile
{
    public const int Format = 1;

    /// <summary>The largest file that is read. That of a cluster of five has about 100 kB.</summary>
    public const int BytesMax = 64 * 1024 * 1024;

    // Some rules compare every member with every other.
    private const int ItemsMax = 1000;

    private const string Foreign = "it was not written by \"etcdctl doctor --save\"";

    public static byte[] Write(Observations observations)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var options = new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (var writer = new Utf8JsonWriter(bytes, options))
        {
            JsonSerializer.Serialize(writer, observations, ObservationJson.Default.Observations);
        }

        return [.. bytes.WrittenSpan, (byte)'\n'];
    }

    /// <exception cref="FormatException">The message says what is wrong with the file.</exception>
    public static Observations Read(ReadOnlySpan<byte> file)
    {
        try
        {
            using var document = JsonDocument.Parse(SavedText.Decode(file, Encoding.UTF8));
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object || !root.TryGetProperty("format", out var field)
                || !field.TryGetInt32(out var format))
            {
                throw new FormatException(Foreign);
            }

            if (format != Format)
            {
                throw new FormatException($"it has format {format}, but this release reads format {Format}");
            }

            Check(root);
            return root.Deserialize(ObservationJson.Default.Observations) is { Endpoints.Count: > 0 } observations
                ? observations
                : throw new FormatException("it has no endpoints");
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            throw new FormatException($"it is damaged, or {Foreign}: {problem.Message}", problem);
        }
    }

    // The serializer accepts null in a list, and the rules expect none.
    private static void Check(JsonElement element)
    {
        if (element.ValueKind == JsonValueKind.Object)
        {
            foreach (var property in element.EnumerateObject())
            {
                Check(property.Value);
            }
        }
        else if (element.ValueKind == JsonValueKind.Array)
        {
            foreach (var (index, item) in element.EnumerateArray().Index())
            {
                if (item.ValueKind == JsonValueKind.Null || index == ItemsMax)
                {
                    throw new FormatException($"a list in it holds null, or more than {ItemsMax} items");
                }

                Check(item);
            }
        }
    }
}
