using System.Runtime.InteropServices;

namespace Netcd.Store.Watch.Events;

/// <summary>How far the watchers of one stream are behind.</summary>
/// <param name="Sink">The stream's sink.</param>
/// <param name="Watchers">Its watchers, without those that the hub has ended.</param>
/// <param name="SlowWatchers">Those that read history, or whose events wait for the sink.</param>
/// <param name="Revisions">The number of revisions from the oldest that one of them may lack; 0 if none does.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct StreamLag(IWatchSink Sink, int Watchers, int SlowWatchers, long Revisions)
{
    /// <summary>Notifier only. It reads the watchers of a stream only if some are behind.</summary>
    internal static StreamLag Of(WatchStream stream, long notified)
    {
        var (slow, oldest) = (0, notified + 1);
        var backlog = stream.Backlog is { Count: > 0 } waiting ? waiting : null;
        if (stream.UnsyncedWatchers > 0 || backlog is not null)
        {
            foreach (var watcher in stream.Watchers.Values.Where(static one => one.State != HubWatcherState.Ended))
            {
                var isUnsynced = watcher.State == HubWatcherState.Unsynced;
                var waits = watcher.BacklogPosition > backlog?.Taken;
                slow += isUnsynced || waits ? 1 : 0;
                oldest = isUnsynced ? Math.Min(oldest, watcher.Next) : oldest;
            }

            foreach (var message in backlog?.Messages ?? [])
            {
                oldest = message.Revision > 0 ? Math.Min(oldest, message.Revision) : oldest;
            }
        }

        return new StreamLag(stream.Sink, stream.Watchers.Count - stream.EndedWatchers, slow, notified + 1 - oldest);
    }
}
