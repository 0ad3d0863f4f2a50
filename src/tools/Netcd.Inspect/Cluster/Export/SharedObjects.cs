using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Export;

/// <summary>
/// Definitions and volumes outlive a namespace, and other namespaces use them. An old copy would undo later changes,
/// so the export has them as the source last saw them.
/// </summary>
/// <param name="newest">The newest state of the source.</param>
/// <param name="objects">The objects of the export, which are changed.</param>
/// <param name="tell">Receives what the user should know.</param>
public sealed class SharedObjects(IStoreReader newest, List<SavedObject> objects, Action<string> tell)
{
    public const string SkipDefinitionsFlag = "skip-definitions";

    private const int NamesMax = 5;

    private readonly List<string> _deletedDefinitions = [];
    private string _state = "the exported revision";

    public async Task UpdateAsync(CancellationToken cancellation)
    {
        var shared = objects.FindAll(item => item.Resource is ResourceWords.Definitions or ResourceWords.Volumes);
        var later = await ReadAsync(shared, cancellation);
        foreach (var old in shared)
        {
            var item = later.GetValueOrDefault(old.Key, old);
            objects[objects.IndexOf(old)] = item;
            if (item.Resource == ResourceWords.Volumes)
            {
                CheckVolume(item);
            }
        }
    }

    /// <summary>Says what applying does to objects that the namespace does not own.</summary>
    public void Warn(List<SavedObject> exported)
    {
        if (Names(exported, ResourceWords.Definitions) is { Length: > 0 } definitions)
        {
            tell($"Warning: applying replaces these definitions for all namespaces with those of {_state}: "
                + $"{definitions}. If the cluster has newer ones, use --{SkipDefinitionsFlag}, or their objects lose "
                + "the newer fields.");
            tell((_deletedDefinitions.Count > 0
                    ? $"These were deleted later: {Names(_deletedDefinitions)}. "
                    : "")
                + "If the cluster lacks a definition, kubectl creates it and says \"no matches for kind\". Then apply "
                + "the same manifests again.");
        }

        if (Names(exported, ResourceWords.Volumes) is { Length: > 0 } volumes)
        {
            tell($"Warning: applying takes these volumes from any claim that got them after {_state}: {volumes}. "
                + "kubectl get pv shows their claims.");
        }
    }

    private static string Names(List<SavedObject> items, string resource) =>
        Names([.. items.Where(item => item.Resource == resource).Select(item => item.Place.Name)]);

    private static string Names(List<string> names) => VisibleText.Of(string.Join(", ", names.Take(NamesMax)))
        + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : "");

    // Returns the objects that were written later, by key.
    private async Task<Dictionary<string, SavedObject>> ReadAsync(
        List<SavedObject> shared, CancellationToken cancellation)
    {
        List<SavedObject> later = [];
        try
        {
            var revision = (await newest.GetStateAsync(cancellation)).Revision;
            foreach (var item in shared)
            {
                if (await newest.FindAsync(item.Stored.Key, revision, cancellation) is not { } stored)
                {
                    _deletedDefinitions.AddRange(item.Resource == ResourceWords.Definitions ? [item.Place.Name] : []);
                }
                else if (!stored.Value.Span.SequenceEqual(item.Stored.Value.Span))
                {
                    var changed = item.With(stored);
                    later.Add(NamespaceExport.ProblemOf(changed) is { } problem
                        ? throw new StoreReadException($"{item.Title}: {problem}")
                        : changed);
                }
            }

            await DeletionMark.UndoAsync(newest, later, cancellation);
            _state = $"revision {revision}, the newest in {VisibleText.Of(newest.Name)}";
        }
        catch (StoreReadException problem)
        {
            tell($"Warning: cannot read the newest definitions and volumes: {problem.Message}");
            later.RemoveAll(item => item.IsMarked && !item.IsEdited);
        }

        return later.ToDictionary(item => item.Key, StringComparer.Ordinal);
    }

    private void CheckVolume(SavedObject volume)
    {
        var reference = volume.Read()["spec"]["claimRef"];
        var (space, name) = (reference["namespace"].Text, reference["name"].Text);
        var claims = objects.FindAll(item => item.Resource == ResourceWords.Claims
            && item.Read()["spec"]["volumeName"].Text == volume.Place.Name);
        if (name.Length == 0 && claims is [var only])
        {
            // A free volume is reserved, so that no other claim gets it first.
            var spec = new ObjectPart(volume.Edit())["spec"];
            spec.Set("claimRef", new JsonObject());
            spec["claimRef"].Set("namespace", only.Place.Namespace);
            spec["claimRef"].Set("name", only.Place.Name);
            return;
        }

        var losers = claims.FindAll(
            claim => name.Length > 0 && (claim.Place.Namespace, claim.Place.Name) != (space, name));
        foreach (var claim in losers)
        {
            var content = new ObjectPart(claim.Edit());
            content["spec"].Remove("volumeName");
            content["metadata"]["annotations"].Remove(ResourceWords.BindCompleted);
            claim.Notes.Add(
                $"its volume {volume.Place.Name} now belongs to {space}/{name}. The volume and the binding are left "
                + "out, so the claim gets another volume, without its data");
        }

        if (losers.Count > 0 && losers.Count == claims.Count)
        {
            objects.Remove(volume);
        }
    }
}
