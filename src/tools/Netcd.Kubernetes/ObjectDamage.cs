using System.Text.Json.Nodes;
using Netcd.Kubernetes.Protobuf;

namespace Netcd.Kubernetes;

/// <summary>Finds what an API server refuses in an object whose bytes can be read.</summary>
internal static class ObjectDamage
{
    /// <summary>Returns the reason; null if the object is sound or encrypted.</summary>
    public static string? Find(StoredObject stored, KindTable kinds)
    {
        if (stored.Content is not { } content)
        {
            return null;
        }

        var type = kinds.FindType(stored.ApiVersion, stored.Kind);
        if (type is null)
        {
            // Nobody else can add kinds to the core group. A custom resource without metadata ends the API server.
            return !stored.ApiVersion.Contains('/', StringComparison.Ordinal)
                ? $"there is no kind \"{stored.Kind}\" in version \"{stored.ApiVersion}\""
                : content["metadata"] is JsonObject || stored.Encoding == ValueEncoding.Protobuf ? null
                : content["metadata"] is null ? "the object has no metadata"
                : "metadata: must be an object";
        }

        try
        {
            // The decoder of protobuf has checked the types already.
            if (stored.Encoding != ValueEncoding.Protobuf)
            {
                ObjectEncoder.Check(content, type);
            }

            return null;
        }
        catch (ObjectFormatException problem)
        {
            return problem.Message;
        }
    }
}
