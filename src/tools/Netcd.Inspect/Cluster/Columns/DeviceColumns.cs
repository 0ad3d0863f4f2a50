using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for devices that pods claim, and for groups of pods that are scheduled together.</summary>
internal static class DeviceColumns
{
    public static ColumnLayout? Find(string kind) => kind switch
    {
        "DeviceClass" or "ResourceClaimTemplate" or "Workload" => new(
            "NAME|AGE", (item, now) => [Name(item), AgeOf(item, now)]),
        "ResourceClaim" => new("NAME|STATE|AGE", (item, now) => [Name(item), ClaimState(item), AgeOf(item, now)]),
        "ResourceSlice" => new("NAME|NODE|DRIVER|POOL|AGE", Slice),
        "DeviceTaintRule" => new("NAME|KEY|VALUE|EFFECT|TIMEADDED|AGE", TaintRule),
        "PodGroup" => new("NAME|POLICY|WORKLOAD|STATUS|AGE", PodGroup),
        _ => null,
    };

    private static string ClaimState(ObjectPart item)
    {
        var isDeleted = item["metadata"]["deletionTimestamp"].Exists;
        if (!item["status"]["allocation"].Exists)
        {
            return isDeleted ? "deleted" : "pending";
        }

        return (isDeleted ? "deleted," : "") + "allocated"
            + (item["status"]["reservedFor"].Count > 0 ? ",reserved" : "");
    }

    private static string[] Slice(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        return
        [
            Name(item), spec["nodeName"].Text, spec["driver"].Text, spec["pool"]["name"].Text, AgeOf(item, now),
        ];
    }

    private static string[] TaintRule(ObjectPart item, DateTimeOffset now)
    {
        var taint = item["spec"]["taint"];
        return
        [
            Name(item), taint["key"].Text, taint["value"].Text, taint["effect"].Text,
            taint["timeAdded"].Exists ? Age.Since(taint["timeAdded"], now) : "", AgeOf(item, now),
        ];
    }

    private static string[] PodGroup(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        var conditions = item["status"]["conditions"].Items.ToList();
        var scheduled = conditions.Find(condition => condition["type"].Text == "PodGroupScheduled");
        var disrupted = conditions.Find(condition => condition["type"].Text == "DisruptionTarget");
        var status = !scheduled.Exists ? "Pending" : scheduled["status"].Text == "True" ? "Scheduled" : "Unschedulable";
        return
        [
            Name(item), spec["schedulingPolicy"]["gang"].Exists ? "Gang" : "Basic",
            spec["podGroupTemplateRef"]["workload"]["workloadName"].TextOr(CellText.None),
            disrupted.Exists ? disrupted["reason"].Text : status, AgeOf(item, now),
        ];
    }
}
