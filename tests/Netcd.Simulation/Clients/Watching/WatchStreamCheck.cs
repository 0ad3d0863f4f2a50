using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Watching;

/// <summary>
/// Checks the responses of one watch stream. Each watcher must get exactly the model's events from its start on, whole
/// revisions at a time. That covers etcd's guarantees: ordered, unique, reliable, atomic, resumable, filtered, with the
/// right previous values and creations. Progress is checked as a bookmark, and so is the header of events.
/// </summary>
/// <param name="side">The clients' side of the run.</param>
/// <param name="stream">The stream.</param>
/// <param name="followsHeaders">
/// Whether watchers resume after the last header, as in npm's etcd3, instead of after the last event, as in Go.
/// </param>
internal sealed class WatchStreamCheck(ClientSide side, ClientCall stream, bool followsHeaders)
{
    private const long NoId = -1;
    private const string ErrorPrefix = "rpc error: code = ";

    private long _nextId;
    private long _highestRevision;
    private int _progressRequests;
    private bool _wasTokenKnown;

    /// <summary>Watchers whose creation has not been answered, in order.</summary>
    public Queue<ModelWatcher> Creating { get; } = new();

    public List<ModelWatcher> Watchers { get; } = [];

    /// <summary>Whether a progress request is open that the member must answer, unless the client changes the stream.</summary>
    public bool IsProgressOwed { get; private set; }

    private EtcdModel Model => side.Model;

    public void OnProgressRequested()
    {
        _progressRequests++;
        IsProgressOwed = Creating.Count == 0 && Watchers.Count > 0 && Watchers.TrueForAll(watcher =>
            !watcher.IsCompacted && !watcher.IsCanceling && watcher.Request.StartRevision <= _highestRevision);
    }

    public void OnMessage(StreamMessage message)
    {
        var response = WatchResponse.Parser.ParseFrom(message.Bytes);
        var revision = response.Header?.Revision ?? 0;
        side.Judge.Count(stream);
        if (response.Header?.MemberId != stream.Link.Id || revision > Model.Now.Revision)
        {
            Fail("watch", $"{MessageText.Of(response)} has a wrong header");
            return;
        }

        _highestRevision = Math.Max(_highestRevision, revision);
        side.Judge.NoteShown(stream.Link, revision);
        if (response.Created)
        {
            OnCreated(response);
        }
        else if (response is { WatchId: NoId, Canceled: false, Events.Count: 0 } && _progressRequests-- > 0)
        {
            IsProgressOwed = false;
            Watchers.FindAll(static watcher => !watcher.IsCompacted).ForEach(watcher => OnProgress(watcher, revision));
        }
        else if (Find(response.WatchId) is not { } watcher)
        {
            Fail("watch", $"{MessageText.Of(response)} is for no watcher");
        }
        else if (response is { Canceled: true, CompactRevision: 0, CancelReason: "" } && watcher.IsCanceling)
        {
            Watchers.Remove(watcher);
        }
        else if (watcher.IsCompacted || (response.Canceled && response.CompactRevision == 0))
        {
            Fail("watch", $"{watcher} gets {MessageText.Of(response)}");
        }
        else if (response.Canceled)
        {
            OnCompacted(watcher, response.CompactRevision, message.FollowsPressure);
        }
        else if (response.Events.Count > 0)
        {
            OnEvents(watcher, response, message);
        }
        else
        {
            side.Judge.Require(watcher.Request.ProgressNotify, stream, "a watcher gets progress that it has not asked for");
            OnProgress(watcher, revision);
        }
    }

    private ModelWatcher? Find(long id)
    {
        foreach (var watcher in Watchers)
        {
            if (watcher.Id == id)
            {
                return watcher;
            }
        }

        return null;
    }

    private void Fail(string check, string problem) => side.Judge.Fail(check, stream, problem);

    private void OnCreated(WatchResponse response)
    {
        if (!Creating.TryDequeue(out var watcher))
        {
            Fail("watch", $"nobody has asked for {MessageText.Of(response)}");
            return;
        }

        var request = watcher.Request;
        if (response.CancelReason.StartsWith(ErrorPrefix, StringComparison.Ordinal) && response.CancelReason[ErrorPrefix.Length..].Split(" desc = ") is [var code, var text])
        {
            var status = new Status(Enum.Parse<StatusCode>(code), text);
            CheckToken(watcher, status);
            var isOther = side.Judge.Screen(watcher.Creation, status, null);
            side.Judge.Require(!isOther, watcher.Creation, $"etcd would not answer \"{text}\"");
            return;
        }

        var reason = request.StartRevision < 0 ? ModelErrors.Compacted.Message
            : !watcher.Span.End.IsEmpty && !watcher.Span.IsOpenEnded && ModelRange.Order(watcher.Span.Key, watcher.Span.End) >= 0 ? "mvcc: watcher range is empty"
            : request.WatchId != 0 && Find(request.WatchId) is not null ? "mvcc: duplicate watch ID provided on the WatchStream"
            : "";
        watcher.Id = reason.Length > 0 ? NoId : request.WatchId != 0 ? request.WatchId : TakeId();
        if (response.CancelReason != reason || response.Canceled != reason.Length > 0 || response.WatchId != watcher.Id)
        {
            Fail("watch", $"{watcher} expects \"{reason}\", but gets {MessageText.Of(response)}");
        }
        else if (reason.Length == 0 && side.Judge.Screen(watcher.Creation, Status.OK, response.Header))
        {
            CheckToken(watcher, Status.OK);
            var revision = response.Header.Revision;
            watcher.Next = request.StartRevision == 0 ? revision + 1 : request.StartRevision;
            watcher.SyncedAt = watcher.Next > revision ? watcher.Next - 1 : null;
            Watchers.Add(watcher);
        }
    }

    // Go's client logs in only for a new stream. So a member that forgets a valid token must end the streams that use it.
    private void CheckToken(ModelWatcher watcher, Status status)
    {
        if (stream.Caller is not { Token: not null } caller)
        {
            return;
        }

        side.World.Tally.Add("watchers with a token");
        if (status != ModelErrors.InvalidToken)
        {
            _wasTokenKnown |= !Model.AnySince(watcher.Creation.LocalIndex, static moment => !moment.Auth.IsEnabled);
        }
        else if (_wasTokenKnown && Model.Now.Auth.Accepts(caller.Name, caller.LoginIndex))
        {
            Fail("permissions", $"{watcher} is refused for a valid token that the member has forgotten, and the stream stays open");
        }
    }

    private long TakeId()
    {
        while (Find(_nextId) is not null)
        {
            _nextId++;
        }

        return _nextId++;
    }

    private void OnProgress(ModelWatcher watcher, long revision)
    {
        side.World.Tally.Add("watch progress");
        if (revision < watcher.Next - 1 || watcher.Fragments.Count > 0)
        {
            Fail("watch progress", $"{watcher} is told of progress to {revision}");
        }
        else if (watcher.FirstEvent(Model.Keys, watcher.Next, revision) is { } missed)
        {
            Fail("watch progress", $"{watcher} is told of progress to {revision}, but lacks {MessageText.Of(missed)}");
        }

        (watcher.Next, watcher.SyncedAt) = (revision + 1, revision);
    }

    // A watcher falls behind only by starting in the past, by a snapshot, or at one of its events for which the stream has no room.
    private void OnCompacted(ModelWatcher watcher, long compacted, bool followsPressure)
    {
        side.World.Tally.Add("watchers compacted");
        (watcher.IsCompacted, IsProgressOwed) = (true, false);
        if (compacted <= watcher.Next || !Model.AnySince(watcher.Creation.LocalIndex, moment => moment.CompactRevision == compacted))
        {
            Fail("watcher cancelled", $"{watcher} is cancelled for a compaction at {compacted}");
        }
        else if (watcher.SyncedAt is { } synced && !stream.Link.HasSkippedAfter(watcher.Creation.LocalIndex)
            && !(followsPressure && watcher.FirstEvent(Model.Keys, synced + 1, compacted - 1) is not null))
        {
            Fail("watcher cancelled", $"{watcher} was not behind, but is cancelled for a compaction at {compacted}");
        }
    }

    private void OnEvents(ModelWatcher watcher, WatchResponse response, StreamMessage message)
    {
        var isTooLong = response.Events.Count > 1 && message.Bytes.Length > side.World.Setup.Options.Watch.FragmentLimitBytes + 2;
        side.Judge.Require(watcher.Request.Fragment ? !isTooLong : !response.Fragment, stream, "a response is split wrongly");
        var events = watcher.Fragments;
        events.AddRange(response.Events);
        if (response.Fragment)
        {
            side.World.Tally.Add("watch fragments");
            return;
        }

        var last = events[^1].Kv.ModRevision;
        if (last > response.Header.Revision || (watcher.Next < Model[watcher.Creation.LocalIndex].CompactRevision))
        {
            Fail("watch events", $"{watcher} gets {MessageText.Of(response)} after its header's revision or a compaction");
            return;
        }

        if (watcher.FirstEvent(Model.Keys, last + 1, response.Header.Revision) is { } missed)
        {
            Fail("watch progress", $"{watcher} gets a header of revision {response.Header.Revision}, but lacks {MessageText.Of(missed)}");
            return;
        }

        Compare(watcher, events, last);
        side.World.Tally.Add("watch events", events.Count);
        events.Clear();
        watcher.Next = (followsHeaders ? response.Header.Revision : last) + 1;
        watcher.SyncedAt = watcher.SyncedAt is not null && !message.FollowsPressure ? last : watcher.SyncedAt;
    }

    private void Compare(ModelWatcher watcher, List<Event> events, long last)
    {
        var at = 0;
        for (var revision = watcher.Next; revision <= last; revision++)
        {
            foreach (var expected in Model.Keys.EventsAt(revision))
            {
                if (Model.Keys.HasDoubleWrites && revision <= Model.Now.CompactRevision && IsOverwritten(expected, revision)
                    && (at == events.Count || !IsSame(watcher, expected, events[at])))
                {
                    continue;
                }

                if (watcher.Wants(expected) && (at == events.Count || !IsSame(watcher, expected, events[at++])))
                {
                    Fail("watch events", $"{watcher} expects {MessageText.Of(expected)}, but gets {MessageText.Of(events[at - 1])}");
                    return;
                }
            }
        }

        if (at < events.Count)
        {
            Fail("watch events", $"{watcher} does not expect {MessageText.Of(events[at])}");
        }
    }

    // As in etcd, a compaction keeps only the last write to a key, even within its own revision.
    private bool IsOverwritten(Event change, long revision) =>
        !ReferenceEquals(Model.Keys.EventsAt(revision).FindLast(other => other.Kv.Key == change.Kv.Key), change);

    // The previous value is read at the revision before the event, so a compaction may have removed it.
    private bool IsSame(ModelWatcher watcher, Event expected, Event actual) => actual.Type == expected.Type && expected.Kv.Equals(actual.Kv)
        && (actual.PrevKv is null
            ? !watcher.Request.PrevKv || expected.PrevKv is null || expected.Kv.ModRevision <= Model.Now.CompactRevision
            : watcher.Request.PrevKv && actual.PrevKv.Equals(expected.PrevKv));
}
