namespace Netcd.KubernetesSchema;

/// <summary>Facts about resources that only the API server's own code and its discovery documents contain.</summary>
internal static class ResourceFacts
{
    /// <summary>The short names that kubectl accepts, by plural name.</summary>
    public static IReadOnlyDictionary<string, string> ShortNames { get; } = new Dictionary<string, string>
    {
        ["certificatesigningrequests"] = "csr",
        ["clustercidrs"] = "cc",
        ["configmaps"] = "cm",
        ["cronjobs"] = "cj",
        ["customresourcedefinitions"] = "crd,crds",
        ["daemonsets"] = "ds",
        ["deployments"] = "deploy",
        ["endpoints"] = "ep",
        ["events"] = "ev",
        ["horizontalpodautoscalers"] = "hpa",
        ["ingresses"] = "ing",
        ["ipaddresses"] = "ip",
        ["limitranges"] = "limits",
        ["namespaces"] = "ns",
        ["networkpolicies"] = "netpol",
        ["nodes"] = "no",
        ["persistentvolumeclaims"] = "pvc",
        ["persistentvolumes"] = "pv",
        ["poddisruptionbudgets"] = "pdb",
        ["pods"] = "po",
        ["podsecuritypolicies"] = "psp",
        ["priorityclasses"] = "pc",
        ["replicasets"] = "rs",
        ["replicationcontrollers"] = "rc",
        ["resourcequotas"] = "quota",
        ["serviceaccounts"] = "sa",
        ["services"] = "svc",
        ["statefulsets"] = "sts",
        ["storageclasses"] = "sc",
        ["volumeattributesclasses"] = "vac",
    };

    /// <summary>The paths of resources that the API server does not store under their plural name.</summary>
    public static IReadOnlyDictionary<string, string> Places { get; } = new Dictionary<string, string>
    {
        ["apiservices"] = "apiregistration.k8s.io/apiservices",
        ["customresourcedefinitions"] = "apiextensions.k8s.io/customresourcedefinitions",
        ["endpoints"] = "services/endpoints",
        ["ingresses"] = "ingress",
        ["nodes"] = "minions",
        ["podsecuritypolicies"] = "podsecuritypolicy",
        ["replicationcontrollers"] = "controllers",
        ["services"] = "services/specs",
    };

    /// <summary>Kinds that a client can get although the API server does not store them.</summary>
    public static IReadOnlySet<string> Computed { get; } = new HashSet<string> { "ComponentStatus" };

    public static string Plural(string kind)
    {
        var name = kind.ToLowerInvariant();
        return name switch
        {
            "endpoints" or "resourceclaimparameters" or "resourceclassparameters" => name,
            _ when name.EndsWith('s') => name + "es",
            _ when name.EndsWith('y') => name[..^1] + "ies",
            _ => name + "s",
        };
    }
}
