using Netcd.Base;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>The resources that need special care, as <see cref="SavedObject.Resource"/> names them.</summary>
internal static class ResourceWords
{
    public const string Namespaces = "namespaces";
    public const string Definitions = "customresourcedefinitions.apiextensions.k8s.io";
    public const string Volumes = "persistentvolumes";
    public const string Claims = "persistentvolumeclaims";
    public const string Secrets = "secrets";
    public const string ConfigMaps = "configmaps";
    public const string Accounts = "serviceaccounts";
    public const string Services = "services";
    public const string Pods = "pods";
    public const string Jobs = "jobs";
    public const string CronJobs = "cronjobs";
    public const string Deployments = "deployments";
    public const string StatefulSets = "statefulsets";
    public const string DaemonSets = "daemonsets";
    public const string ReplicaSets = "replicasets";
    public const string Revisions = "controllerrevisions";

    /// <summary>The annotation of a claim that the volume controller has bound.</summary>
    public const string BindCompleted = "pv.kubernetes.io/bind-completed";

    public const string AccountName = "kubernetes.io/service-account.name";
    public const string AccountUid = "kubernetes.io/service-account.uid";
    public const string TokenType = "kubernetes.io/service-account-token";

    // Each object comes after those that it needs. Limit ranges come before the controllers, whose new pods need their
    // defaults, and after what they might refuse. A new quota refuses everything until its usage has been counted.
    private static readonly string[] Order =
    [
        Namespaces, Definitions, ConfigMaps, Secrets, Claims, Volumes, "roles", "rolebindings", "networkpolicies",
        Accounts, TokenType, Services, "", Pods, "limitranges", Deployments, StatefulSets, DaemonSets,
        "replicationcontrollers", ReplicaSets, CronJobs, Jobs, ".", "resourcequotas",
    ];

    /// <summary>The position of an object in the order of creation.</summary>
    public static int RankOf(SavedObject item) =>
        Array.IndexOf(Order, IsToken(item) ? TokenType : item.Resource) is >= 0 and var rank
            ? rank
            : Array.IndexOf(Order, item.Place.Group.Length == 0 ? "" : ".");

    /// <summary>The position of the first controller of pods in the order of creation.</summary>
    public static int RankOfWorkloads => Array.IndexOf(Order, Deployments);

    /// <summary>Whether an object is the token of a service account.</summary>
    public static bool IsToken(SavedObject item) => item.Resource == Secrets && item.Read()["type"].Text == TokenType;

    /// <summary>Counts objects by resource: <c>pods (3), events (12)</c>.</summary>
    public static string Count(IEnumerable<SavedObject> items) => VisibleText.Of(string.Join(
        ", ", items.CountBy(item => item.Resource, StringComparer.Ordinal).Select(one => $"{one.Key} ({one.Value})")));
}
