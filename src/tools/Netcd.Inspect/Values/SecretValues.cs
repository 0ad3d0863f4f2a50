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
            : kind == "Secret" || (value.IsText && value.Bytes.Span.IndexOf("\nkind: Secret"u8) >= 0)
                || Words.Any(word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns a line of text without what looks like a password, a token or a private key.</summary>
    public static string HideIn(string line) => SecretText.Replace(line, static _ => Hidden);

    /// <summary>Whether a value is a secret, or has secret parts. An encrypted value has none.</summary>
    public static bool HasSecrets(ReadOnlySpan<byte> key, ValueContent value) =>
        value.Stored?.Encryption is null && (IsSecret(key, value) || value.Secrets is not []);

    /// <summary>
    /// Returns two states of a key without their secrets. Different secrets stay different. Returns null if nothing may
    /// be shown.
    /// </summary>
    public static (ValueContent Before, ValueContent After)? Mask(
        ReadOnlySpan<byte> key, ValueContent before, ValueContent after)
    {
        if (IsSecret(key, before) || IsSecret(key, after))
        {
            return MaskSecret(key, before, after);
        }

        if (before.Secrets is not { } old || after.Secrets is not { } present)
        {
            return null;
        }

        // Two secrets may have changed places.
        var kept = old.Intersect(present, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        bool IsKept(string secret, int number) =>
            old.Count == present.Count ? old.ElementAtOrDefault(number) == present.ElementAtOrDefault(number)
            : kept.Contains(secret);
        ValueContent? Hide(ValueContent value, string side) =>
            SecretParts.Replace(value, (secret, number) => IsKept(secret, number) ? Hidden : $"{Hidden} ({side})");
        return Hide(before, "before") is { } first && (before == after ? first : Hide(after, "after")) is { } second
            ? (first, second)
            : null;
    }

    /// <summary>Returns the lines of <see cref="ValueDifference"/>, without secrets.</summary>
    public static IEnumerable<string> Changes(ReadOnlySpan<byte> key, ValueContent? before, ValueContent after)
    {
        if (!HasSecrets(key, after) && (before is null || !HasSecrets(key, before)))
        {
            return ValueDifference.Lines(before, after);
        }

        var masked = Mask(key, before ?? after, after);
        return before is null ? masked is { After: { Fields: null } text } ? ValueDifference.Lines(null, text) : []
            : masked is var (old, present) && (!old.Bytes.Span.SequenceEqual(present.Bytes.Span)
                || before.Bytes.Span.SequenceEqual(after.Bytes.Span))
                ? ValueDifference.Lines(old, present)
                : ["~ (hidden)"];
    }

    // Returns null if one of them is not an intact secret of Kubernetes.
    private static (ValueContent Before, ValueContent After)? MaskSecret(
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
        SecretMask.Hide(AnnotationsOf(old), AnnotationsOf(present));
        return (ValueContent.OfFields(old), ValueContent.OfFields(present));
    }

    private static JsonObject? AnnotationsOf(JsonObject fields) =>
        new ObjectPart(fields)["metadata"]["annotations"].Node as JsonObject;
}
