namespace Netcd.Store.Watch;

/// <summary>One watcher. Owned by the notifier.</summary>
internal sealed class Watcher(WatchStream stream, long id, WatchGroup group, NotifierCommand request)
{
    public WatchStream Stream { get; } = stream;

    public long Id { get; } = id;

    public WatchGroup Group { get; } = group;

    /// <summary>The requested start revision; 0 means "from now on".</summary>
    public long StartRevision { get; } = request.StartRevision;

    public WatchFilters Filters { get; } = request.Filters;

    public bool PrevKv { get; } = request.PrevKv;

    public bool ProgressNotify { get; } = request.ProgressNotify;

    public bool Fragment { get; } = request.Fragment;

    public HubWatcherState State { get; set; }

    /// <summary>
    /// Lowest main revision whose events the watcher may still need. While it is synced, revisions without events for
    /// it do not change this; it then has everything up to the notified revision.
    /// </summary>
    public long Next { get; set; }

    /// <summary>Index in the group's list for its state.</summary>
    public int GroupIndex { get; set; }

    /// <summary>Index in the notifier's list of unsynced watchers.</summary>
    public int UnsyncedIndex { get; set; }

    /// <summary>Number of the catch-up in which it takes part.</summary>
    public long Cohort { get; set; }

    /// <summary>The value of <see cref="WatchBacklog.Added"/> after its last response that had to wait.</summary>
    public long BacklogPosition { get; set; }

    /// <summary>Whether it has received no events since the last progress tick.</summary>
    public bool IsProgressDue { get; set; } = true;
}
