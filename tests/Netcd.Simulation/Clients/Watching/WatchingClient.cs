using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Operations;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Watching;

/// <summary>A client with one watch stream at a time. After a break, its watchers resume at another member.</summary>
internal sealed class WatchingClient(ClientSide side, SimClient client, KeyRequests requests)
{
    private readonly int _watchersMax = side.Prng.Wild(1, 12);
    private readonly TimeSpan _interval = side.Prng.WildTime(60, 3000);
    private readonly int _breakPercent = side.Prng.Pick([0, 0, 3, 15]);
    private readonly int _progressPercent = side.Prng.Pick([0, 20, 60]);
    private readonly bool _followsHeaders = side.Prng.Percent(50);
    private Connection? _open;

    private Prng Prng => side.Prng;

    public async Task RunAsync()
    {
        while (!side.IsWindingDown)
        {
            if (Connect() is { Check.IsProgressOwed: false } open)
            {
                Act(open);
            }

            await side.PauseAsync(_interval * (Prng.Percent(30) ? 0.01 : Prng.Next(200) / 100.0));
        }
    }

    /// <summary>Says what the client still waits for; null once all its watchers have caught up.</summary>
    public string? FindUnfinished()
    {
        if (_open is null)
        {
            return null;
        }

        var (call, _, check) = Connect();
        var behind = check.Watchers.Find(watcher => watcher.IsCanceling
            || (!watcher.IsCompacted && watcher.FirstEvent(side.Model.Keys, watcher.Next, side.Model.Now.Revision) is not null));
        return check.Creating.Count > 0 ? $"{call}: a new watcher"
            : behind is not null ? $"{call}: {behind} which is behind"
            : check.IsProgressOwed ? $"{call}: the answer to a progress request"
            : null;
    }

    public void Close() => _open?.Stream.Cancel();

    private Connection Connect()
    {
        if (_open is { Call.Status: null })
        {
            return _open;
        }

        var before = _open;

        // A learner serves no watch, and may never be promoted.
        var voter = side.IsWindingDown && before?.Call.Link.Run.Member.IsLearner == true
            ? side.Serving.FirstOrDefault(static link => !link.Run.Member.IsLearner)
            : null;
        var call = client.NewCall(new WatchRequest(), link: voter);
        call.Patience = null;
        var check = new WatchStreamCheck(side, call, _followsHeaders);
        var open = _open = new Connection(call, new SimStreamCall(side.Network, call, check.OnMessage), check);
        side.World.Outside.Post("watch", () => _ = side.World.GuardAsync(async () =>
        {
            await call.Ended;
            side.Judge.Require(!side.Succeeded(call), call, "has ended without an error");
        }));
        foreach (var watcher in before is null ? [] : before.Check.Watchers.Concat(before.Check.Creating))
        {
            if (!watcher.IsCanceling && !watcher.IsCompacted)
            {
                side.World.Tally.Add("watchers resumed");
                Create(open, new WatchCreateRequest(watcher.Request) { StartRevision = watcher.Next });
            }
        }

        return open;
    }

    private void Act(Connection open)
    {
        var watchers = open.Check.Watchers.FindAll(static watcher => !watcher.IsCanceling);
        if (Prng.Percent(_breakPercent))
        {
            open.Stream.Cancel();
        }
        else if (watchers.Find(static watcher => watcher.IsCompacted) is { } compacted && Prng.Percent(80))
        {
            Cancel(open, compacted);
        }
        else if (watchers.Count > 0 && Prng.Percent(_progressPercent))
        {
            RequestProgress(open);
        }
        else if (_watchersMax - watchers.Count - open.Check.Creating.Count is > 0 and var room)
        {
            for (var left = Prng.Wild(1, room); left > 0; left--)
            {
                Create(open, Draw());
            }
        }
        else if (watchers.Count > 0 && Prng.Percent(40))
        {
            Cancel(open, Prng.Pick(watchers));
        }
    }

    private void RequestProgress(Connection open)
    {
        open.Check.OnProgressRequested();
        open.Stream.Send(Part(open, new WatchRequest { ProgressRequest = new WatchProgressRequest() }));
    }

    private void Cancel(Connection open, ModelWatcher watcher)
    {
        watcher.IsCanceling = true;
        open.Stream.Send(Part(open, new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = watcher.Id } }));
    }

    private void Create(Connection open, WatchCreateRequest request)
    {
        var part = Part(open, new WatchRequest { CreateRequest = request });
        open.Check.Creating.Enqueue(new ModelWatcher(part, request));
        open.Stream.Send(part);
    }

    private ClientCall Part(Connection open, WatchRequest request) => side.Encoded(side.NewCall(open.Call.Caller, open.Call.Link, request));

    private WatchCreateRequest Draw()
    {
        var span = Prng.Percent(35) ? ModelRange.One(requests.Key()) : Prng.Percent(5) ? ModelRange.All with { Key = Google.Protobuf.ByteString.Empty } : requests.Span();
        var request = new WatchCreateRequest
        {
            Key = span.Key,
            RangeEnd = span.End,
            PrevKv = Prng.Percent(50),
            Fragment = Prng.Percent(40),
            ProgressNotify = Prng.Percent(40),
            WatchId = Prng.Percent(25) ? Prng.Next(1, 12) : 0,
            StartRevision = Prng.Next(20) switch
            {
                < 8 => 0,
                < 11 => side.Model.Now.Revision + Prng.Wild(1, 100),
                < 13 => Math.Max(1, side.Model.Now.CompactRevision),
                13 when Prng.Percent(20) => -1,
                _ => requests.Revision(),
            },
        };
        while (Prng.Percent(15))
        {
            request.Filters.Add((WatchCreateRequest.Types.FilterType)Prng.Next(2));
        }

        return request;
    }

    private sealed record Connection(ClientCall Call, SimStreamCall Stream, WatchStreamCheck Check);
}
