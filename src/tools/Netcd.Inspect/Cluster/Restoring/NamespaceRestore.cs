using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Plans how the missing objects of a namespace come back. It writes nothing.</summary>
public sealed class NamespaceRestore
{
    private readonly NamespaceMoment _moment;

    private NamespaceRestore(RestorePlan plan, List<SavedObject> passing, NamespaceMoment moment) =>
        (Plan, Passing, _moment) = (plan, passing, moment);

    public RestorePlan Plan { get; }

    /// <summary>The objects that the plan leaves out because they come and go by themselves.</summary>
    public List<SavedObject> Passing { get; }

    /// <summary>Plans from a registry whose reader decrypts with the same keys as the target has.</summary>
    public static async Task<NamespaceRestore> PlanAsync(
        ClusterRegistry source, string space, (IRestoreTarget Store, EncryptionConfig? Keys) target, bool isAll,
        Action<string> note, CancellationToken cancellation)
    {
        await using var live = new DecryptingReader(target.Store.Reader, target.Keys);
        await CheckTargetAsync(source, live, space, cancellation);
        var moment = new NamespaceMoment(source, space, note);
        var all = await NamespaceContent.ReadAsync(source, space, moment, cancellation);
        var remade = new RemadeObjects(all);
        var passing = isAll ? [] : all.FindAll(remade.IsRuntimeState);
        var objects = all.Except(passing).ToList();
        await DeletionMark.UndoAsync(source.Reader, objects, cancellation);
        objects.ForEach(ResetPod);
        var rules = new RestoreRules(remade.IsMadeByController, _ => moment.Revision)
        {
            WritesNeedless = isAll,
            StopsAtEncryption = true,
        };
        var guard = new ObjectGuard(target.Store.Reader, () => source.Kinds, target.Keys);
        var plan = new RestorePlan(target.Store, objects, guard, rules, cancellation);
        await plan.PrepareAsync(source.Reader);
        return new NamespaceRestore(plan, passing, moment);
    }

    /// <summary>Returns what the user should know about the plan as a whole.</summary>
    public IEnumerable<string> Remarks()
    {
        foreach (var warning in Plan.Warnings)
        {
            yield return warning;
        }

        var encrypted = Plan.Steps.Where(step => step is { IsWritten: true, Item.Problem: not null }).ToList();
        if (encrypted is [{ Item: var first }, ..])
        {
            yield return $"{encrypted.Count} of the objects are restored as they are, without a check of their owners "
                + $"and deletion marks. {first.Title}: {first.Problem}.";
        }

        if (Passing.Count > 0)
        {
            yield return RemadeObjects.Describe(Passing);
        }
    }

    /// <summary>If there is nothing to restore, notes at which other revisions the namespace had more.</summary>
    public Task TellOfMissingAsync(CancellationToken cancellation) =>
        Plan.Steps.TrueForAll(step => step.Outcome is RestoreOutcome.Exists or RestoreOutcome.Needless)
            ? _moment.TellOfMissingAsync(cancellation)
            : Task.CompletedTask;

    private static async Task CheckTargetAsync(
        ClusterRegistry source, DecryptingReader live, string space, CancellationToken cancellation)
    {
        var folder = $"{source.Prefix}/{ResourceWords.Namespaces}/";
        if (await live.FindAsync(Encoding.UTF8.GetBytes(folder + space), 0, cancellation) is { } key)
        {
            if (SavedObject.At(key, source.Prefix, source.Kinds) is { IsMarked: true })
            {
                throw new StoreReadException(
                    $"namespace {GoText.Quote(space)} is still being deleted in {live.Name}, and Kubernetes would "
                    + "delete all that is restored. Run the command again when it is gone. If it stays, k8s check "
                    + "shows what it waits for");
            }
        }
        else if (!await live.ReadKeysAsync(source.Everything, 0, withValues: false, cancellation)
            .AnyAsync(cancellation))
        {
            throw new StoreReadException(
                $"{live.Name} has no key below {source.Prefix}/, so no API server with that prefix uses it");
        }
    }

    // The pod's containers are gone, and its address may belong to another pod. It starts like a new one.
    private static void ResetPod(SavedObject item)
    {
        if (item is { Resource: ResourceWords.Pods, Problem: null }
            && item.Read()["status"]["phase"].Text is not ("Succeeded" or "Failed"))
        {
            var content = new ObjectPart(item.Edit());
            var status = new JsonObject { ["phase"] = "Pending", ["qosClass"] = content["status"]["qosClass"].Text };
            content["spec"].Remove(content.IsSetByClient("nodeName") == false ? ["nodeName"] : []);
            content.Set("status", status);
        }
    }
}
