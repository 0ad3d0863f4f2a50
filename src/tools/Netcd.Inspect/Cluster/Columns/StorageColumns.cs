using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for volumes, their classes and their drivers.</summary>
internal static class StorageColumns
{
    private const string ClassAnnotation = "volume.beta.kubernetes.io/storage-class";

    public static ColumnLayout? Find(string kind) => kind switch
    {
        "PersistentVolume" => new(
            "NAME|CAPACITY|ACCESS MODES|RECLAIM POLICY|STATUS|CLAIM|STORAGECLASS|VOLUMEATTRIBUTESCLASS|REASON|AGE"
            + "|+VOLUMEMODE",
            Volume),
        "PersistentVolumeClaim" => new(
            "NAME|STATUS|VOLUME|CAPACITY|ACCESS MODES|STORAGECLASS|VOLUMEATTRIBUTESCLASS|AGE|+VOLUMEMODE", Claim),
        "StorageClass" => new(
            "NAME|PROVISIONER|RECLAIMPOLICY|VOLUMEBINDINGMODE|ALLOWVOLUMEEXPANSION|AGE", StorageClass),
        "VolumeAttributesClass" => new(
            "NAME|DRIVERNAME|AGE", (item, now) => [Name(item), item["driverName"].Text, AgeOf(item, now)]),
        "VolumeAttachment" => new("NAME|ATTACHER|PV|NODE|ATTACHED|AGE", Attachment),
        "CSINode" => new(
            "NAME|DRIVERS|AGE", (item, now) => [Name(item), $"{item["spec"]["drivers"].Count}", AgeOf(item, now)]),
        "CSIDriver" => new(
            "NAME|ATTACHREQUIRED|PODINFOONMOUNT|STORAGECAPACITY|TOKENREQUESTS|REQUIRESREPUBLISH|MODES|AGE", Driver),
        "CSIStorageCapacity" => new(
            "NAME|STORAGECLASSNAME|CAPACITY",
            (item, _) => [Name(item), item["storageClassName"].Text, item["capacity"].TextOr(CellText.Unset)]),
        _ => null,
    };

    private static string[] Volume(ObjectPart item, DateTimeOffset now)
    {
        var (spec, claim) = (item["spec"], item["spec"]["claimRef"]);
        return
        [
            Name(item), spec["capacity"]["storage"].TextOr("0"), CellText.AccessModes(spec["accessModes"]),
            spec["persistentVolumeReclaimPolicy"].Text, Phase(item),
            claim.Exists ? $"{claim["namespace"].Text}/{claim["name"].Text}" : "", Class(item),
            spec["volumeAttributesClassName"].TextOr(CellText.Unset), item["status"]["reason"].Text, AgeOf(item, now),
            spec["volumeMode"].TextOr(CellText.Unset),
        ];
    }

    private static string[] Claim(ObjectPart item, DateTimeOffset now)
    {
        var (spec, status) = (item["spec"], item["status"]);
        var isBound = spec["volumeName"].Text.Length > 0;
        return
        [
            Name(item), Phase(item), spec["volumeName"].Text,
            isBound ? status["capacity"]["storage"].TextOr("0") : "",
            isBound ? CellText.AccessModes(status["accessModes"]) : "", Class(item),
            spec["volumeAttributesClassName"].TextOr(CellText.Unset), AgeOf(item, now),
            spec["volumeMode"].TextOr(CellText.Unset),
        ];
    }

    // A stored object may lack the phase, because the API server sets the first one when it reads the object.
    private static string Phase(ObjectPart item) =>
        item["metadata"]["deletionTimestamp"].Exists ? "Terminating" : item["status"]["phase"].TextOr("Pending");

    private static string Class(ObjectPart item) =>
        item["metadata"]["annotations"][ClassAnnotation] is { Exists: true } annotation
            ? annotation.Text
            : item["spec"]["storageClassName"].Text;

    private static string[] StorageClass(ObjectPart item, DateTimeOffset now)
    {
        var annotations = item["metadata"]["annotations"];
        var isDefault = annotations["storageclass.kubernetes.io/is-default-class"].Text == "true"
            || annotations["storageclass.beta.kubernetes.io/is-default-class"].Text == "true";
        return
        [
            Name(item) + (isDefault ? " (default)" : ""), item["provisioner"].Text,
            item["reclaimPolicy"].TextOr("Delete"), item["volumeBindingMode"].TextOr("Immediate"),
            CellText.Bool(item["allowVolumeExpansion"]), AgeOf(item, now),
        ];
    }

    private static string[] Attachment(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        return
        [
            Name(item), spec["attacher"].Text, spec["source"]["persistentVolumeName"].Text, spec["nodeName"].Text,
            CellText.Bool(item["status"]["attached"]), AgeOf(item, now),
        ];
    }

    private static string[] Driver(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        var modes = string.Join(',', spec["volumeLifecycleModes"].Items.Select(mode => mode.Text));
        return
        [
            Name(item), CellText.Bool(spec["attachRequired"], initial: true), CellText.Bool(spec["podInfoOnMount"]),
            CellText.Bool(spec["storageCapacity"]),
            spec["tokenRequests"].Exists
                ? string.Join(',', spec["tokenRequests"].Items.Select(request => request["audience"].Text))
                : CellText.Unset,
            CellText.Bool(spec["requiresRepublish"]), modes.Length > 0 ? modes : CellText.None, AgeOf(item, now),
        ];
    }
}
