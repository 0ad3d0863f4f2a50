using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Export;

/// <summary>Predicts which manifests <c>kubectl apply</c> refuses, although the API server has stored them.</summary>
internal static class ApplyLimits
{
    public const string ServerSide = "kubectl apply --server-side --force-conflicts";

    // The keys and values of an object's annotations may have this size in all.
    private const int AnnotationsBytesMax = 256 << 10;

    // kubectl adds an empty map of annotations to its copy if there is none, and ends the copy with a newline.
    private const string Additions = "\"annotations\":{},\n";

    /// <summary>Whether a client-side apply fails, because it copies the manifest into an annotation.</summary>
    public static bool IsTooLarge(ObjectPart manifest) =>
        JsonBytes(manifest) + Additions.Length + Manifest.LastApplied.Length + manifest["metadata"]["annotations"]
            .Members.Sum(member => Encoding.UTF8.GetByteCount(member.Key + member.Value.Text))
        > AnnotationsBytesMax;

    /// <summary>
    /// Returns a variable or port that a container has twice, which a server-side apply refuses; null if there is none.
    /// </summary>
    public static string? FindDuplicate(ObjectPart part) => part.Members
        .Select(member => member.Key is "containers" or "initContainers"
            ? member.Value.Items.Select(DuplicateOfContainer).FirstOrDefault(found => found is not null)
            : FindDuplicate(member.Value))
        .FirstOrDefault(found => found is not null);

    private static string? DuplicateOfContainer(ObjectPart container) =>
        container["env"].Items.Select(variable => $"variable {variable["name"].Text}")
            .Concat(container["ports"].Items.Select(
                port => $"port {port["containerPort"].Text}/{port["protocol"].TextOr("TCP")}"))
            .CountBy(name => name, StringComparer.Ordinal).FirstOrDefault(name => name.Value > 1).Key;

    // The length of Go's encoding.
    private static long JsonBytes(ObjectPart part) => part.Node switch
    {
        null => "null".Length,
        JsonObject => Punctuation(part) + part.Members.Sum(one => JsonBytes(one.Key) + 1 + JsonBytes(one.Value)),
        JsonArray => Punctuation(part) + part.Items.Sum(JsonBytes),
        var value => value.GetValueKind() == JsonValueKind.String ? JsonBytes(part.Text) : part.Text.Length,
    };

    private static int Punctuation(ObjectPart collection) => 2 + Math.Max(0, collection.Count - 1);

    private static long JsonBytes(string text) =>
        2 + text.EnumerateRunes().Sum(rune => (long)(GoJson.EscapeOf(rune.Value)?.Length ?? rune.Utf8SequenceLength));
}
