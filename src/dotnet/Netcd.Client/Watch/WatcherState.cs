namespace Netcd.Client.Watch;

/// <summary>The state of a watcher.</summary>
internal enum WatcherState
{
    /// <summary>Waits until the server can create its watch, for the first time or again.</summary>
    Queued,

    /// <summary>The server has been asked to create the watch and has not answered yet.</summary>
    Creating,

    /// <summary>The server sends events.</summary>
    Active,

    /// <summary>
    /// The reader is too far behind. The watch is canceled at the server until the reader has caught up.
    /// </summary>
    Parked,

    /// <summary>The watch has ended.</summary>
    Ended,
}
