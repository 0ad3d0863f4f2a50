using System.Runtime.InteropServices;

namespace Netcd.Store.Watch;

/// <summary>
/// The settings of a watcher: the fields of a WatchCreateRequest. The spans are used only during the call.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct WatchRequest
{
    /// <summary>The first key. If it is empty, it is the key of one zero byte.</summary>
    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>Empty for the key alone, one zero byte for every key from it on, otherwise the exclusive end.</summary>
    public ReadOnlySpan<byte> RangeEnd { get; init; }

    /// <summary>The first main revision to watch; 0 means the next one.</summary>
    public long StartRevision { get; init; }

    /// <summary>If 0, the hub uses the lowest free number.</summary>
    public long WatchId { get; init; }

    public WatchFilters Filters { get; init; }

    public bool PrevKv { get; init; }

    public bool ProgressNotify { get; init; }

    public bool Fragment { get; init; }
}
