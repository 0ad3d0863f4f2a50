using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>
/// Finds the objects that their controller would not make again. A controller makes only its current template, so an
/// unfinished rollout exists nowhere but in its replica sets, controller revisions and pods.
/// </summary>
public sealed class Rollouts
{
    private const string RevisionLabel = "controller-revision-hash";

    private readonly Dictionary<SavedObject, SavedObject> _ownerOf = [];
    private readonly List<SavedObject> _adopters;

    public Rollouts(IReadOnlyCollection<SavedObject> objects)
    {
        _adopters = [.. objects.Where(Adopts)];
        var owned = objects.ToLookup(item => item.Controller?.Uid ?? "", StringComparer.Ordinal);
        foreach (var owner in objects.Where(item => item.Uid.Length > 0 && owned.Contains(item.Uid)))
        {
            foreach (var item in IrreplaceableOf(owner, [.. owned[owner.Uid]]))
            {
                _ownerOf[item] = owner;
            }
        }
    }

    /// <summary>Whether a controller of this resource adopts objects that match its selector and have none.</summary>
    public static bool Adopts(SavedObject owner) =>
        owner.Resource is ResourceWords.Deployments or ResourceWords.StatefulSets or ResourceWords.DaemonSets;

    /// <summary>Whether a job starts no more pods.</summary>
    public static bool HasFinished(ObjectPart job) => job["status"]["conditions"].Items.Any(
        condition => condition["type"].Text is "Complete" or "Failed" or "SuccessCriteriaMet" or "FailureTarget"
            && condition["status"].Text == "True");

    /// <summary>Whether a stateful set makes some of its pods from an older revision than its template.</summary>
    public static bool IsStaged(ObjectPart set) =>
        set["spec"]["updateStrategy"]["rollingUpdate"]["partition"].Number > 0
        && set["status"]["currentRevision"].Text != set["status"]["updateRevision"].Text;

    /// <summary>The controller of an object that it would not make again; null for all other objects.</summary>
    public SavedObject? OwnerOf(SavedObject item) => _ownerOf.GetValueOrDefault(item);

    public bool IsIrreplaceable(SavedObject item) => _ownerOf.ContainsKey(item);

    /// <summary>Returns another controller that may adopt an object without its owner; null if there is none.</summary>
    public SavedObject? RivalFor(SavedObject item) => _adopters.Find(other =>
        other != OwnerOf(item) && other.Place.Namespace == item.Place.Namespace && item.Resource switch
        {
            ResourceWords.ReplicaSets => other.Resource == ResourceWords.Deployments,
            ResourceWords.Revisions => other.Resource != ResourceWords.Deployments,

            // A stateful set adopts only pods that have its name.
            ResourceWords.Pods => other.Resource == ResourceWords.DaemonSets,
            _ => false,
        }
        && Selects(other.Read()["spec"]["selector"], item.Read()["metadata"]["labels"]));

    private static bool Selects(ObjectPart selector, ObjectPart labels) =>
        selector["matchLabels"].Count + selector["matchExpressions"].Count > 0
        && selector["matchLabels"].Members.All(one => labels[one.Key].Exists && labels[one.Key].Text == one.Value.Text)
        && selector["matchExpressions"].Items.All(one => new LabelRequirement(
            one["key"].Text,
            one["operator"].Text switch
            {
                "In" => SelectorOperator.In,
                "NotIn" => SelectorOperator.NotIn,
                "Exists" => SelectorOperator.Exists,
                _ => SelectorOperator.Missing,
            },
            [.. one["values"].Items.Select(value => value.Text)])
            .Matches(labels[one["key"].Text] is { Exists: true } label ? label.Text : null));

    private static IEnumerable<SavedObject> IrreplaceableOf(SavedObject owner, List<SavedObject> owned) =>
        owner.Resource switch
        {
            ResourceWords.Deployments => ReplicaSetsOf(owner.Read(), owned),
            ResourceWords.StatefulSets => PartsOfStatefulSet(owner.Read()["status"], owned),
            ResourceWords.DaemonSets => OldPods(
                owned,
                owned.Where(item => item.Resource == ResourceWords.Revisions).Select(item => item.Read())
                    .OrderBy(revision => revision["revision"].Number)
                    .LastOrDefault()["metadata"]["labels"][RevisionLabel].Text),
            ResourceWords.CronJobs =>
                owned.Where(item => item.Resource == ResourceWords.Jobs && !HasFinished(item.Read())),
            _ => [],
        };

    // A paused deployment makes no replica set at all. In a rollout, the sizes of all sets say how far it has come.
    private static List<SavedObject> ReplicaSetsOf(ObjectPart deployment, List<SavedObject> owned)
    {
        var active = owned.FindAll(
            item => item.Resource == ResourceWords.ReplicaSets && item.Read()["spec"]["replicas"].Number > 0);
        return !deployment["spec"]["paused"].IsTrue && active is [var only]
            && JsonNode.DeepEquals(TemplateOf(only.Read()), TemplateOf(deployment))
                ? []
                : active;
    }

    private static JsonNode? TemplateOf(ObjectPart workload)
    {
        var template = new ObjectPart(workload["spec"]["template"].Node?.DeepClone());
        template["metadata"]["labels"].Remove("pod-template-hash");
        return template.Node;
    }

    private static IEnumerable<SavedObject> PartsOfStatefulSet(ObjectPart status, List<SavedObject> owned)
    {
        var (current, update) = (status["currentRevision"].Text, status["updateRevision"].Text);
        return OldPods(owned, update).Concat(owned.Where(
            item => item.Resource == ResourceWords.Revisions && item.Place.Name == current && current != update));
    }

    // With the strategy OnDelete, or in a rollout that is stuck, a missing pod is made from the new template.
    private static IEnumerable<SavedObject> OldPods(List<SavedObject> owned, string newest) => owned.Where(item =>
        newest.Length > 0 && item is { Resource: ResourceWords.Pods, IsMarked: false } && item.Read() is var pod
        && pod["metadata"]["labels"][RevisionLabel].TextOr(newest) != newest
        && pod["status"]["phase"].Text is not ("Succeeded" or "Failed"));
}
