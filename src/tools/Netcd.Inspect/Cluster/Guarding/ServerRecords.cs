using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>What the API server itself records when it updates an object: generations, and who manages what.</summary>
internal static class ServerRecords
{
    private const string Managers = "managedFields";
    private const string TemplateGeneration = "deprecated.daemonset.template.generation";

    /// <summary>Whether two objects differ in nothing else.</summary>
    public static bool AreAllThatDiffers(ObjectPart first, ObjectPart second) =>
        JsonNode.DeepEquals(Without(first).Node, Without(second).Node);

    /// <summary>Controllers skip an object whose generation they have seen.</summary>
    public static void SetGenerations(string resource, ObjectPart wanted, ObjectPart present)
    {
        var (before, after) = (Without(present), Without(wanted));
        bool Differs(Func<ObjectPart, ObjectPart> part) => !JsonNode.DeepEquals(part(before).Node, part(after).Node);
        var isNew = before.Members.Concat(after.Members)
                .Any(one => one.Key is not ("metadata" or "status") && Differs(content => content[one.Key]))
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

    /// <summary>
    /// Takes the present managers of the fields that an undo keeps. A controller that applies its finalizer can remove
    /// it only as its manager.
    /// </summary>
    public static void KeepManagers(ObjectPart wanted, ObjectPart present, IEnumerable<string> kept)
    {
        var names = kept.Select(static name => $"\"f:{name}\"").ToList();
        var managers = present["metadata"][Managers].Items.Where(one => one["fieldsV1"].Node?.ToJsonString() is { } text
            && names.Exists(name => text.Contains(name, StringComparison.Ordinal))).ToList();
        if (managers.Count > 0)
        {
            var all = managers.Concat(wanted["metadata"][Managers].Items).DistinctBy(
                static one => (one["manager"].Text, one["operation"].Text, one["subresource"].Text));
            wanted["metadata"].Set(Managers, new JsonArray([.. all.Select(static one => one.Node?.DeepClone())]));
        }
    }

    /// <summary>As in an update, a text without managers leaves them as they are.</summary>
    public static void KeepMissingManagers(ObjectPart wanted, ObjectPart present)
    {
        if (!wanted["metadata"][Managers].Exists && present["metadata"][Managers].Node is { } managers)
        {
            wanted["metadata"].Set(Managers, managers.DeepClone());
        }
    }

    private static ObjectPart Without(ObjectPart content)
    {
        var copy = new ObjectPart(content.Node?.DeepClone());
        copy["metadata"].Remove("generation", "resourceVersion", "selfLink", Managers);
        copy["metadata"]["annotations"].Remove(TemplateGeneration);
        copy["metadata"].RemoveIfEmpty("annotations");
        return copy;
    }
}
