using Netcd.Base;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;

namespace Netcd.Live.Reverting;

/// <summary>
/// The plan that gives keys the values of an earlier revision, in a new one. It writes a key only if that is still as
/// it was at <see cref="ShownRevision"/>. Deleted keys come back by the plan of <see cref="Undeletion"/>.
/// </summary>
public sealed class Reversion
{
    // What a step takes beside its keys and values.
    private const int StepBytes = 512;

    private readonly IStoreReader _source;
    private readonly KeyRestorer _target;
    private readonly RevertOptions _options;
    private readonly DeletedObjects _objects;
    private readonly Undeletion _undeletion;
    private readonly ObjectGuard _guard;
    private readonly List<RestoreStep> _edited = [];
    private readonly List<StoredKey> _deleted = [];
    private readonly List<RevertStep> _steps = [];
    private readonly List<string> _notes = [];

    private Reversion(IStoreReader source, KeyRestorer target, RevertOptions options)
    {
        (_source, _target, _options) = (source, target, options);
        _guard = new ObjectGuard(target.Reader, options.Kinds, options.Encryption);
        _objects = new DeletedObjects(source, target, _guard, _notes.Add);
        _undeletion = new Undeletion(source, target, options.Span, _objects)
        {
            IsAll = options.IsAll,
            OutlivesLease = false,
        };
    }

    /// <summary>In the order of their keys.</summary>
    public IReadOnlyList<RevertStep> Steps => _steps;

    /// <summary>Warnings, and why deleted keys are left out. Writing may add more.</summary>
    public IReadOnlyList<string> Notes => _notes;

    public long Revision { get; private set; }

    public long ShownRevision { get; private set; }

    /// <summary>The keys that did not exist at <see cref="Revision"/>, and have no step.</summary>
    public long NewKeys { get; private set; }

    public ReadOnlyMemory<byte> FirstNewKey { get; private set; }

    /// <summary>Whether more keys differ than a plan may have.</summary>
    public bool HasMore { get; private set; }

    /// <summary>The number of keys whose write would harm the cluster.</summary>
    public int Refused => _objects.Refused + _steps.Count(static step => step.Action == RevertAction.Refuse)
        + (_options.Span.IsSingle && _undeletion.LeaseNote is not null ? 1 : 0);

    /// <summary>Reads both states, and writes nothing.</summary>
    /// <exception cref="StoreReadException">A revision is compacted, or a store cannot be read.</exception>
    public static async Task<Reversion> PlanAsync(
        IStoreReader source, KeyRestorer target, RevertOptions options, CancellationToken cancellation)
    {
        var plan = new Reversion(source, target, options);
        await plan.ChooseRevisionsAsync(cancellation);
        await plan.CompareAsync(cancellation);
        await plan.PlanEditedAsync(cancellation);
        await plan.PlanDeletedAsync(cancellation);
        plan._steps.Sort(static (left, right) => KeyComparer.Instance.Compare(left.Key, right.Key));
        return plan;
    }

    /// <summary>Deletes last, so that an interruption leaves too many keys rather than too few.</summary>
    public async Task WriteAsync(IWorkProgress? progress, CancellationToken cancellation)
    {
        // An object may refer to one that was deleted, so those come first. Other keys may share one transaction.
        _target.Tally.Planned = _steps.Count(static step => step.IsWritten);
        await _objects.WriteAsync(progress, cancellation);
        foreach (var step in _steps.Where(static step => step.IsWritten)
            .Where(step => step is not { Present: null, Wanted: { } deleted } || !_undeletion.IsObject(deleted))
            .OrderBy(static step => step.Action == RevertAction.Delete))
        {
            await _target.AddAsync(
                new GuardedWrite(step.Key, step.Present?.ModRevision ?? 0)
                {
                    Value = step.Wanted?.Value ?? default,
                    Lease = step.Wanted?.Lease == step.Present?.Lease ? null : step.Wanted?.Lease,
                    IsDeletion = step.Action == RevertAction.Delete,
                },
                cancellation);
            progress?.Report("writing", _target.Restored, "keys");
        }

        await _target.FlushAsync(cancellation);
    }

    private static RevertAction ActionOf(RestoreStep step) => step.Outcome switch
    {
        RestoreOutcome.Written => RevertAction.Revert,
        RestoreOutcome.Refused => RevertAction.Refuse,
        _ => RevertAction.Keep,
    };

    private static bool HaveOneValue(StoredKey old, StoredKey present) =>
        old.Readable.Span.SequenceEqual(present.Readable.Span);

    private async Task ChooseRevisionsAsync(CancellationToken cancellation)
    {
        var live = await _target.Reader.GetStateAsync(cancellation);
        var state = _options.IsFromBackup ? await _source.GetStateAsync(cancellation) : live;
        Revision = _options.Revision > 0 ? _options.Revision : state.Revision;
        ShownRevision = _options.ShownRevision > 0 ? _options.ShownRevision : live.Revision;
        var name = _options.IsFromBackup ? "the backup" : "the cluster";
        if (Revision > state.Revision || ShownRevision > live.Revision)
        {
            throw new StoreReadException(Revision > state.Revision
                ? $"{name} has no revision {Revision}: its latest is {state.Revision}"
                : $"the cluster has no revision {ShownRevision}, so the difference was not shown for it");
        }

        if (Revision < state.CompactRevision || ShownRevision < live.CompactRevision)
        {
            throw new StoreReadException(Revision < state.CompactRevision
                ? $"revision {Revision} has been compacted: the oldest in {name} is {state.CompactRevision}"
                    + _source.UnreadParts()
                : $"revision {ShownRevision}, which was shown, has been compacted: look at the difference again")
            {
                IsCompacted = true,
            };
        }
    }

    private async Task CompareAsync(CancellationToken cancellation)
    {
        var stores = ComparedStores.Of(
            _source, _options.IsFromBackup ? _target.Reader : null, new RevisionRange(Revision, ShownRevision));
        var (keys, bytes, deletions) = (0, 0L, 0);
        bool IsWanted(KeyPair found)
        {
            var isLeft = found.Before is null && deletions++ >= _options.DeletionsMax;
            FirstNewKey = isLeft && NewKeys++ == 0 ? found.Key.ToArray() : FirstNewKey;
            return !isLeft;
        }

        var pairs = stores.CompareAsync(_options.Span, cancellation).Where(found => _options.Selects(found.Key));
        await foreach (var pair in stores.WithValuesAsync(pairs.Where(IsWanted), cancellation))
        {
            var (old, present) = (Own(pair.Before), Own(pair.After));
            if (old is not null && present?.Lease == old.Lease && HaveOneValue(old, present))
            {
                continue;
            }

            bytes += StepBytes + (2L * pair.Key.Length) + (old?.Value.Length ?? 0) + (present?.Value.Length ?? 0);
            HasMore = keys++ == _options.KeysMax || (keys > 1 && bytes > _options.BytesMax);
            if (HasMore)
            {
                return;
            }

            await AddAsync(old, present, cancellation);
        }
    }

    // A page of values would stay in memory with this one.
    private StoredKey? Own(StoredKey? key) =>
        key is null ? null : Decrypted(key with { Key = key.Key.ToArray(), Value = key.Value.ToArray() });

    private StoredKey Decrypted(StoredKey key) =>
        key with { Decrypted = default, DecryptionProblem = null } is var plain && _options.Encryption is { } keys
            ? keys.Decrypt(plain)
            : plain;

    private async Task AddAsync(StoredKey? old, StoredKey? present, CancellationToken cancellation)
    {
        if (present is null)
        {
            _deleted.Add(old!); // One of them exists.
            return;
        }

        // The present value may be what has gone wrong, so the old one is asked first.
        var item = old is null ? null : await _guard.IdentifyAsync(old, cancellation);
        item ??= await _guard.IdentifyAsync(present, cancellation);
        if (item is not null && old is not null)
        {
            _edited.Add(ObjectGuard.Undo(item.With(old), item.With(present), _options.Span.IsSingle, _options.IsAll));
            return;
        }

        // Whoever holds a lock or an election has a key with a lease.
        var isLeased = (present.Lease != 0 || old is { Lease: not 0 }) && !_options.Span.IsSingle;
        _steps.Add(
            item is not null && !_options.IsAll
                ? new(RevertAction.Refuse, present, null, ["delete it with kubectl, so that its finalizers run"])
            : isLeased && !_options.IsAll
                ? new(RevertAction.Keep, present, old, ["it has or had a lease, as locks do. Revert it alone"])
            : old is null ? new(RevertAction.Delete, present, null, item is null ? [] : [.. ObjectGuard.Skipped(item)])
            : await StepOfChangedAsync(old, present, cancellation));
    }

    // A key keeps a present lease, whose owner counts on it. Without one, it gets its earlier lease back.
    private async Task<RevertStep> StepOfChangedAsync(StoredKey old, StoredKey present, CancellationToken cancellation)
    {
        var lease = present.Lease == 0 ? await _target.Leases.IfRunningAsync(old.Lease, cancellation)
            : old.Lease == 0 && _options.IsAll ? 0
            : present.Lease;
        var wanted = old with { Lease = lease };
        string[] notes = lease == 0 && old.Lease != 0 ? [$"its lease {ValueDifference.LeaseText(old.Lease)} has ended"]
            : present.Lease == 0 || lease == 0 ? []
            : old.Lease == 0 ? [$"keeps its present lease. It had none then: --{RemadeObjects.AllFlag} removes it"]
            : lease == old.Lease ? ["keeps its present lease"]
            : [$"keeps its present lease {ValueDifference.LeaseText(lease)}, and then had "
                + ValueDifference.LeaseText(old.Lease)];
        return lease == present.Lease && HaveOneValue(old, present)
                ? new(RevertAction.Keep, present, wanted, ["only its lease differs", .. notes])
            : lease == 0 && old.Lease != 0 && !_options.IsAll
                ? new(RevertAction.Refuse, present, wanted,
                    [.. notes, $"it may be a lock that nobody would release. --{RemadeObjects.AllFlag} reverts it"])
            : new(RevertAction.Revert, present, wanted, notes);
    }

    private async Task PlanEditedAsync(CancellationToken cancellation)
    {
        if (_edited.Count == 0)
        {
            return;
        }

        _notes.AddRange(await _guard.EncodeAsync(_source, _edited, cancellation));
        _steps.AddRange(_edited.Select(step => new RevertStep(
            ActionOf(step), step.Present?.Stored,
            Decrypted(step.Item.Stored with { Value = step.Value, Lease = step.Present?.Stored.Lease ?? 0 }),
            step.IsWritten ? step.Item.Notes : [step.Reason])));
    }

    private async Task PlanDeletedAsync(CancellationToken cancellation)
    {
        var deleted = _deleted.Select(static key => (0L, key)).ToAsyncEnumerable();
        await foreach (var (key, _, lease, notes) in _undeletion.RunAsync(deleted, Revision, cancellation))
        {
            _steps.Add(new RevertStep(RevertAction.Restore, null, Decrypted(key with { Lease = lease }), notes));
        }

        if (_undeletion.LeaseNote is { } note)
        {
            _notes.Add($"{note}.");
        }
    }
}
