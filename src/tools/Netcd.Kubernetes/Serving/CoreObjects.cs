using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Serving;

/// <summary>What the API server adds to objects of the core group when it reads them.</summary>
internal static class CoreObjects
{
    public static void Complete(JsonObject content, string kind)
    {
        switch (kind)
        {
            case "Service":
                CompleteService(content["spec"]);
                break;
            case "Pod" when content["status"].At("podIP").Text() is { Length: > 0 } address:
                content["status"].Default("podIPs", new JsonArray(new JsonObject { ["ip"] = address }));
                break;
            case "Node" when content["spec"].At("podCIDR").Text() is { Length: > 0 } range:
                content["spec"].Default("podCIDRs", new JsonArray(range));
                break;
            case "PersistentVolume" or "PersistentVolumeClaim":
                content["status"].Default("phase", "Pending");
                break;
        }
    }

    public static void RenameEventFields(JsonObject content)
    {
        content.Rename("involvedObject", "regarding");
        content.Rename("message", "note");
        content.Rename("reportingComponent", "reportingController");
        foreach (var name in (string[])["source", "firstTimestamp", "lastTimestamp", "count"])
        {
            content.Put($"deprecated{char.ToUpperInvariant(name[0])}{name[1..]}", content.Take(name));
            content.Remove(name);
        }

        content["series"].Take("state");
    }

    // Before 1.20, a service had only one address. The family of a service without one depends on the cluster.
    private static void CompleteService(JsonNode? spec)
    {
        if (spec.At("clusterIP").Text() is not { Length: > 0 } address || spec.At("clusterIPs") is not null)
        {
            return;
        }

        spec.Put("clusterIPs", new JsonArray(address));
        if (address != "None")
        {
            spec.Default(
                "ipFamilies", new JsonArray(address.Contains(':', StringComparison.Ordinal) ? "IPv6" : "IPv4"));
            spec.Default("ipFamilyPolicy", "SingleStack");
        }
    }
}
