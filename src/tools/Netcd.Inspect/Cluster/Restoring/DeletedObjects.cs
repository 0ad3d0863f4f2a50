using Netcd.Base;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// The objects of Kubernetes among the keys of <c>undelete</c>. They are collected in memory, because they must be
/// written in order, and without their deletion marks.
/// </summary>
/// <param name="source">The store that had the keys.</param>
/// <param name="target">The store that gets them back.</param>
/// <param name="guard">The guard of the target.</param>
/// <param name="note">Receives what the user should know, line by line.</param>
public sealed class DeletedObjects(IStoreReader source, IRestoreTarget target, ObjectGuard guard, Action<string> note)
{
    private readonly List<SavedObject> _objects = [];
    private readonly Dictionary<string, long> _revisions = new(StringComparer.Ordinal);
    private RestorePlan? _plan;

    /// <summary>The number of objects that would harm the cluster if they were written.</summary>
    public int Refused => _plan?.Steps.Count(step => step.Outcome == RestoreOutcome.Refused) ?? 0;

    /// <summary>Takes a key if an API server wrote it.</summary>
    /// <param name="key">The key with its value.</param>
    /// <param name="revision">The last revision at which the source has it.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async ValueTask<bool> TryAddAsync(StoredKey key, long revision, CancellationToken cancellation)
    {
        if (await guard.IdentifyAsync(key, cancellation) is not { } item)
        {
            return false;
        }

        _revisions[item.Key] = revision;
        _objects.Add(item);
        return true;
    }

    /// <summary>
    /// Returns the keys to write with what the user should know about each, and notes why others are left out.
    /// </summary>
    /// <param name="isSingle">Whether the user named one key.</param>
    /// <param name="isAll">Whether to write also objects that are needless or may do harm.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async Task<List<(StoredKey Key, IReadOnlyList<string> Notes)>> PlanAsync(
        bool isSingle, bool isAll, CancellationToken cancellation)
    {
        if (_objects.Count == 0)
        {
            return [];
        }

        // Without their leases, events would stay for ever, and so would the address of an API server that has gone.
        var expiring = _objects.FindAll(item => item.Stored.Lease != 0 && !isSingle && !isAll);
        var replaced = isSingle || isAll ? [] : FindReplaced([.. _objects.Except(expiring)]);
        var objects = _objects.Except(expiring).Except(replaced).ToList();
        await using var decrypting = new DecryptingReader(source, guard.Config);
        await DeletionMark.UndoAsync(decrypting, objects, cancellation);
        var rules = new RestoreRules(item => !isSingle && RemadeObjects.HasMaker(item), item => _revisions[item.Key])
        {
            WritesNeedless = isAll,
            WritesRefused = isAll,
        };
        _plan = new RestorePlan(target, objects, guard, rules, cancellation);
        await _plan.PrepareAsync(decrypting);
        foreach (var step in _plan.Steps)
        {
            if (!step.IsWritten)
            {
                note($"{VisibleText.Of(step.Item.Key)} is left out: {step.Reason}");
            }
            else if (step.Item is { Problem: { } problem, Stored.Version: > 1 })
            {
                note($"Warning: if {VisibleText.Of(step.Item.Key)} has a deletionTimestamp, Kubernetes will delete it "
                    + $"again. That cannot be checked: {problem}");
            }
        }

        _plan.Warnings.ForEach(note);
        if (expiring.Count > 0)
        {
            note($"Left out, because Kubernetes lets them expire: {ResourceWords.Count(expiring)}");
        }

        if (replaced.Count > 0)
        {
            note($"Left out, because their controllers make new ones: {ResourceWords.Count(replaced)}");
        }

        if (_objects.Count > _plan.Steps.Count(step => step.IsWritten || step.IsTaken))
        {
            note($"--{RemadeObjects.AllFlag} also restores the objects that are left out.");
        }

        return
        [
            .. _plan.Steps.Where(step => step.IsWritten)
                .Select(step => (step.Item.Stored with { Value = step.Value }, (IReadOnlyList<string>)step.Item.Notes)),
        ];
    }

    /// <summary>Writes the keys of <see cref="PlanAsync"/>.</summary>
    public Task WriteAsync(IWorkProgress? progress, CancellationToken cancellation) =>
        _plan?.WriteAsync(progress, note, cancellation) ?? Task.CompletedTask;

    // A controller that finds too many pods deletes the newest. Ephemeral claims belong to one pod.
    private static List<SavedObject> FindReplaced(List<SavedObject> objects)
    {
        var replaced = objects.FindAll(
            item => item.Resource is ResourceWords.Pods or "endpointslices" && RemadeObjects.HasMaker(item));
        var uids = replaced.Select(item => item.Uid).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. replaced,
            .. objects.Where(item => item.Controller is { Kind: "Pod" } pod && uids.Contains(pod.Uid)
                && RemadeObjects.HasMaker(item)),
        ];
    }
}
