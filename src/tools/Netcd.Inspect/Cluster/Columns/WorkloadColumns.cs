using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for pods, and for the kinds that create them.</summary>
internal static class WorkloadColumns
{
    private const string ContainerHeads = "|+CONTAINERS|+IMAGES|+SELECTOR";

    // The status of an unfinished job is the first of these conditions that is true.
    private static readonly string[] UnfinishedStates = ["Suspended", "FailureTarget", "SuccessCriteriaMet"];

    public static ColumnLayout? Find(string kind) => kind switch
    {
        "Pod" => new(
            "NAME|READY|STATUS|RESTARTS|AGE|+IP|+NODE|+NOMINATED NODE|+READINESS GATES", Pod),
        "Deployment" => new($"NAME|READY|UP-TO-DATE|AVAILABLE|AGE{ContainerHeads}", Deployment),
        "ReplicaSet" or "ReplicationController" => new($"NAME|DESIRED|CURRENT|READY|AGE{ContainerHeads}", ReplicaSet),
        "StatefulSet" => new("NAME|READY|AGE|+CONTAINERS|+IMAGES", StatefulSet),
        "DaemonSet" => new(
            $"NAME|DESIRED|CURRENT|READY|UP-TO-DATE|AVAILABLE|NODE SELECTOR|AGE{ContainerHeads}", DaemonSet),
        "Job" => new($"NAME|STATUS|COMPLETIONS|DURATION|AGE{ContainerHeads}", Job),
        "CronJob" => new(
            $"NAME|SCHEDULE|TIMEZONE|SUSPEND|ACTIVE|LAST SCHEDULE|AGE{ContainerHeads}", CronJob),
        "HorizontalPodAutoscaler" => new(
            "NAME|REFERENCE|TARGETS|MINPODS|MAXPODS|REPLICAS|AGE", AutoscalerCells.Of),
        "PodDisruptionBudget" => new(
            "NAME|MIN AVAILABLE|MAX UNAVAILABLE|ALLOWED DISRUPTIONS|AGE", DisruptionBudget),
        "ControllerRevision" => new("NAME|CONTROLLER|REVISION|AGE", ControllerRevision),
        "PodTemplate" => new("NAME|CONTAINERS|IMAGES|POD LABELS", PodTemplate),
        _ => null,
    };

    private static string[] Pod(ObjectPart pod, DateTimeOffset now)
    {
        var state = PodState.Of(pod);
        var restarts = state is { Restarts: > 0, LastRestart: { } last }
            ? $"{state.Restarts} ({Age.Format(now - last)} ago)"
            : $"{state.Restarts}";
        var (spec, status) = (pod["spec"], pod["status"]);
        var gates = spec["readinessGates"].Items.Select(gate => gate["conditionType"].Text).ToList();
        var open = gates.Count(gate => status["conditions"].Items.Any(condition =>
            condition["type"].Text == gate && condition["status"].Text == "True"));
        return
        [
            Name(pod), $"{state.Ready}/{state.Total}", state.Reason, restarts, AgeOf(pod, now),
            status["podIPs"].Items.FirstOrDefault()["ip"].TextOr(CellText.None),
            spec["nodeName"].TextOr(CellText.None),
            status["nominatedNodeName"].TextOr(CellText.None),
            gates.Count == 0 ? CellText.None : $"{open}/{gates.Count}",
        ];
    }

    private static string[] Deployment(ObjectPart item, DateTimeOffset now)
    {
        var status = item["status"];
        return
        [
            Name(item), $"{status["readyReplicas"].Number}/{item["spec"]["replicas"].Number}",
            $"{status["updatedReplicas"].Number}", $"{status["availableReplicas"].Number}", AgeOf(item, now),
            .. Containers(item["spec"]),
        ];
    }

    private static string[] ReplicaSet(ObjectPart item, DateTimeOffset now) =>
    [
        Name(item), $"{item["spec"]["replicas"].Number}", $"{item["status"]["replicas"].Number}",
        $"{item["status"]["readyReplicas"].Number}", AgeOf(item, now), .. Containers(item["spec"]),
    ];

    private static string[] StatefulSet(ObjectPart item, DateTimeOffset now) =>
    [
        Name(item), $"{item["status"]["readyReplicas"].Number}/{item["spec"]["replicas"].Number}", AgeOf(item, now),
        .. Containers(item["spec"])[..2],
    ];

    private static string[] DaemonSet(ObjectPart item, DateTimeOffset now)
    {
        var status = item["status"];
        return
        [
            Name(item), $"{status["desiredNumberScheduled"].Number}", $"{status["currentNumberScheduled"].Number}",
            $"{status["numberReady"].Number}", $"{status["updatedNumberScheduled"].Number}",
            $"{status["numberAvailable"].Number}", CellText.Labels(item["spec"]["template"]["spec"]["nodeSelector"]),
            AgeOf(item, now), .. Containers(item["spec"]),
        ];
    }

    private static string[] Job(ObjectPart job, DateTimeOffset now)
    {
        var (spec, status) = (job["spec"], job["status"]);
        var completions = spec["completions"].Exists
            ? $"{spec["completions"].Number}"
            : spec["parallelism"].Number > 1 ? $"1 of {spec["parallelism"].Number}" : "1";
        var duration = !Age.TryRead(status["startTime"], out var start)
            ? ""
            : Age.Format((Age.TryRead(status["completionTime"], out var end) ? end : now) - start);
        return
        [
            Name(job), JobStatus(job), $"{status["succeeded"].Number}/{completions}", duration, AgeOf(job, now),
            .. Containers(spec),
        ];
    }

    private static string JobStatus(ObjectPart job)
    {
        var held = job["status"]["conditions"].Items
            .Where(condition => condition["status"].Text == "True")
            .Select(condition => condition["type"].Text)
            .ToHashSet(StringComparer.Ordinal);
        var isDeleted = job["metadata"]["deletionTimestamp"].Exists;
        return held.Contains("Complete") ? "Complete"
            : held.Contains("Failed") ? "Failed"
            : isDeleted ? "Terminating"
            : UnfinishedStates.FirstOrDefault(held.Contains) ?? "Running";
    }

    private static string[] CronJob(ObjectPart item, DateTimeOffset now)
    {
        var (spec, status) = (item["spec"], item["status"]);
        return
        [
            Name(item), spec["schedule"].Text, spec["timeZone"].TextOr(CellText.None),
            spec["suspend"].Exists ? (spec["suspend"].IsTrue ? "True" : "False") : CellText.Unset,
            $"{status["active"].Count}",
            status["lastScheduleTime"].Exists ? Age.Since(status["lastScheduleTime"], now) : CellText.None,
            AgeOf(item, now), .. Containers(spec["jobTemplate"]["spec"]),
        ];
    }

    private static string[] DisruptionBudget(ObjectPart item, DateTimeOffset now) =>
    [
        Name(item), item["spec"]["minAvailable"].TextOr("N/A"), item["spec"]["maxUnavailable"].TextOr("N/A"),
        $"{item["status"]["disruptionsAllowed"].Number}", AgeOf(item, now),
    ];

    private static string[] ControllerRevision(ObjectPart item, DateTimeOffset now)
    {
        var owner = item["metadata"]["ownerReferences"].Items.FirstOrDefault(owner => owner["controller"].IsTrue);
        var group = owner["apiVersion"].Text.Split('/') is [var name, _] ? $".{name}" : "";
        return
        [
            Name(item),
            owner.Exists ? $"{owner["kind"].Text}{group}".ToLowerInvariant() + $"/{owner["name"].Text}" : CellText.None,
            $"{item["revision"].Number}", AgeOf(item, now),
        ];
    }

    private static string[] PodTemplate(ObjectPart item, DateTimeOffset now)
    {
        var template = item["template"];
        return
        [
            Name(item), CellText.Containers(template["spec"]), CellText.Images(template["spec"]),
            CellText.Labels(template["metadata"]["labels"]),
        ];
    }

    // A replication controller's selector is a plain set of labels.
    private static string[] Containers(ObjectPart spec)
    {
        var (pod, selector) = (spec["template"]["spec"], spec["selector"]);
        var isPlain = selector.Members.Any(member => member.Value.Node is JsonValue);
        return
        [
            CellText.Containers(pod), CellText.Images(pod),
            isPlain ? CellText.Labels(selector) : CellText.Selector(selector),
        ];
    }
}
