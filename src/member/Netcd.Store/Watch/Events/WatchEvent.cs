using Netcd.Base.Buffers;

namespace Netcd.Store.Watch.Events;

/// <summary>One event of an <see cref="EventSet"/>, encoded as field 11 of a WatchResponse.</summary>
internal struct WatchEvent
{
    public long Main;

    public bool IsTombstone;

    /// <summary>Whether this is a put that began the key's generation, so that there is no previous value.</summary>
    public bool IsCreate;

    /// <summary>Position of the key in <see cref="Encoded"/>.</summary>
    public int KeyOffset;

    /// <inheritdoc cref="KeyOffset"/>
    public int KeyLength;

    /// <summary>The event without prev_kv.</summary>
    public SharedBytes Encoded;

    /// <summary>The event with prev_kv; null until it is needed.</summary>
    public SharedBytes? WithPrevious;

    public readonly bool Passes(WatchFilters filters) =>
        (filters & (IsTombstone ? WatchFilters.NoDelete : WatchFilters.NoPut)) == WatchFilters.None;
}
