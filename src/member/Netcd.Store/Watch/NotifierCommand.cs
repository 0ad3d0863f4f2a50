namespace Netcd.Store.Watch;

/// <summary>A stream's request to the notifier.</summary>
internal sealed record NotifierCommand(WatchCommandKind Kind, WatchStream Stream)
{
    public long WatchId { get; init; }

    public byte[] Key { get; init; } = [];

    public byte[] RangeEnd { get; init; } = [];

    public long StartRevision { get; init; }

    public WatchFilters Filters { get; init; }

    public bool PrevKv { get; init; }

    public bool ProgressNotify { get; init; }

    public bool Fragment { get; init; }

    /// <summary>The reason for a refusal.</summary>
    public string Reason { get; init; } = string.Empty;
}

internal enum WatchCommandKind
{
    Open,
    Create,
    Refuse,
    Cancel,
    RequestProgress,
    Writable,
    Close,
}
