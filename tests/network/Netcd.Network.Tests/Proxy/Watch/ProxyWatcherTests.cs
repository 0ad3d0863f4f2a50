using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Tests.Support;
using Netcd.Proxy.Watch;

namespace Netcd.Proxy.Tests.Watch;

public sealed class ProxyWatcherTests
{
    private readonly RecordedOutput _output = new();
    private readonly WatchOutput _stream;

    public ProxyWatcherTests() => _stream = new WatchOutput(_output.Call()) { ResponsesMax = 0 };

    [Fact]
    public void A_watcher_without_a_start_revision_receives_events_after_its_creation()
    {
        var watcher = Watcher(new WatchCreateRequest());
        Send(watcher, Created(10));
        Send(watcher, Events(10, (10, "old")));
        Send(watcher, Events(11, (11, "new")));
        Assert.Equal([true, false], _output.Taken.Select(static answer => answer.Created));
        Assert.Equal("new", _output.Taken[1].Events[0].Kv.Key.ToStringUtf8());
        Assert.Equal(12, watcher.NextRevision);
    }

    [Fact]
    public void Events_of_a_revision_are_sent_together_and_only_once()
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 5 });
        Send(watcher, Created(9));
        Send(watcher, Events(9, (4, "x"), (5, "a"), (5, "b"), (6, "c")));
        Send(watcher, Events(9, (6, "c"), (7, "d")));
        Assert.Equal(["a", "b", "c"], Keys(1));
        Assert.Equal(["d"], Keys(2));
    }

    [Fact]
    public void A_header_that_a_member_sends_ahead_of_its_events_is_not_passed_on()
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 5 });
        Send(watcher, Created(2000));
        Send(watcher, Events(2000, (5, "a"), (1004, "b")));
        Assert.Equal([2000, 1004], _output.Taken.Select(static answer => answer.Header.Revision));
    }

    [Fact]
    public void A_broadcast_is_not_current_before_it_has_reached_the_newest_header()
    {
        using var stop = new CancellationTokenSource();
        var broadcast = new Broadcast(Watcher(new WatchCreateRequest { StartRevision = 5 }), stop);
        var isCurrent = new List<bool>();
        foreach (var response in new[] { Created(9), Events(6, (6, "a")), Events(9, (9, "b")) })
        {
            using var batch = new EventBatch(response);
            broadcast.Advance(batch);
            isCurrent.Add(broadcast.IsCurrent);
        }

        Assert.Equal([false, false, true], isCurrent);
    }

    [Fact]
    public void Filtered_events_are_omitted()
    {
        var request = new WatchCreateRequest { StartRevision = 1 };
        request.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        var watcher = Watcher(request);
        Send(watcher, Created(1));
        var batch = Events(3, (2, "put"), (3, "gone"));
        batch.Events[1].Type = Event.Types.EventType.Delete;
        batch.Events[0].PrevKv = new KeyValue { Key = ByteString.CopyFromUtf8("put") };
        Send(watcher, batch);
        Send(watcher, new WatchResponse { Header = new ResponseHeader { Revision = 9 } });
        Assert.Equal(2, _output.Taken.Count);
        Assert.Null(Assert.Single(_output.Taken[1].Events).PrevKv);
        Assert.Equal(10, watcher.NextRevision);
    }

    [Fact]
    public void Events_without_room_are_not_sent_and_the_watcher_is_set_aside()
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 2 });
        Send(watcher, Created(1));
        _output.Room = 0;
        Assert.False(TrySend(watcher, Events(2, (2, "a"))));
        Assert.Equal(2, watcher.NextRevision);
        _output.Room = int.MaxValue;
        Assert.True(_stream.SendWaiting());
        Assert.Same(watcher, Assert.Single(_stream.TakeAside()));
        Assert.True(TrySend(watcher, Events(2, (2, "a"))));
        Assert.Equal(["a"], Keys(1));
    }

    [Fact]
    public void Events_do_not_overtake_short_answers_that_wait()
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 2 });
        _output.Room = 0;
        Send(watcher, Created(1));
        _output.Room = 1;
        Assert.False(TrySend(watcher, Events(2, (2, "a"))));
        Assert.True(_stream.SendWaiting());
        Assert.True(Assert.Single(_output.Taken).Created);
    }

    [Fact]
    public void A_watcher_that_joins_a_broadcast_receives_one_created_response()
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 7 });
        var header = new ResponseHeader { ClusterId = 1, MemberId = 2, RaftTerm = 3, Revision = 6 };
        watcher.SendCreated(header);
        watcher.SendCreated();
        Send(watcher, Created(9));
        var answer = Assert.Single(_output.Taken);
        Assert.True(answer.Created);
        Assert.Equal(header, answer.Header);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("", 5)]
    [InlineData("refused", 0)]
    public void A_watcher_that_ends_before_its_creation_gets_a_members_header(string reason, long compacted)
    {
        var header = new ResponseHeader { ClusterId = 1, MemberId = 2, RaftTerm = 3, Revision = 6 };
        var watcher = new ProxyWatcher(_stream, 0, new WatchCreateRequest(), ForwardedCaller.Nobody) { KnownHeader = header };
        watcher.SendCanceled(reason, compacted, null);
        Assert.Equal([header], _output.Taken.Select(static answer => answer.Header).Distinct());
        Assert.True(watcher.Answered.IsCompleted);
        Assert.Equal(reason.Length > 0, watcher.IsRefused);
    }

    [Fact]
    public void A_watcher_that_is_set_aside_continues_at_its_event_and_not_after_its_last_one()
    {
        var watcher = Watcher(new WatchCreateRequest());
        Send(watcher, Created(1));
        _output.Room = 0;
        Assert.False(TrySend(watcher, Events(900, (900, "a"))));
        Assert.Equal(900, watcher.NextRevision);
    }

    [Fact]
    public void Progress_is_never_lower_than_what_the_watcher_has_received()
    {
        var watcher = Watcher(new WatchCreateRequest { ProgressNotify = true });
        Send(watcher, Created(1));
        Send(watcher, Events(9, (9, "a")));
        Send(watcher, Progress(8));
        Send(watcher, Progress(9));
        Assert.Equal([1L, 9, 9], _output.Taken.Select(static answer => answer.Header.Revision));
    }

    [Fact]
    public void Each_watcher_gets_its_own_progress_if_no_revision_is_right_for_all()
    {
        var (idle, busy) = (Watcher(new WatchCreateRequest()), Watcher(new WatchCreateRequest(), id: 1));
        Send(idle, Created(1));
        Send(busy, Created(1));
        Send(busy, Progress(5));
        Assert.False(_stream.TryAnswerProgress([idle, busy]));
        Send(busy, Events(6, (6, "a")));
        Send(idle, Progress(5));
        Assert.True(_stream.TryAnswerProgress([idle, busy]));
        Send(idle, Progress(7));
        Send(busy, Progress(7));
        Assert.True(_stream.TryAnswerProgress([idle, busy]));
        Assert.Equal([(0L, 5L), (1, 6), (-1, 7)], _output.Taken[3..].Select(static one => (one.WatchId, one.Header.Revision)));
    }

    [Fact]
    public void A_watcher_that_the_members_refuse_gets_one_response_and_no_revision_to_continue_from()
    {
        var watcher = Watcher(new WatchCreateRequest());
        watcher.SendCanceled("no", 0, null);
        watcher.SendCanceled("", 0, null);
        var answer = Assert.Single(_output.Taken);
        Assert.Equal((true, true, -1L, "no"), (answer.Created, answer.Canceled, answer.WatchId, answer.CancelReason));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_watcher_that_is_canceled_or_compacted_early_is_created_before_it_is_canceled_once(long compacted)
    {
        var watcher = Watcher(new WatchCreateRequest { StartRevision = 1 });
        watcher.SendCanceled("", compacted, null);
        watcher.SendCanceled("", 0, null);
        Assert.Equal([(true, false), (false, true)], _output.Taken.Select(static one => (one.Created, one.Canceled)));
    }

    [Fact]
    public void Any_number_of_watchers_may_end_while_the_client_does_not_read()
    {
        var watchers = Enumerable.Range(0, ProxyLimits.WatchAnswersMax + 1)
            .Select(id => Watcher(new WatchCreateRequest(), id)).ToList();
        watchers.ForEach(static watcher => watcher.SendCreated());
        _output.Room = 0;
        watchers.ForEach(static watcher => watcher.SendCanceled("", 5, null));
        _output.Room = int.MaxValue;
        _stream.SendWaiting();

        Assert.Null(_output.End);
        Assert.Equal(watchers.Count, _output.Taken.Count(static answer => answer.Canceled));
    }

    [Fact]
    public void A_client_that_creates_watchers_without_reading_is_disconnected()
    {
        for (var round = 0; round < 2; round++)
        {
            _output.Room = int.MaxValue;
            _stream.SendWaiting();
            _output.Room = 0;
            for (var id = 0; id < ProxyLimits.WatchAnswersMax; id++)
            {
                Watcher(new WatchCreateRequest(), id).SendCreated();
            }
        }

        Assert.Null(_output.End);
        Watcher(new WatchCreateRequest()).SendCanceled("refused", 0, null);
        Assert.Equal(CallStatus.TooManyRequests, _output.End);
    }

    private static WatchResponse Progress(long revision) =>
        new() { Header = new ResponseHeader { Revision = revision } };

    private static WatchResponse Created(long revision) =>
        new() { Header = new ResponseHeader { Revision = revision }, Created = true };

    private static WatchResponse Events(long revision, params (long Revision, string Key)[] events)
    {
        var response = new WatchResponse { Header = new ResponseHeader { Revision = revision } };
        response.Events.AddRange(events.Select(static one => new Event
        {
            Kv = new KeyValue { Key = ByteString.CopyFromUtf8(one.Key), ModRevision = one.Revision },
        }));
        return response;
    }

    private static bool TrySend(ProxyWatcher watcher, WatchResponse response)
    {
        using var batch = new EventBatch(response);
        return watcher.TrySend(batch);
    }

    private static void Send(ProxyWatcher watcher, WatchResponse response) => Assert.True(TrySend(watcher, response));

    private ProxyWatcher Watcher(WatchCreateRequest request, long id = 0) => new(_stream, id, request, ForwardedCaller.Nobody);

    private IEnumerable<string> Keys(int answer) =>
        _output.Taken[answer].Events.Select(static one => one.Kv.Key.ToStringUtf8());
}
