namespace Netcd.Live;

/// <summary>What a <see cref="KeyRestorer"/> has done so far, for whoever must go on or undo it.</summary>
public sealed class WriteTally
{
    /// <summary>The keys that are to be written; 0 if that is not known.</summary>
    public long Planned { get; set; }

    public long Written { get; private set; }

    /// <summary>The keys of a transaction that got no answer.</summary>
    public long Uncertain { get; private set; }

    /// <summary>The last revision before the first write; 0 before that write.</summary>
    public long RevisionBefore { get; private set; }

    public bool HasCreatedObjects { get; private set; }

    /// <summary>Whether anything else was written, which a revert can undo.</summary>
    public bool HasOthers { get; private set; }

    public bool HasCreatedOthers { get; private set; }

    /// <summary>Whether any key was sent to the cluster, or was about to be.</summary>
    public bool HasBegun { get; internal set; }

    public bool IsEmpty => Written + Uncertain == 0;

    /// <summary>The counts as sentences.</summary>
    public override string ToString() => IsEmpty
        ? "No key was written."
        : $"{Written}{(Planned > 0 ? $" of {Planned}" : "")} "
            + $"{(Math.Max(Written, Planned) == 1 ? "key" : "keys")} {(Written == 1 ? "was" : "were")} written."
            + (Uncertain > 0 ? $" {Uncertain} more may have been, because the cluster has not confirmed them." : "");

    internal void Add(List<GuardedWrite> writes, long revisionBefore, bool isCertain)
    {
        (Written, Uncertain) = isCertain ? (Written + writes.Count, Uncertain) : (Written, Uncertain + writes.Count);
        RevisionBefore = RevisionBefore == 0 ? revisionBefore : RevisionBefore;
        HasCreatedObjects |= writes.Exists(static one => one.CreatesObject);
        HasOthers |= writes.Exists(static one => !one.CreatesObject);
        HasCreatedOthers |= writes.Exists(static one => one is { SeenRevision: 0, CreatesObject: false });
    }
}
