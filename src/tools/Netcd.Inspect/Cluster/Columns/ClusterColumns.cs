using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for nodes, namespaces, events, configuration, and the API server's own kinds.</summary>
internal static class ClusterColumns
{
    private const string RoleLabel = "node-role.kubernetes.io/";
    private const string OldRoleLabel = "kubernetes.io/role";

    public static ColumnLayout? Find(string kind) => kind switch
    {
        "Node" => new(
            "NAME|STATUS|ROLES|AGE|VERSION|+INTERNAL-IP|+EXTERNAL-IP|+OS-IMAGE|+KERNEL-VERSION|+CONTAINER-RUNTIME",
            Node),
        "Namespace" => new(
            "NAME|STATUS|AGE", (item, now) => [Name(item), item["status"]["phase"].Text, AgeOf(item, now)]),
        "Event" => new(
            "LAST SEEN|TYPE|REASON|OBJECT|+SUBOBJECT|+SOURCE|MESSAGE|+FIRST SEEN|+COUNT|+NAME", Event),
        "Secret" => new(
            "NAME|TYPE|DATA|AGE",
            (item, now) => [Name(item), item["type"].Text, $"{item["data"].Count}", AgeOf(item, now)]),
        "ConfigMap" => new(
            "NAME|DATA|AGE",
            (item, now) => [Name(item), $"{item["data"].Count + item["binaryData"].Count}", AgeOf(item, now)]),
        "ServiceAccount" => new(
            "NAME|SECRETS|AGE", (item, now) => [Name(item), $"{item["secrets"].Count}", AgeOf(item, now)]),
        "Lease" => new(
            "NAME|HOLDER|AGE", (item, now) => [Name(item), item["spec"]["holderIdentity"].Text, AgeOf(item, now)]),
        "LeaseCandidate" => new("NAME|LEASENAME|BINARYVERSION|EMULATIONVERSION|AGE", LeaseCandidate),
        "ResourceQuota" => new("NAME|REQUEST|LIMIT|AGE", Quota),
        "PriorityClass" => new("NAME|VALUE|GLOBAL-DEFAULT|AGE|PREEMPTIONPOLICY", PriorityClass),
        "RuntimeClass" => new(
            "NAME|HANDLER|AGE", (item, now) => [Name(item), item["handler"].Text, AgeOf(item, now)]),
        "APIService" => new("NAME|SERVICE|AVAILABLE|AGE", ApiService),
        "FlowSchema" => new(
            "NAME|PRIORITYLEVEL|MATCHINGPRECEDENCE|DISTINGUISHERMETHOD|AGE|MISSINGPL", FlowSchema),
        "PriorityLevelConfiguration" => new(
            "NAME|TYPE|NOMINALCONCURRENCYSHARES|QUEUES|HANDSIZE|QUEUELENGTHLIMIT|AGE", PriorityLevel),
        "StorageVersionMigration" => new("NAME|RESOURCE|STATUS", Migration),
        _ => null,
    };

    /// <summary>Returns Ready or NotReady, and whether scheduling is disabled.</summary>
    public static string NodeStatus(ObjectPart node)
    {
        var ready = node["status"]["conditions"].Items.FirstOrDefault(condition => condition["type"].Text == "Ready");
        var status = !ready.Exists ? "Unknown" : ready["status"].Text == "True" ? "Ready" : "NotReady";
        return node["spec"]["unschedulable"].IsTrue ? status + ",SchedulingDisabled" : status;
    }

    /// <param name="type">InternalIP or ExternalIP.</param>
    public static string NodeAddress(ObjectPart node, string type) =>
        node["status"]["addresses"].Items.FirstOrDefault(address => address["type"].Text == type)["address"]
            .TextOr(CellText.None);

    private static string[] Node(ObjectPart node, DateTimeOffset now)
    {
        var info = node["status"]["nodeInfo"];
        var architecture = info["architecture"].Text is { Length: > 0 } name ? $" ({name})" : "";
        return
        [
            Name(node), NodeStatus(node), Roles(node["metadata"]["labels"]), AgeOf(node, now),
            info["kubeletVersion"].Text, NodeAddress(node, "InternalIP"), NodeAddress(node, "ExternalIP"),
            info["osImage"].TextOr(Age.Unknown), info["kernelVersion"].TextOr(Age.Unknown) + architecture,
            info["containerRuntimeVersion"].TextOr(Age.Unknown),
        ];
    }

    private static string Roles(ObjectPart labels)
    {
        var roles = labels.Members
            .Select(label => label.Key.StartsWith(RoleLabel, StringComparison.Ordinal)
                ? label.Key[RoleLabel.Length..]
                : label.Key == OldRoleLabel ? label.Value.Text : "")
            .Where(role => role.Length > 0)
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);
        return string.Join(',', roles) is { Length: > 0 } text ? text : CellText.None;
    }

    private static string[] Event(ObjectPart item, DateTimeOffset now)
    {
        var first = Age.TryRead(item["firstTimestamp"], out _) ? item["firstTimestamp"] : item["eventTime"];
        var last = Age.TryRead(item["lastTimestamp"], out _) ? item["lastTimestamp"] : first;
        var series = item["series"];
        var target = item["involvedObject"];
        var name = target["name"].Text is { Length: > 0 } given ? $"/{given}" : "";
        var source = item["source"]["component"].TextOr(item["reportingComponent"].Text);
        var host = item["source"]["host"].TextOr(item["reportingInstance"].Text);
        return
        [
            Age.Since(series.Exists ? series["lastObservedTime"] : last, now), item["type"].Text, item["reason"].Text,
            target["kind"].Text.ToLowerInvariant() + name, target["fieldPath"].Text,
            host.Length > 0 ? $"{source}, {host}" : source, item["message"].Text.Trim(), Age.Since(first, now),
            $"{(series.Exists ? series["count"].Number : Math.Max(1, item["count"].Number))}", Name(item),
        ];
    }

    private static string[] LeaseCandidate(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        return
        [
            Name(item), spec["leaseName"].Text, spec["binaryVersion"].Text, spec["emulationVersion"].Text,
            AgeOf(item, now),
        ];
    }

    private static string[] Quota(ObjectPart item, DateTimeOffset now)
    {
        var used = item["status"]["used"];
        var limits = item["status"]["hard"].Members
            .OrderBy(limit => limit.Key, StringComparer.Ordinal)
            .Select(limit => (limit.Key, Text: $"{limit.Key}: {used[limit.Key].TextOr("0")}/{limit.Value.Text}"))
            .ToLookup(limit => limit.Key.StartsWith("limits.", StringComparison.Ordinal), limit => limit.Text);
        return [Name(item), string.Join(", ", limits[false]), string.Join(", ", limits[true]), AgeOf(item, now)];
    }

    private static string[] PriorityClass(ObjectPart item, DateTimeOffset now) =>
    [
        Name(item), $"{item["value"].Number}", CellText.Bool(item["globalDefault"]), AgeOf(item, now),
        item["preemptionPolicy"].Text,
    ];

    private static string[] ApiService(ObjectPart item, DateTimeOffset now)
    {
        var service = item["spec"]["service"];
        var available = item["status"]["conditions"].Items
            .FirstOrDefault(condition => condition["type"].Text == "Available");
        var status = available["status"].TextOr("Unknown");
        return
        [
            Name(item), service.Exists ? $"{service["namespace"].Text}/{service["name"].Text}" : "Local",
            status is "True" || !available.Exists ? status : $"{status} ({available["reason"].Text})", AgeOf(item, now),
        ];
    }

    private static string[] FlowSchema(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        var dangling = item["status"]["conditions"].Items
            .FirstOrDefault(condition => condition["type"].Text == "Dangling");
        return
        [
            Name(item), spec["priorityLevelConfiguration"]["name"].Text, $"{spec["matchingPrecedence"].Number}",
            spec["distinguisherMethod"]["type"].TextOr(CellText.None), AgeOf(item, now),
            dangling["status"].TextOr("?"),
        ];
    }

    private static string[] PriorityLevel(ObjectPart item, DateTimeOffset now)
    {
        var limited = item["spec"]["limited"];
        var queuing = limited["limitResponse"]["queuing"];
        return
        [
            Name(item), item["spec"]["type"].Text, limited["nominalConcurrencyShares"].TextOr(CellText.None),
            queuing["queues"].TextOr(CellText.None), queuing["handSize"].TextOr(CellText.None),
            queuing["queueLengthLimit"].TextOr(CellText.None), AgeOf(item, now),
        ];
    }

    private static string[] Migration(ObjectPart item, DateTimeOffset now)
    {
        var resource = item["spec"]["resource"];
        var group = resource["group"].Text is { Length: > 0 } name ? $".{name}" : "";
        var status = item["status"]["conditions"].Items
            .LastOrDefault(condition => condition["status"].Text == "True"
                && condition["type"].Text is "Running" or "Failed" or "Succeeded")["type"].TextOr("Unknown");
        return [Name(item), resource["resource"].Text + group, status];
    }
}
