using System.Text.Json;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Serving;

/// <summary>Definitions of custom resources. API servers store them as v1beta1, and serve only v1.</summary>
internal static class Definitions
{
    public const string ApiVersion = "apiextensions.k8s.io/v1";
    public const string Kind = "CustomResourceDefinition";

    private const string Keeping = "preserveUnknownFields";
    private const string Columns = "additionalPrinterColumns";

    public static void Convert(JsonObject content)
    {
        content["apiVersion"] = ApiVersion;
        var spec = content.Open("spec");
        if (spec.Take("version").Text() is { Length: > 0 } only && !spec["versions"].Objects().Any())
        {
            spec["versions"] = new JsonArray(new JsonObject { ["name"] = only, ["served"] = true, ["storage"] = true });
        }

        // v1beta1 has the parts that all versions share only once.
        spec.Rename("validation", "schema");
        var shared = spec.Gather("schema", "subresources", Columns, "selectableFields");
        foreach (var version in spec["versions"].Objects())
        {
            foreach (var (name, value) in shared)
            {
                version.Put(name, value?.DeepClone());
            }

            foreach (var column in version[Columns].Objects())
            {
                column.Rename("JSONPath", "jsonPath");
            }
        }

        // The two versions have opposite defaults.
        if (spec.Take(Keeping)?.GetValueKind() != JsonValueKind.False)
        {
            spec[Keeping] = true;
        }

        var conversion = spec.Open("conversion");
        conversion.Default("strategy", "None");
        conversion.Rename("webhookClientConfig", "clientConfig");
        if (conversion.Gather("clientConfig", "conversionReviewVersions") is { Count: > 0 } webhook)
        {
            webhook.Default("conversionReviewVersions", new JsonArray("v1beta1"));
            webhook.At("clientConfig", "service").Default("port", 443L);
            conversion["webhook"] = webhook;
        }
    }

    /// <summary>
    /// Lets each schema keep unknown fields if the whole definition did, which v1 refuses for a new definition. Returns
    /// whether it did.
    /// </summary>
    public static bool MoveKeepingIntoSchemas(JsonObject content)
    {
        if (content["spec"].Take(Keeping)?.GetValueKind() != JsonValueKind.True)
        {
            return false;
        }

        foreach (var version in content["spec"].At("versions").Objects())
        {
            var root = version.Open("schema").Open("openAPIV3Schema");
            root.Default("type", "object");
            Keep(root, isRoot: true);
        }

        return true;
    }

    // Dropping unknown fields begins again in each part that has a schema of its own.
    private static void Keep(JsonNode? node, bool isRoot = false)
    {
        if (node is not JsonObject schema)
        {
            return;
        }

        var isUntyped = schema["type"] is null && schema["x-kubernetes-int-or-string"] is null;
        if (isUntyped || (schema["type"].Text() == "object" && schema["additionalProperties"] is null))
        {
            schema["x-kubernetes-preserve-unknown-fields"] = true;
        }

        foreach (var (name, property) in schema["properties"] as JsonObject ?? [])
        {
            Keep(isRoot && name == "metadata" ? null : property);
        }

        Keep(schema["items"]);
        Keep(schema["additionalProperties"]);
    }
}
