using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>Counts the generations of an object as the API server does in an update.</summary>
internal static class Generations
{
    private const string TemplateGeneration = "deprecated.daemonset.template.generation";

    /// <summary>Whether two objects differ only in what the API server counts and records.</summary>
    public static bool AreAllThatDiffers(ObjectPart first, ObjectPart second) =>
        JsonNode.DeepEquals(Without(first).Node, Without(second).Node);

    /// <summary>Controllers skip an object whose generation they have seen.</summary>
    public static void Set(string resource, ObjectPart wanted, ObjectPart present)
    {
        var (before, after) = (Without(present), Without(wanted));
        bool Differs(Func<ObjectPart, ObjectPart> part) => !JsonNode.DeepEquals(part(before).Node, part(after).Node);
        var isNew = before.Members.Concat(after.Members)
                .Any(one => one.Key is not ("metadata" or "status") && Differs(content => content[one.Key]))
            || (HasOrdinaryStatus(resource, present) && Differs(static one => one["status"]))
            || (resource == ResourceWords.Deployments && Differs(static one => one["metadata"]["annotations"]))
            || (resource == "endpointslices" && Differs(static one => one["metadata"]["labels"]));

        // A stored object has no resource version: that is the key's revision.
        var metadata = wanted["metadata"];
        metadata.Remove("resourceVersion", "selfLink");
        if (present["metadata"]["generation"].Number is > 0 and var generation)
        {
            metadata.Set("generation", generation + (isNew ? 1 : 0));
        }

        // The controller takes a pod for up to date if it has this number, whatever its template.
        if (resource == ResourceWords.DaemonSets
            && present["metadata"]["annotations"][TemplateGeneration].Number is > 0 and var template)
        {
            metadata.Set("annotations", metadata["annotations"].Node?.DeepClone() ?? new JsonObject());
            metadata["annotations"].Set(
                TemplateGeneration, $"{template + (Differs(static one => one["spec"]["template"]) ? 1 : 0)}");
        }
    }

    // A custom resource may lack the subresource. Its status is then written with the rest.
    private static bool HasOrdinaryStatus(string resource, ObjectPart content) =>
        resource.Contains('.', StringComparison.Ordinal) && content["metadata"]["managedFields"].Items.Any(
            static one => !one["subresource"].Exists && one["fieldsV1"]["f:status"].Exists);

    private static ObjectPart Without(ObjectPart content)
    {
        var copy = new ObjectPart(content.Node?.DeepClone());
        copy["metadata"].Remove("generation", "resourceVersion", "selfLink", "managedFields");
        copy["metadata"]["annotations"].Remove(TemplateGeneration);
        copy["metadata"].RemoveIfEmpty("annotations");
        return copy;
    }
}
