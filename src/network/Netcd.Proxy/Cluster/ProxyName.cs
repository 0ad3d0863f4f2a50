using System.Text.Json;
using Netcd.CommandLine.Output;

namespace Netcd.Proxy.Cluster;

/// <summary>Encodes and decodes a proxy's name in its registration (meta in register.go).</summary>
internal static class ProxyName
{
    public static string OfThisHost { get; } = Environment.MachineName;

    public static string Encode(string name) =>
        new GoJsonWriter().BeginObject().Name("name").String(name).EndObject().ToString();

    /// <summary>
    /// Reads the name from the metadata of a registration. Returns false if the metadata is not a JSON object with a
    /// name.
    /// </summary>
    public static bool TryDecode(string metadata, out string name)
    {
        name = "";
        try
        {
            using var json = JsonDocument.Parse(metadata);
            if (json.RootElement.ValueKind != JsonValueKind.Object)
            {
                return false;
            }

            name = json.RootElement.TryGetProperty("name", out var found) && found.ValueKind == JsonValueKind.String
                ? found.GetString() ?? ""
                : "";
            return true;
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            // Invalid text in a string is noticed only when it is read.
            return false;
        }
    }
}
