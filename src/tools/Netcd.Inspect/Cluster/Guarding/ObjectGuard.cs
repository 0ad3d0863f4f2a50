using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>
/// Every object of Kubernetes that a tool writes passes through here, because the API server does not see the write.
/// The guard does what the API server would: it protects what the cluster owns, counts generations, and encrypts.
/// </summary>
/// <param name="target">The store that is written to.</param>
/// <param name="kinds">Loads the table of kinds.</param>
/// <param name="config">The API server's keys; null to decrypt nothing.</param>
public sealed class ObjectGuard(IStoreReader target, Func<KindTable> kinds, EncryptionConfig? config)
{
    private const string Recreated = "it was deleted and created again, so this is another object";

    private readonly ObjectRecognizer _recognizer = new(target, kinds, config);

    /// <inheritdoc cref="ObjectRecognizer.Kinds"/>
    public KindTable Kinds => _recognizer.Kinds;

    internal EncryptionConfig? Config => config;

    /// <summary>Returns the step that gives an object an earlier content, except for what the cluster owns.</summary>
    /// <param name="old">The earlier object.</param>
    /// <param name="present">The object in the cluster.</param>
    /// <param name="isSingle">Whether the user named one key.</param>
    /// <param name="isAll">Whether to write also objects that are needless or may do harm.</param>
    public static RestoreStep Undo(SavedObject old, SavedObject present, bool isSingle, bool isAll)
    {
        var step = new RestoreStep(old, RestoreRules.OfUpdate(isAll)) { Present = present };
        if (FindHarm(old, present) is { } harm)
        {
            step.Skip(RestoreOutcome.Refused, harm);
        }

        if (!isSingle && (present.Stored.Lease != 0 || RemadeObjects.HasMaker(present)
            || old.Resource is "leases" or "events" or "endpoints"))
        {
            step.Skip(RestoreOutcome.Needless, "Kubernetes keeps it up to date");
        }

        if (old is { Problem: null, IsKnownKind: true } && present is { Problem: null, IsKnownKind: true })
        {
            KeepOwned(step, present, isAll);
        }
        else if (!old.IsDamaged)
        {
            old.Notes.Add(
                "its bytes are copied without a check, with the finalizers, owners and status of then: "
                + (old.Problem ?? present.Problem ?? "its kind is unknown"));
        }

        return step;
    }

    /// <summary>Returns what deleting an object's key passes over.</summary>
    public static IEnumerable<string> Skipped(SavedObject present) =>
        OwnedFields.Of(present.Resource, default, default).Where(static field => field.Item == "finalizer")
            .SelectMany(field => field.Changes(present.Read(), default));

    /// <inheritdoc cref="ObjectRecognizer.IdentifyAsync"/>
    public ValueTask<SavedObject?> IdentifyAsync(StoredKey key, CancellationToken cancellation) =>
        _recognizer.IdentifyAsync(key, cancellation);

    /// <summary>Makes the bytes to write, and checks that the API server can decrypt them. Returns warnings.</summary>
    /// <param name="source">The store that the objects are from.</param>
    /// <param name="steps">The steps. Those that the API server probably could not read are refused.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async Task<List<string>> EncodeAsync(
        IStoreReader source, IEnumerable<RestoreStep> steps, CancellationToken cancellation)
    {
        var live = Open([], cancellation);
        var warnings = await EncodeAsync(source, steps, live);
        return live.WasDenied
            ? [.. warnings, "Warning: the user lacks the permission for other keys, so encryption is not checked."]
            : warnings;
    }

    /// <summary>
    /// Returns the step that writes an edited object with its present identity, and names every other change to what
    /// the cluster owns or depends on.
    /// </summary>
    internal static (RestoreStep Step, List<string> Risks) Edit(SavedObject edited, SavedObject present)
    {
        var step = new RestoreStep(edited, RestoreRules.OfUpdate(isAll: false)) { Present = present };
        var before = present.Read();
        var after = new ObjectPart(edited.Edit());
        KeepIdentity(edited, before);
        FieldManagers.KeepIfMissing(after, before);
        Generations.Set(edited.Resource, after, before);
        if (JsonNode.DeepEquals(before.Node, after.Node))
        {
            step.Skip(RestoreOutcome.Exists, "nothing differs");
        }

        var fields = OwnedFields.Records.Concat(OwnedFields.Of(edited.Resource, before, after));
        List<string> risks =
        [
            .. fields.SelectMany(field => field.Changes(before, after)).Select(static text => $"the edit {text}"),
            .. OwnedFields.Harms(edited.Resource, before, after),
        ];
        if (present.IsMarked && edited.IsMarked && after["metadata"]["finalizers"].Count == 0)
        {
            risks.Add("the object stays until you run kubectl delete again");
        }

        step.Pack(edited.Release);
        return (step, risks);
    }

    internal LiveCluster Open(List<RestoreStep> steps, CancellationToken cancellation) =>
        new(new DecryptingReader(target, config), Kinds, steps, cancellation);

    internal Task<List<string>> EncodeAsync(IStoreReader source, IEnumerable<RestoreStep> steps, LiveCluster live) =>
        new StoredForms(live, config).PrepareAsync(
            new DecryptingReader(source, config), steps.Where(static step => step.IsWritten));

    private static string? FindHarm(SavedObject old, SavedObject present)
    {
        if (old.IsDamaged || old.Resource == "ranges")
        {
            return old.Problem ?? "it records which addresses and ports are in use";
        }

        // An object that has lost its ID gets it back.
        if (old.IsMarked || old.Problem is not null || present.Problem is not null || present.Uid.Length == 0)
        {
            return old.IsMarked ? "it was being deleted at that revision, so Kubernetes would delete it again"
                : old.Stored.CreateRevision != present.Stored.CreateRevision ? Recreated
                : null;
        }

        var (wanted, now) = (old.Read(), present.Read());
        return present.IsMarked ? "it is being deleted"
            : old.Uid != present.Uid ? Recreated
            : wanted["apiVersion"].Text != now["apiVersion"].Text
                ? "it was stored in another API version, which may be gone. Use kubectl"
            : OwnedFields.Harms(old.Resource, now, wanted).FirstOrDefault() is { } harm ? $"{harm}. Use kubectl"
            : null;
    }

    private static void KeepIdentity(SavedObject wanted, ObjectPart present) => wanted.Notes.AddRange(
        OwnedFields.Identity.Where(field => field.In(present).Exists)
            .SelectMany(field => field.Keep(wanted, wanted.Read(), present)));

    private static void KeepOwned(RestoreStep step, SavedObject present, bool isAll)
    {
        var (item, now) = (step.Item, present.Read());
        var wanted = new ObjectPart(item.Edit());
        var start = item.Notes.Count;
        KeepIdentity(item, now);

        // Whoever takes back a deletion also takes back what it has done to finalizers and status.
        var isRevived = present.IsMarked && !item.IsMarked;
        foreach (var field in isRevived ? [] : OwnedFields.Of(item.Resource, now, wanted))
        {
            var whole = field.WithLost(wanted, now);
            if (whole is not null && isAll)
            {
                field.Set(item, whole);
                FieldManagers.Add(wanted, now, field);
            }
            else if (!(field.IsGuess && isAll) && field.Keep(item, wanted, now) is [.. var first, var last])
            {
                var way = whole is not null || field.IsGuess ? $", unless you give --{RemadeObjects.AllFlag}" : "";
                item.Notes.AddRange([.. first, last + way]);
                FieldManagers.Keep(wanted, now, field);
            }
        }

        if (Generations.AreAllThatDiffers(wanted, now))
        {
            step.IsTaken = true;
            step.Skip(
                RestoreOutcome.Exists,
                string.Join("; ", ["only its status or what else Kubernetes manages differs", .. item.Notes[start..]]));
        }

        Generations.Set(item.Resource, wanted, now);
        step.Pack();
    }
}
