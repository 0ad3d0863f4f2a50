using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Helm;

/// <summary>
/// Decodes the record that Helm keeps of each revision of a release. It is the entry <c>release</c> of a secret or a
/// config map: JSON, compressed with gzip, in base64.
/// </summary>
internal static class HelmRelease
{
    public const string Entry = "release";

    // A secret holds 1 MiB, and charts shrink to about a tenth.
    private const int JsonBytesMax = 64 << 20;
    private const int DepthMax = 200;

    /// <summary>Whether an object is such a secret or config map.</summary>
    public static bool IsIn(ObjectPart content) => content["metadata"]["labels"]["owner"].Text == "helm"
        && content["kind"].Text is "Secret" or "ConfigMap" && content["data"][Entry].Exists;

    /// <summary>Returns the record as JSON; null if the object has none, or if it is damaged or too large.</summary>
    public static string? TextOf(ObjectPart content)
    {
        if (!IsIn(content))
        {
            return null;
        }

        try
        {
            var bytes = Convert.FromBase64String(content["data"][Entry].Text);
            bytes = content["kind"].Text == "Secret" ? Convert.FromBase64String(Encoding.UTF8.GetString(bytes)) : bytes;
            bytes = bytes is [0x1f, 0x8b, ..] ? Unpack(bytes) : bytes;
            return bytes is [(byte)'{', ..] && Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
        }
        catch (Exception problem) when (problem is FormatException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Returns the fields of the record; null in the same cases as <see cref="TextOf"/>.</summary>
    public static JsonObject? Read(ObjectPart content)
    {
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = DepthMax, AllowDuplicateProperties = false };
            var fields = TextOf(content) is { } text ? JsonNode.Parse(text, documentOptions: options) : null;

            // The library finds broken escapes only when it uses them.
            _ = fields?.ToJsonString(new JsonSerializerOptions { MaxDepth = DepthMax });
            return fields as JsonObject;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static byte[] Unpack(byte[] packed)
    {
        using var source = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var json = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (source.Read(buffer) is > 0 and var length)
        {
            json.Write(buffer, 0, length);
            if (json.Length > JsonBytesMax)
            {
                throw new InvalidDataException("the release is too large");
            }
        }

        return json.ToArray();
    }
}
