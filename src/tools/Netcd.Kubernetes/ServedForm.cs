using System.Text.Json.Nodes;
using Netcd.Kubernetes.Serving;

namespace Netcd.Kubernetes;

/// <summary>
/// Turns a stored object into the one that today's API server gives to kubectl. The server stores some kinds in an
/// older version, and an old cluster has objects in versions that no longer exist.
/// </summary>
public static class ServedForm
{
    // A converted object gets no empty fields that are newer than this release, because its clusters refuse them.
    private const int TargetRelease = 34;

    /// <summary>
    /// Converts the content of a sound object in place. If that cannot be done exactly, the version stays as it is.
    /// </summary>
    public static void Convert(JsonObject content, KindTable kinds)
    {
        ArgumentNullException.ThrowIfNull(content);
        ArgumentNullException.ThrowIfNull(kinds);
        switch (content["apiVersion"].Text(), content["kind"].Text())
        {
            case ("v1", var kind):
                CoreObjects.Complete(content, kind);
                break;
            case ("apiextensions.k8s.io/v1beta1", Definitions.Kind):
                Definitions.Convert(content);
                break;
            case ("apiregistration.k8s.io/v1beta1", "APIService"):
                content["apiVersion"] = "apiregistration.k8s.io/v1";
                content["spec"].At("service").Default("port", 443L);
                break;
            case var (apiVersion, kind) when kinds.FindType(apiVersion, kind) is not null
                && OldVersions.TargetOf(apiVersion, kind) is { } target:
                Replace(content, target, kinds, copy => OldVersions.Convert(copy, apiVersion, kind));
                break;
        }

        // The claims in a stateful set have their own kind only when they are served.
        if ((content["apiVersion"].Text(), content["kind"].Text()) is ("apps/v1", "StatefulSet"))
        {
            foreach (var claim in content.At("spec", "volumeClaimTemplates").Objects())
            {
                claim["apiVersion"] = "v1";
                claim["kind"] = "PersistentVolumeClaim";
            }
        }
    }

    /// <summary>Converts an event of the core group in place to its form in the group <c>events.k8s.io</c>.</summary>
    public static void ConvertToEventsGroup(JsonObject content, KindTable kinds)
    {
        ArgumentNullException.ThrowIfNull(content);
        if ((content["apiVersion"].Text(), content["kind"].Text()) is ("v1", "Event"))
        {
            Replace(content, "events.k8s.io/v1", kinds, CoreObjects.RenameEventFields);
        }
    }

    /// <summary>
    /// Changes a served object in place, so that today's API server creates it: drops the fields that Kubernetes has
    /// removed, and gives old definitions of custom resources a schema. Returns a note for each change that matters.
    /// </summary>
    public static IReadOnlyList<string> MakeCreatable(JsonObject content, KindTable kinds)
    {
        ArgumentNullException.ThrowIfNull(content);
        ArgumentNullException.ThrowIfNull(kinds);
        var notes = new List<string>();
        var (apiVersion, kind) = (content["apiVersion"].Text(), content["kind"].Text());
        RemovedFields.Drop(content, kinds.FindType(apiVersion, kind) ?? kinds.ObjectWithMetadata, notes);
        if ((apiVersion, kind) is (Definitions.ApiVersion, Definitions.Kind)
            && Definitions.MoveKeepingIntoSchemas(content))
        {
            notes.Add("spec.preserveUnknownFields is no longer allowed: the schemas keep unknown fields instead");
        }

        return notes;
    }

    // Writing the result proves that the new version has all of its fields. Reading it gives that version's JSON.
    private static void Replace(JsonObject content, string apiVersion, KindTable kinds, Action<JsonObject> convert)
    {
        var copy = (JsonObject)content.DeepClone();
        byte[] written;
        try
        {
            convert(copy);
            copy["apiVersion"] = apiVersion;
            written = ObjectWriter.Write(copy, ValueEncoding.Protobuf, kinds, TargetRelease);
        }
        catch (ObjectFormatException)
        {
            return;
        }

        if (ObjectReader.Read(written, kinds) is { IsKnownKind: true, Content: { } served })
        {
            content.Clear();
            foreach (var name in served.Select(static member => member.Key).ToList())
            {
                content[name] = served.Take(name);
            }
        }
    }
}
