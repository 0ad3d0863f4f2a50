using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Export;

/// <summary>Removes from an object what the API server and the controllers set, so that it can be created.</summary>
internal static class Manifest
{
    /// <summary>The annotation in which <c>kubectl apply</c> keeps a manifest. It always overwrites it.</summary>
    public const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    private static readonly string[] ServerAnnotations =
    [
        LastApplied,
        "deprecated.daemonset.template.generation", "batch.kubernetes.io/job-tracking", ResourceWords.BindCompleted,
        "pv.kubernetes.io/bound-by-controller", "volume.kubernetes.io/selected-node", ResourceWords.AccountUid,
        "autoscaling.alpha.kubernetes.io/conditions", "autoscaling.alpha.kubernetes.io/current-metrics",
    ];

    private static readonly string[] ServerFinalizers =
    [
        "kubernetes.io/pv-protection", "kubernetes.io/pvc-protection", "batch.kubernetes.io/job-tracking",
        "service.kubernetes.io/load-balancer-cleanup",
    ];

    /// <param name="item">The object. It gets notes about changes that a user would not expect.</param>
    /// <param name="content">Its content, which is changed.</param>
    /// <param name="keepsStatus">Whether clients write the status like any other field.</param>
    public static void Clean(SavedObject item, ObjectPart content, bool keepsStatus)
    {
        CleanKind(item, content);
        content.Remove(keepsStatus ? [] : ["status"]);

        // Owners get new IDs, and the garbage collector deletes an object whose owner's ID does not exist.
        var metadata = content["metadata"];
        metadata.Remove(
            "uid", "resourceVersion", "generation", "creationTimestamp", "selfLink", "managedFields", "generateName",
            "ownerReferences", "clusterName");
        metadata["annotations"].Remove(ServerAnnotations);

        // The revisions of its replica sets tell a deployment which one is the newest, and which one an undo selects.
        metadata["annotations"].Remove(
            item.Resource == ResourceWords.ReplicaSets ? [] : ["deployment.kubernetes.io/revision"]);
        metadata.RemoveIfEmpty("annotations");
        metadata.RemoveIfEmpty("labels");
        metadata.RemoveItems("finalizers", finalizer => ServerFinalizers.Contains(finalizer.Text));
    }

    /// <summary>Whether a secret is a token that Kubernetes before 1.24 made for each service account.</summary>
    public static bool IsGeneratedToken(string account, string secret) =>
        secret.Length == account.Length + "-token-".Length + 5
        && secret.StartsWith($"{account}-token-", StringComparison.Ordinal);

    private static void CleanKind(SavedObject item, ObjectPart content)
    {
        switch (item.Resource)
        {
            case ResourceWords.Namespaces:
                content.Remove("spec");
                break;
            case ResourceWords.Volumes:
                CleanVolume(item, content["spec"]);
                break;
            case ResourceWords.Services:
                CleanService(content);
                break;
            case ResourceWords.Jobs:
                CleanJob(item, content);
                break;
            case ResourceWords.StatefulSets when Rollouts.IsStaged(content):
                item.Notes.Add(
                    $"its partition held pods at the revision {content["status"]["currentRevision"].Text}, which a "
                    + "manifest cannot express. Each pod that it creates from now on gets the new template, also "
                    + "below the partition. k8s restore keeps the revision");
                break;
            case ResourceWords.Pods:
                // A new daemon set counts its generations from 1, and takes a pod with its number for up to date.
                content["metadata"]["labels"].Remove("pod-template-generation");
                content["spec"].Remove("ephemeralContainers");
                content["spec"].Remove(content.IsSetByClient("nodeName") == true ? [] : ["nodeName"]);
                break;
            case ResourceWords.Accounts:
                content.RemoveItems("secrets", secret => IsGeneratedToken(item.Place.Name, secret["name"].Text));
                break;
            case ResourceWords.Secrets when ResourceWords.IsToken(item):
                // The old token names the ID of the old account. The controller fills in what is missing.
                content["data"].Remove("token", "ca.crt", "namespace");
                content.RemoveIfEmpty("data");
                item.Notes.Add("Kubernetes issues a new token. The old one is not valid for the new service account");
                break;
            default:
                break;
        }
    }

    // A released volume still has the ID of the deleted claim. Only an explicit null makes kubectl remove a field that
    // it did not set. The name keeps the volume reserved.
    private static void CleanVolume(SavedObject item, ObjectPart spec)
    {
        spec["claimRef"].Remove("resourceVersion");
        spec["claimRef"].Set("uid", null);
        if (spec["persistentVolumeReclaimPolicy"].Text is "Delete" or "Recycle")
        {
            item.Notes.Add(
                $"its reclaim policy is {spec["persistentVolumeReclaimPolicy"].Text}. If its claim was deleted, its "
                + "data is probably gone");
        }
    }

    // Addresses that the API server chose may belong to another service by now.
    private static void CleanService(ObjectPart content)
    {
        var spec = content["spec"];
        if (spec["clusterIP"].Text != "None" && content.IsSetByClient("clusterIP") != true
            && content.IsSetByClient("clusterIPs") != true)
        {
            spec.Remove("clusterIP", "clusterIPs");
        }

        spec.Remove(content.IsSetByClient("healthCheckNodePort") == false ? ["healthCheckNodePort"] : []);
        foreach (var port in spec["ports"].Items)
        {
            port.Remove(content.IsSetByClient("nodePort") == false ? ["nodePort"] : []);
        }
    }

    private static void CleanJob(SavedObject item, ObjectPart content)
    {
        var spec = content["spec"];
        if (!spec["manualSelector"].IsTrue)
        {
            spec.Remove("selector");
            foreach (var metadata in new[] { content["metadata"], spec["template"]["metadata"] })
            {
                metadata["labels"].Remove("controller-uid", "batch.kubernetes.io/controller-uid");
            }
        }

        if (Rollouts.HasFinished(content))
        {
            spec.Set("suspend", JsonValue.Create(true));
            item.Notes.Add("it had finished, and is suspended so that it does not run again");
        }
        else if (content["status"]["active"].Number + content["status"]["succeeded"].Number > 0)
        {
            item.Notes.Add("it had not finished, and starts again from the beginning");
        }
    }
}
