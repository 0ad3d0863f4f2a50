namespace Netcd.Store.Watch;

internal enum HubWatcherState
{
    /// <summary>Has all events up to the notified revision, and gets new ones as they occur.</summary>
    Synced,

    /// <summary>Is behind, and reads history when its stream has room.</summary>
    Unsynced,

    /// <summary>
    /// Was told that its history is compacted, or that its next events are too long. Only its id is kept, until the
    /// client cancels it.
    /// </summary>
    Ended,

    /// <summary>Was removed.</summary>
    Canceled,
}
