using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Serving;

/// <summary>Converts the alpha and beta versions of built-in kinds to their stable versions.</summary>
internal static class OldVersions
{
    // In v1beta1 an empty selector of a disruption budget matches no pod, and in v1 all. Each has a label for the
    // other.
    private const string BudgetLabel = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";

    private const string ZeroSharesAnnotation = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";

    /// <summary>Returns the version to convert to; null if the object stays as it is.</summary>
    public static string? TargetOf(string apiVersion, string kind)
    {
        if (StableVersionOf(kind) is not { } target || target == apiVersion
            || apiVersion is "discovery.k8s.io/v1alpha1"
            || apiVersion.StartsWith("resource.k8s.io/v1alpha", StringComparison.Ordinal))
        {
            return null;
        }

        var group = apiVersion.Split('/')[0];
        return group == "extensions" || group == target.Split('/')[0] ? target : null;
    }

    /// <summary>Changes the fields that differ in the stable version. Most kinds have none.</summary>
    /// <exception cref="ObjectFormatException">The object has no exact form in that version.</exception>
    public static void Convert(JsonObject content, string apiVersion, string kind)
    {
        var spec = content["spec"];
        switch (kind)
        {
            case "Deployment" when spec.Take("rollbackTo") is { } rollback:
                Annotate(content, "deprecated.deployment.rollback.to", $"{rollback.At("revision") ?? 0L}");
                break;
            case "DaemonSet" when spec.Take("templateGeneration") is { } generation:
                Annotate(content, "deprecated.daemonset.template.generation", $"{generation}");
                break;
            case "HorizontalPodAutoscaler":
                Autoscalers.Convert(content, apiVersion);
                break;
            case "Ingress":
                NetworkObjects.ConvertIngress(spec);
                break;
            case "EndpointSlice":
                NetworkObjects.ConvertEndpoints(content["endpoints"]);
                break;
            case "PodDisruptionBudget" when spec.At("selector") is JsonObject selector:
                ConvertBudgetSelector(selector);
                break;
            case "PriorityLevelConfiguration" when spec.At("limited") is JsonObject limited:
                limited.Rename("assuredConcurrencyShares", "nominalConcurrencyShares");
                content.At("metadata", "annotations").Take(ZeroSharesAnnotation);
                break;
            case "MutatingWebhookConfiguration" or "ValidatingWebhookConfiguration":
                CompleteWebhooks(content["webhooks"]);
                break;
            case "CertificateSigningRequest" when spec.At("signerName") is null:
                throw new ObjectFormatException("the request has no signer");
            case "ResourceClaim" or "ResourceClaimTemplate"
                or "ResourceSlice" when apiVersion == "resource.k8s.io/v1beta1":
                ConvertDevices(spec.At("spec") ?? spec);
                break;
        }
    }

    // Kinds that became stable after 1.34 are missing, because the clusters that store them may not serve that version.
    private static string? StableVersionOf(string kind) => kind switch
    {
        "ControllerRevision" or "DaemonSet" or "Deployment" or "ReplicaSet" or "StatefulSet" => "apps/v1",
        "HorizontalPodAutoscaler" => "autoscaling/v2",
        "CronJob" => "batch/v1",
        "MutatingWebhookConfiguration" or "ValidatingWebhookConfiguration" or "ValidatingAdmissionPolicy"
            or "ValidatingAdmissionPolicyBinding" => "admissionregistration.k8s.io/v1",
        "CertificateSigningRequest" => "certificates.k8s.io/v1",
        "Lease" => "coordination.k8s.io/v1",
        "EndpointSlice" => "discovery.k8s.io/v1",
        "FlowSchema" or "PriorityLevelConfiguration" => "flowcontrol.apiserver.k8s.io/v1",
        "Ingress" or "IngressClass" or "IPAddress" or "NetworkPolicy" or "ServiceCIDR" => "networking.k8s.io/v1",
        "RuntimeClass" => "node.k8s.io/v1",
        "PodDisruptionBudget" => "policy/v1",
        "ClusterRole" or "ClusterRoleBinding" or "Role" or "RoleBinding" => "rbac.authorization.k8s.io/v1",
        "DeviceClass" or "ResourceClaim" or "ResourceClaimTemplate" or "ResourceSlice" => "resource.k8s.io/v1",
        "PriorityClass" => "scheduling.k8s.io/v1",
        "CSIDriver" or "CSINode" or "CSIStorageCapacity" or "StorageClass" or "VolumeAttachment"
            or "VolumeAttributesClass" => "storage.k8s.io/v1",
        _ => null,
    };

    private static void Annotate(JsonObject content, string name, string text) =>
        content.Open("metadata").Open("annotations")[name] = text;

    private static void ConvertBudgetSelector(JsonObject selector)
    {
        if (selector.Count == 0)
        {
            selector["matchExpressions"] = Expression("Exists");
        }
        else if (selector.Count == 1 && JsonNode.DeepEquals(selector["matchExpressions"], Expression("DoesNotExist")))
        {
            selector.Clear();
        }

        static JsonArray Expression(string word) => new(new JsonObject { ["key"] = BudgetLabel, ["operator"] = word });
    }

    // These fields are newer than some stored webhooks, and have other defaults in v1.
    private static void CompleteWebhooks(JsonNode? webhooks)
    {
        foreach (var webhook in webhooks.Objects())
        {
            webhook.Default("admissionReviewVersions", new JsonArray("v1beta1"));
            webhook.Default("failurePolicy", "Ignore");
            webhook.Default("matchPolicy", "Exact");
            webhook.Default("sideEffects", "Unknown");
            webhook.Default("timeoutSeconds", 30L);
        }
    }

    private static void ConvertDevices(JsonNode? spec)
    {
        foreach (var device in spec.At("devices").Objects())
        {
            var basic = device.Take("basic") as JsonObject ?? [];
            foreach (var name in basic.Select(static member => member.Key).ToList())
            {
                device.Put(name, basic.Take(name));
            }
        }

        foreach (var request in spec.At("devices", "requests").Objects())
        {
            var exactly = request.Gather(
                "deviceClassName", "selectors", "allocationMode", "count", "adminAccess", "tolerations", "capacity");
            request.Put("exactly", exactly["deviceClassName"].Text().Length > 0 ? exactly : null);
        }
    }
}
