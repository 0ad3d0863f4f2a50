using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Watch;

/// <summary>
/// One watch at the members that serves many watchers. Source: server/proxy/grpcproxy/watch_broadcast.go. The lock of
/// its range guards the state.
/// </summary>
/// <param name="first">The watcher for which the watch is created.</param>
/// <param name="stop">Cancels the watch.</param>
internal sealed class Broadcast(ProxyWatcher first, CancellationTokenSource stop)
{
    private static readonly TimeSpan LeaderlessPause = TimeSpan.FromMilliseconds(100);

    // Copies, because a reference to the first watcher would keep its whole stream in memory after the client has left.
    private readonly KeyInterval _interval = first.Interval;
    private long _knownRevision = first.KnownRevision;

    /// <summary>The metadata with which the watch was created at the members.</summary>
    public ForwardedCaller Caller { get; } = first.Caller;

    public HashSet<ProxyWatcher> Receivers { get; } = [];

    /// <summary>
    /// All events before this revision have been sent to the receivers. If the watch starts at the current revision,
    /// this is 0 until the members have created it.
    /// </summary>
    public long NextRevision { get; private set; } = first.NextRevision;

    /// <summary>The broadcast's node in the list of its range.</summary>
    public LinkedListNode<Broadcast> Node => field ??= new LinkedListNode<Broadcast>(this);

    /// <summary>The header with the highest revision among the members' responses.</summary>
    public ResponseHeader? Header { get; private set; }

    public bool IsCreated { get; private set; }

    public bool IsOver { get; private set; }

    /// <summary>Whether the members are known to have sent all history, so that only new events follow.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>Whether a watcher could join now without missing an event.</summary>
    public bool MayJoin(ProxyWatcher watcher) =>
        !IsOver && NextRevision <= watcher.NextRevision && (NextRevision != 0 || watcher.NextRevision == 0);

    /// <summary>
    /// Whether the receivers can move to another broadcast. It must not be ahead of this one, nor make them wait for
    /// its history.
    /// </summary>
    public bool MayMergeInto(Broadcast other) =>
        !other.IsOver && other.IsCreated && IsCreated
        && (NextRevision == other.NextRevision || (NextRevision > other.NextRevision && other.IsCurrent));

    /// <summary>Updates the state after a response of the members.</summary>
    public void Advance(EventBatch batch)
    {
        if (batch.Response.Created && NextRevision == 0)
        {
            NextRevision = batch.Revision + 1;
        }
        else if (batch.IsProgress)
        {
            NextRevision = Math.Max(NextRevision, batch.Revision + 1);
        }
        else if (batch.LastEventRevision > 0)
        {
            // Do not use the header's revision, because it is ahead of the events while Go members send the history.
            NextRevision = Math.Max(NextRevision, batch.LastEventRevision + 1);
        }

        Header = Header?.Revision > batch.Revision ? Header : batch.Response.Header;
        IsCurrent = NextRevision > (Header?.Revision ?? 0);
        IsCreated = true;
    }

    public void Stop()
    {
        IsOver = true;
        stop.Cancel();
    }

    /// <summary>Runs the watch until it is stopped or the members cancel it.</summary>
    /// <param name="client">The members' client, within the proxy's namespace.</param>
    /// <param name="range">Handles the responses.</param>
    /// <param name="time">The clock.</param>
    public async Task RunAsync(EtcdClient client, RangeWatch range, TimeProvider time)
    {
        try
        {
            // A member without a leader may be cut off from the others, so the watch continues at the next endpoint.
            // If no member has a leader, LeaderProbe ends the receivers' streams, which stops the broadcast.
            while (!await TryFollowAsync(client, range))
            {
                await Task.Delay(LeaderlessPause, time, stop.Token);
            }
        }
        catch (CompactedException problem)
        {
            range.End(
                this, "", compactRevision: problem.CompactRevision, header: problem.WatchEnd?.Header);
        }
        catch (EtcdException problem)
        {
            range.End(this, problem.Description, isOfUser: IsOfUser(problem));
        }
        catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
        {
            range.End(this, CallStatus.Closing.Message);
        }
        catch (Exception problem)
        {
            // Nobody awaits this task, and the receivers must not wait for events that never come.
            range.End(this, problem.Message);
        }
    }

    // Returns false if the member has no leader, and the watch requires one.
    private async Task<bool> TryFollowAsync(EtcdClient client, RangeWatch range)
    {
        try
        {
            // The members answer no progress request of a stream while one of its watches starts in the future, and
            // the stream serves many clients. So such a watch starts now, and the receivers skip the earlier events.
            var start = NextRevision;
            if (start <= _knownRevision || !await TryWatchAsync(client, range, 0, start))
            {
                await TryWatchAsync(client, range, start, 0);
            }

            return true;
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.NoLeader))
        {
            return false;
        }
    }

    // Returns false, and delivers nothing, if a watch from now on turns out to start after a revision that is needed.
    private async Task<bool> TryWatchAsync(EtcdClient client, RangeWatch range, long start, long needed)
    {
        var options = new WatchOptions
        {
            RangeEnd = _interval.End,
            StartRevision = start,
            PreviousKv = true,
            ProgressNotify = true,
            CreatedNotify = true,
        };
        await foreach (var answer in Caller.View(client).Watch.WatchAsync(_interval.Key, options, stop.Token))
        {
            if (needed > 0 && answer.Created && answer.Header.Revision >= needed)
            {
                // Otherwise the two attempts could alternate forever between this member and one without a leader.
                _knownRevision = answer.Header.Revision;
                return false;
            }

            range.Deliver(this, answer);
        }

        return true;
    }

    private static bool IsOfUser(EtcdException problem) => problem.Description is EtcdErrors.InvalidAuthToken
        or EtcdErrors.AuthOldRevision or EtcdErrors.PermissionDenied or EtcdErrors.UserEmpty;
}
