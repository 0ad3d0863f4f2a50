using System.Text;
using System.Text.Unicode;
using Netcd.Base;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// The objects of Kubernetes among the keys of <c>undelete</c>. They are collected in memory, because they must be
/// written in order, and without their deletion marks.
/// </summary>
/// <param name="source">The store that had the keys.</param>
/// <param name="target">The store that gets them back.</param>
/// <param name="kinds">Loads the table of kinds.</param>
/// <param name="config">The API server's keys; null to decrypt nothing.</param>
/// <param name="note">Receives what the user should know, line by line.</param>
public sealed class DeletedObjects(
    IStoreReader source, IRestoreTarget target, Func<KindTable> kinds, EncryptionConfig? config, Action<string> note)
{
    private const int PrefixDepthMax = 3;

    private readonly List<SavedObject> _objects = [];
    private readonly Dictionary<string, long> _revisions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, bool> _isRegistry = new(StringComparer.Ordinal);
    private readonly Dictionary<string, bool> _hasSystemNamespace = new(StringComparer.Ordinal);
    private KindTable? _kinds;
    private RestorePlan? _plan;

    /// <summary>The number of objects that would harm the cluster if they were written.</summary>
    public int Refused => _plan?.Steps.Count(step => step.Outcome == RestoreOutcome.Refused) ?? 0;

    /// <summary>Loading the table takes a while, and other values do not need it.</summary>
    public KindTable Kinds => _kinds ??= kinds();

    /// <summary>Takes a key if an API server wrote it.</summary>
    /// <param name="key">The key with its value.</param>
    /// <param name="revision">The last revision at which the source has it.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async ValueTask<bool> TryAddAsync(StoredKey key, long revision, CancellationToken cancellation)
    {
        if (await IdentifyAsync(key, cancellation) is not { } item)
        {
            return false;
        }

        _revisions[item.Key] = revision;
        _objects.Add(item);
        return true;
    }

    /// <summary>Returns the object in a key; null unless an API server wrote it.</summary>
    public async ValueTask<SavedObject?> IdentifyAsync(StoredKey key, CancellationToken cancellation)
    {
        var hasMagic = key.Value.Span.StartsWith("k8s\0"u8) || key.Value.Span.StartsWith("k8s:enc:"u8);
        if (!key.Key.Span.StartsWith("/"u8) || !Utf8.IsValid(key.Key.Span)
            || !(hasMagic || key.Value.Span is [0xd9, 0xd9, 0xf7, ..]
                || (key.Value.Span is [(byte)'{', ..] && key.Value.Span.IndexOf("\"apiVersion\""u8) > 0)))
        {
            return null;
        }

        // A page of values would stay in memory with this one.
        key = key with { Key = key.Key.ToArray(), Value = key.Value.ToArray() };
        key = config?.Decrypt(key) ?? key;
        var header = ObjectReader.ReadHeader(key.Readable, Kinds);
        var text = Encoding.UTF8.GetString(key.Key.Span);
        var names = text.Split('/');
        for (var depth = 2; depth <= Math.Min(PrefixDepthMax + 1, names.Length); depth++)
        {
            // Other programs store manifests as JSON too, but not with an ID and under such a key.
            var prefix = string.Join('/', names[..depth]);
            if (RegistryKey.TryParse(text, prefix, out var place) && (header is { Name.Length: > 0 }
                ? header.Namespace == place.Namespace
                    && (place.Group is "" || header.ApiVersion.StartsWith($"{place.Group}/", StringComparison.Ordinal))
                    && (hasMagic || (header.Uid.Length > 0 && header.Name == place.Name))
                : hasMagic && !await HasSystemNamespaceAsync($"{prefix}/{names[depth]}", cancellation))
                && (hasMagic || await IsRegistryAsync(prefix, cancellation)))
            {
                return new SavedObject(key, prefix, place, Kinds);
            }
        }

        return null;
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
        await using var decrypting = new DecryptingReader(source, config);
        await DeletionMark.UndoAsync(decrypting, objects, cancellation);
        var rules = new RestoreRules(item => !isSingle && RemadeObjects.HasMaker(item), item => _revisions[item.Key])
        {
            WritesNeedless = isAll,
            WritesRefused = isAll,
        };
        _plan = new RestorePlan(target, objects, Kinds, config, rules, cancellation);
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

    // The last folder of a prefix can look like a resource or a group, and an encrypted value does not say which it is.
    private async Task<bool> HasSystemNamespaceAsync(string prefix, CancellationToken cancellation)
    {
        if (!_hasSystemNamespace.TryGetValue(prefix, out var has))
        {
            var key = Encoding.UTF8.GetBytes($"{prefix}/{ResourceWords.Namespaces}/kube-system");
            try
            {
                has = await target.Reader.FindAsync(key, 0, cancellation) is not null;
            }
            catch (StoreReadException problem) when (problem.IsDenied)
            {
                has = false;
            }

            _hasSystemNamespace[prefix] = has;
        }

        return has;
    }

    // Calico writes its own keys like an API server, but has no namespaces beside them.
    private async Task<bool> IsRegistryAsync(string prefix, CancellationToken cancellation)
    {
        if (prefix is RegistryPrefix.Usual or RegistryPrefix.FirstOfOpenShift or RegistryPrefix.SecondOfOpenShift)
        {
            return true;
        }

        if (!_isRegistry.TryGetValue(prefix, out var isRegistry))
        {
            var span = KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/{ResourceWords.Namespaces}/"));
            try
            {
                isRegistry = await target.Reader.ReadKeysAsync(span, 0, withValues: false, cancellation)
                    .AnyAsync(cancellation);
            }
            catch (StoreReadException problem) when (problem.IsDenied)
            {
                // The plan warns that it cannot check.
                isRegistry = true;
            }

            _isRegistry[prefix] = isRegistry;
        }

        return isRegistry;
    }
}
