using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Export;

/// <summary>Turns the objects of a namespace into manifests.</summary>
/// <param name="objects">The objects.</param>
/// <param name="kinds">The known kinds.</param>
/// <param name="remade">The relations among all objects of the namespace, including those that are left out.</param>
internal sealed class NamespaceExport(List<SavedObject> objects, KindTable kinds, RemadeObjects remade)
{
    private readonly Dictionary<string, ObjectPart> _definitions = objects
        .Where(item => item.Resource == ResourceWords.Definitions)
        .ToDictionary(item => item.Place.Name, item => item.Read()["spec"], StringComparer.Ordinal);

    /// <summary>The objects of <see cref="DocumentsOf"/> that are too large for a client-side apply.</summary>
    public List<SavedObject> TooLarge { get; } = [];

    /// <summary>Says why no manifest can be made of an object; null if one can.</summary>
    public static string? ProblemOf(SavedObject item) => item.Problem
        ?? (item.IsKnownKind ? null : "its kind is unknown, so its fields have no names. --kinds describes more kinds");

    /// <summary>
    /// Volumes come before their claims, which then need not wait for the controller's next round. The replica sets of
    /// a rollout come before their deployment, which would otherwise start a new one at full size.
    /// </summary>
    public int RankOf(SavedObject item) =>
        item.Resource == ResourceWords.ReplicaSets && remade.Rollouts.IsIrreplaceable(item)
            ? (2 * ResourceWords.RankOfWorkloads) - 1
            : (2 * ResourceWords.RankOf(item)) - (item.Resource == ResourceWords.Volumes ? 3 : 0);

    public bool IsRemade(SavedObject item) =>
        remade.IsRuntimeState(item) || IsLeftToController(item) || item.Resource switch
        {
            ResourceWords.ConfigMaps => item.Place.Name is "kube-root-ca.crt" or "openshift-service-ca.crt",
            ResourceWords.Secrets => ResourceWords.IsToken(item) && Manifest.IsGeneratedToken(
                item.Read()["metadata"]["annotations"][ResourceWords.AccountName].Text, item.Place.Name)
                && IsListedByAccount(item),

            // kubectl fails if the controller creates the account between its read and its write.
            ResourceWords.Accounts => item is { Place.Name: "default", Problem: null } && IsPlain(item),
            ResourceWords.Volumes => IsForRemadeClaim(item),
            _ => false,
        };

    /// <summary>Returns the documents for an object, each with a comment that may be empty.</summary>
    public IEnumerable<(string Comment, JsonObject Content)> DocumentsOf(SavedObject item)
    {
        var content = item.Copy();
        var part = new ObjectPart(content);
        ServedForm.Convert(content, kinds);
        item.Notes.AddRange(ServedForm.MakeCreatable(content, kinds));
        var isBound = part["metadata"]["annotations"][ResourceWords.BindCompleted].Exists;
        var keepsStatus = _definitions.TryGetValue(item.Resource, out var definition)
            && !ChooseVersion(item, part, definition)["subresources"]["status"].Exists
            && !definition["subresources"]["status"].Exists;
        Manifest.Clean(item, part, keepsStatus);
        if (item.Controller is { } owner)
        {
            item.Notes.Add(NoteOnController(item, $"{owner.Kind} {owner.Name}"));
        }

        TooLarge.AddRange(ApplyLimits.IsTooLarge(part) ? [item] : []);
        if (item.Place.Group.Length == 0 && ApplyLimits.FindDuplicate(part["spec"]) is { } duplicate)
        {
            item.Notes.Add(
                $"a container has the {duplicate} twice, which a server-side apply refuses. Apply it without "
                + "--server-side");
        }

        if (item.Resource == ResourceWords.Claims && isBound)
        {
            // Applying the volume removes the claim's ID from it. If the claim is bound at that time, the controller
            // calls it lost until this annotation is gone. kubectl only removes what it has applied before.
            // The value differs from the controller's "yes", because a server-side apply would otherwise share the
            // field with the controller, and leave it. Kubernetes only checks that the annotation exists.
            var first = new ObjectPart(content.DeepClone());
            first["metadata"].Set(
                "annotations", first["metadata"]["annotations"].Node?.DeepClone() ?? new JsonObject());
            first["metadata"]["annotations"].Set(ResourceWords.BindCompleted, "export");
            yield return (
                "# This claim comes twice. The second copy removes bind-completed, so that it is bound again.\n",
                (JsonObject)first.Node!); // A clone of an object.
        }

        yield return ("", content);
    }

    // An object stays stored in its old version after the definition has stopped serving that.
    private static ObjectPart ChooseVersion(SavedObject item, ObjectPart content, ObjectPart definition)
    {
        var served = definition["versions"].Items.Where(version => version["served"].IsTrue).ToList();
        var stored = served.Find(version => $"{item.Place.Group}/{version["name"].Text}" == content["apiVersion"].Text);
        if (stored.Exists || served.Count == 0)
        {
            return stored;
        }

        var other = served.FirstOrDefault(version => version["storage"].IsTrue, served[0]);
        if (definition["conversion"]["strategy"].Text == "Webhook")
        {
            item.Notes.Add("its stored version is not served, and only the definition's webhook can convert it");
        }
        else
        {
            content.Set("apiVersion", $"{item.Place.Group}/{other["name"].Text}");
        }

        return other;
    }

    private static bool IsPlain(SavedObject account)
    {
        var content = new ObjectPart(account.Copy());
        Manifest.Clean(account, content, keepsStatus: false);
        return content.Members.All(member => member.Key is "apiVersion" or "kind" or "metadata")
            && content["metadata"].Members.All(member => member.Key is "name" or "namespace");
    }

    // Only a stateful set's status refers to an old revision, and a manifest has no status.
    private bool IsLeftToController(SavedObject item) => remade.IsMadeByController(item)
        && (item.Resource == ResourceWords.Revisions || !remade.Rollouts.IsIrreplaceable(item));

    private string NoteOnController(SavedObject item, string name) => remade.Rollouts.OwnerOf(item) switch
    {
        null => $"without the reference to its controller {name}",
        _ when remade.Rollouts.RivalFor(item) is { } rival =>
            $"{name} would not make it again, but {rival.Place.Name} selects it too, and may adopt it. Apply "
            + $"{rival.Place.Name} last, or use k8s restore",
        var owner when Rollouts.Adopts(owner) => $"{name} would not make it again, and adopts it",
        _ => $"{name} would not make it again. Its concurrency policy and history limits no longer apply to this job",
    };

    private bool IsListedByAccount(SavedObject secret) => objects.Exists(item => item.Resource == ResourceWords.Accounts
        && secret.Place.Name.StartsWith(item.Place.Name, StringComparison.Ordinal)
        && item.Read()["secrets"].Items.Any(listed => listed["name"].Text == secret.Place.Name));

    private bool IsForRemadeClaim(SavedObject volume) => volume.Read()["spec"]["claimRef"]["name"].Text is var name
        && objects.Exists(item => item.Place.Name == name && item.Resource == ResourceWords.Claims && IsRemade(item));
}
