using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Values;

/// <summary>Tells which values a view shows only on request, and what it may show of them before that.</summary>
public static class SecretValues
{
    private const string Hidden = "***";

    private static readonly string[] Words = ["secret", "password", "passwd", "token", "credential", "private"];

    /// <summary>Whether a value is a secret of Kubernetes, or another value whose key suggests a secret.</summary>
    public static bool IsSecret(ReadOnlySpan<byte> key, ValueContent value)
    {
        var text = Encoding.Latin1.GetString(key);
        var kind = new ObjectPart(value.Fields)["kind"].Text;

        // Damage can give a secret another kind. Other objects may have any name, such as that of a controller.
        return value.IsOfApiServer
            ? kind is "Secret" or "SecretList" || kind.EndsWith("Token", StringComparison.Ordinal)
                || text.Contains("/secrets/", StringComparison.Ordinal)
            : kind == "Secret" || Words.Any(word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>
    /// Returns the fields of two states of a secret without its values. Different values stay different. Returns null
    /// if nothing may be shown, because one of them is not an intact secret of Kubernetes.
    /// </summary>
    public static (JsonObject Before, JsonObject After)? Mask(
        ReadOnlySpan<byte> key, ValueContent before, ValueContent after)
    {
        if (before.Fields?.DeepClone() is not JsonObject old || after.Fields?.DeepClone() is not JsonObject present)
        {
            return null;
        }

        var name = Encoding.UTF8.GetString(key[(key.LastIndexOf((byte)'/') + 1)..]);
        if (!SecretMask.TryApply(new RegistryPlace("secrets", "", "", name), old, present))
        {
            return null;
        }

        // Several tools keep a copy of the whole secret in an annotation.
        foreach (var fields in new[] { old, present })
        {
            var annotations = new ObjectPart(fields)["metadata"]["annotations"].Node as JsonObject ?? [];
            foreach (var annotation in annotations.Select(static one => one.Key).ToList())
            {
                annotations[annotation] = Hidden;
            }
        }

        return (old, present);
    }
}
