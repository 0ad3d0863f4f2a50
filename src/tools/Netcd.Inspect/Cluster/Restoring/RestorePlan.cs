using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Decides how objects are written into a store whose controllers are running, and writes them.</summary>
/// <remarks>
/// A namespace is written after its objects. Until it exists, the API server refuses to create or change anything in
/// it, so no controller fills a gap with a new object. And an interrupted restore still looks like a deleted
/// namespace, so the next run finds the same revision.
/// </remarks>
public sealed class RestorePlan
{
    // The garbage collector remembers the IDs of deleted owners. If it sees an object before its owner, it checks that
    // owner's owners against this memory, and deletes it. So it gets time to see an owner that has owners.
    // RolloutOrder needs the same time for the controllers of workloads.
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(1);
    private const int PausesMax = 5;

    private const string Denied = "Warning: the user lacks the permission for other keys of Kubernetes, so";

    private readonly IRestoreTarget _target;
    private readonly RestoreRules _rules;
    private readonly LiveCluster _live;
    private readonly ObjectGuard _guard;

    public RestorePlan(
        IRestoreTarget target, IEnumerable<SavedObject> objects, ObjectGuard guard, RestoreRules rules,
        CancellationToken cancellation)
    {
        Steps = [.. objects.OrderBy(RankOf).Select(item => new RestoreStep(item, rules))];
        (_target, _rules, _guard) = (target, rules, guard);
        _live = guard.Open(Steps, cancellation);
    }

    /// <summary>The steps; after <see cref="PrepareAsync"/> in the order of writing.</summary>
    public List<RestoreStep> Steps { get; private set; }

    public List<string> Warnings { get; } = [];

    private IEnumerable<RestoreStep> Written => Steps.Where(step => step.IsWritten);

    /// <summary>Compares the objects with the store. This writes nothing.</summary>
    /// <param name="source">The store that the objects are from.</param>
    public async Task PrepareAsync(IStoreReader source)
    {
        await foreach (var (index, present) in _live.FindSameAsync([.. Steps.Select(step => step.Item)]).Index())
        {
            CheckKey(Steps[index], present);
        }

        await ReadRelatedAsync();
        await ForEachAsync(resource: null, CheckPlaceAsync);
        await ForEachAsync(ResourceWords.Secrets, CheckTokenAsync);
        await ForEachAsync(ResourceWords.Claims, step => VolumeLinks.CheckClaimAsync(_live, step));
        foreach (var services in Of(ResourceWords.Services).GroupBy(step => step.Item.Prefix, StringComparer.Ordinal))
        {
            await _live.IfAllowedAsync(() => ServiceAddresses.CheckAsync(_live, [.. services], _rules));
        }

        var rollouts = new Rollouts([.. Steps.Select(step => step.Item)]);
        var owners = new OwnerLinks(_live, _rules, rollouts);
        foreach (var step in Steps)
        {
            await owners.VisitAsync(step);
        }

        await ForEachAsync(ResourceWords.Volumes, step => VolumeLinks.CheckVolumeAsync(_live, step));
        var (deepest, ownerIds) = (Steps.Select(step => step.Depth).DefaultIfEmpty().Max(), OwnerIds());
        foreach (var step in Of(ResourceWords.Namespaces).Where(step => !ownerIds.Contains(step.Item.Uid)))
        {
            step.Depth = deepest;
        }

        Steps = [.. owners.Order.OrderBy(WaveOf)];
        RolloutOrder.Apply(Steps, rollouts);
        Warnings.AddRange(await _guard.EncodeAsync(source, Steps, _live));
        Warnings.AddRange(_live.WasDenied
            ? [$"{Denied} the checks of namespaces, owners, volumes, addresses and encryption are incomplete."]
            : []);
    }

    public async Task WriteAsync(IWorkProgress? progress, Action<string> warn, CancellationToken cancellation)
    {
        foreach (var services in Of(ResourceWords.Services).GroupBy(step => step.Item.Prefix, StringComparer.Ordinal))
        {
            try
            {
                await ServiceAddresses.ReserveAsync(
                    _target, [.. services.Select(step => step.Item)], _live.Kinds, cancellation);
            }
            catch (StoreReadException problem) when (problem.IsDenied)
            {
                warn(
                    $"{Denied} the addresses of services are not reserved. The API server does that in three minutes.");
            }
        }

        var wave = 0;
        foreach (var step in Written)
        {
            if (step.FollowsPause || (WaveOf(step) > wave && wave < PausesMax))
            {
                await _target.FlushAsync(cancellation);
                await Task.Delay(WatchPause, cancellation);
                wave = Math.Max(wave, WaveOf(step));
            }

            await _target.AddAsync(step.Item.Stored with { Value = step.Value }, cancellation);
            progress?.Report("writing", _target.Restored, "keys");
        }

        await _target.FlushAsync(cancellation);
    }

    // A volume without its claim is released at once, and its data may be deleted. So volumes follow their claims.
    private static int RankOf(SavedObject item) => item.Resource switch
    {
        ResourceWords.Namespaces => int.MaxValue,
        ResourceWords.Volumes => int.MaxValue - 1,
        _ => ResourceWords.RankOf(item),
    };

    private static int WaveOf(RestoreStep step) => Math.Max(0, step.Depth - 1);

    private IEnumerable<RestoreStep> Of(string resource) => Written.Where(step => step.Item.Resource == resource);

    private HashSet<string> OwnerIds() => [.. Written.SelectMany(step => step.Item.Owners).Select(owner => owner.Uid)];

    private async Task ForEachAsync(string? resource, Func<RestoreStep, Task> check)
    {
        foreach (var step in resource is null ? Written : Of(resource))
        {
            await _live.IfAllowedAsync(() => check(step));
        }
    }

    private async Task ReadRelatedAsync()
    {
        List<(SavedObject, string)> related = [];
        foreach (var item in Written.Select(step => step.Item))
        {
            List<string?> paths =
            [
                item.Place.Namespace.Length > 0 ? $"{ResourceWords.Namespaces}/{item.Place.Namespace}" : null,
                NamespaceContent.NeededBy(item), ResourceWords.IsToken(item) ? AccountOf(item) : null,
                item.Resource == ResourceWords.Volumes ? VolumeLinks.ClaimOf(item.Read()) : null,
            ];
            foreach (var owner in item.Owners)
            {
                paths.Add(await _live.PathOfAsync(item, owner));
            }

            related.AddRange(paths.OfType<string>().Select(path => (item, path)));
        }

        await _live.ReadAheadAsync(related);
    }

    private static string AccountOf(SavedObject token) => $"{ResourceWords.Accounts}/{token.Place.Namespace}/"
        + token.Read()["metadata"]["annotations"][ResourceWords.AccountName].Text;

    private static void CheckKey(RestoreStep step, SavedObject? present)
    {
        if (present is not null)
        {
            step.IsTaken = true;
            step.Skip(
                present.IsMarked ? RestoreOutcome.Refused : RestoreOutcome.Exists,
                present.IsMarked ? "it exists, and is being deleted. Run the command again when it is gone"
                : present.Uid != step.Item.Uid ? "it was created again"
                : "it exists");
        }
        else if (step.Item is { IsDamaged: true, Problem: { } problem })
        {
            step.Skip(RestoreOutcome.Refused, problem);
        }
    }

    // Checks the namespace and the definition, without which the API server cannot serve the object.
    private async Task CheckPlaceAsync(RestoreStep step)
    {
        var item = step.Item;
        var path = $"{ResourceWords.Namespaces}/{item.Place.Namespace}";
        if (item.Place.Namespace.Length > 0 && _live.Planned(item, path) is null)
        {
            var space = await _live.FindAsync(item, path);
            if (space is { IsMarked: true })
            {
                step.Skip(
                    RestoreOutcome.Refused, "its namespace is being deleted. Run the command again when it is gone");
            }

            item.Notes.AddRange(space is null ? ["its namespace does not exist"] : []);
        }

        if (NamespaceContent.DefinitionOf(item) is not { } definitionPath || item.Problem is not null)
        {
            return;
        }

        var planned = _live.Planned(item, definitionPath)?.Item;
        var definition = planned ?? await _live.FindAsync(item, definitionPath);
        var (spec, version) = (definition?.Read()["spec"] ?? default, item.Read()["apiVersion"].Text.Split('/')[^1]);
        if (definition is null && !await IsAggregatedAsync(item, version))
        {
            item.Notes.Add("its definition does not exist");
        }

        if (planned is null && definition is { IsMarked: true })
        {
            step.Skip(RestoreOutcome.Refused, "its definition is being deleted. Run the command again when it is gone");
        }
        else if (spec.Exists && spec["version"].Text != version
            && !spec["versions"].Items.Any(one => one["name"].Text == version))
        {
            step.Skip(RestoreOutcome.Refused, $"its definition no longer has the version {VisibleText.Of(version)}");
        }
    }

    // Another API server may keep its objects in the same store. They need no definition.
    private async Task<bool> IsAggregatedAsync(SavedObject item, string version) =>
        await _live.FindAsync(item, $"apiregistration.k8s.io/apiservices/{version}.{item.Place.Group}") is { } api
        && api.Read()["spec"]["service"].Exists;

    // The token controller deletes a token whose account has another ID, and fills in one that is missing.
    private async Task CheckTokenAsync(RestoreStep step)
    {
        var item = step.Item;
        if (!ResourceWords.IsToken(item))
        {
            return;
        }

        var (annotations, path) = (item.Read()["metadata"]["annotations"], AccountOf(item));
        var account = _live.Planned(item, path)?.Item ?? await _live.FindAsync(item, path);
        if (account is null)
        {
            step.Skip(RestoreOutcome.Needless, "its service account is gone, so Kubernetes would delete it again");
        }
        else if (account.Uid.Length > 0 && account.Uid != annotations[ResourceWords.AccountUid].TextOr(account.Uid))
        {
            var content = new ObjectPart(item.Edit());
            content["metadata"]["annotations"].Set(ResourceWords.AccountUid, JsonValue.Create(account.Uid));
            content["data"].Remove("token");
            item.Notes.Add("its service account was created again, so Kubernetes issues a new token");
        }
    }
}
