using System.Text.Json;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Serving;

/// <summary>Converts ingresses and endpoint slices from v1beta1 to v1.</summary>
internal static class NetworkObjects
{
    private const string HostLabel = "kubernetes.io/hostname";

    public static void ConvertIngress(JsonNode? spec)
    {
        spec.Rename("backend", "defaultBackend");
        ConvertBackend(spec.At("defaultBackend"));
        foreach (var path in spec.At("rules").Objects().SelectMany(static rule => rule.At("http", "paths").Objects()))
        {
            path.Default("pathType", "ImplementationSpecific");
            ConvertBackend(path["backend"]);
        }
    }

    public static void ConvertEndpoints(JsonNode? endpoints)
    {
        foreach (var endpoint in endpoints.Objects())
        {
            var topology = endpoint.Take("topology");
            endpoint.Put("zone", topology.Take("topology.kubernetes.io/zone"));
            if (endpoint["nodeName"] is { } node && node.Text() == topology.At(HostLabel).Text())
            {
                topology.Take(HostLabel);
            }

            endpoint.Put("deprecatedTopology", topology);
        }
    }

    private static void ConvertBackend(JsonNode? backend)
    {
        var (name, port) = (backend.Take("serviceName"), backend.Take("servicePort"));
        if (name.Text().Length > 0)
        {
            var member = port?.GetValueKind() == JsonValueKind.String ? "name" : "number";
            backend.Put("service", new JsonObject { ["name"] = name, ["port"] = new JsonObject { [member] = port } });
        }
    }
}
