using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Client.Watch;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Client.Tests;

/// <summary>Tests how watchers react to answers of a server.</summary>
public sealed class WatchTableTests
{
    private readonly WatchTable _table = new(batchesMax: 4, bytesMax: 1 << 20);
    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();

    [Fact]
    public void Watches_are_created_one_at_a_time()
    {
        var first = Add();
        Add();
        _table.Attach(_requests.Writer);
        Assert.Equal("create 0", Asked());
        Assert.Equal("", Asked());
        Created(id: 5, revision: 10);
        Assert.Equal("create 0", Asked());
        Assert.Equal((10, 11), (first.CreatedRevision, first.NextRevision));
    }

    [Fact]
    public void After_a_broken_stream_watches_continue_after_the_last_received_revision()
    {
        var watcher = Active(id: 1, revision: 10);
        var never = Add();
        Assert.Equal("create 0", Asked());
        Take(Events(1, 12, 13));
        _table.Detach();
        var next = Channel.CreateUnbounded<WatchRequest>();
        _table.Attach(next.Writer);
        Assert.True(next.Reader.TryRead(out var again));
        Assert.Equal(13, again.CreateRequest.StartRevision);
        Created(id: 1, revision: 20);

        // The second watcher was never created and has seen nothing, so it starts at the current revision.
        Assert.True(next.Reader.TryRead(out var other));
        Assert.Equal(0, other.CreateRequest.StartRevision);
        Assert.Equal([12, 13], Read(watcher));
        Assert.Equal(WatcherState.Creating, never.State);
    }

    [Theory]
    [InlineData(11, true)]
    [InlineData(12, false)]
    public void A_resumed_watch_does_not_start_in_the_future_and_fails_only_if_it_lacks_a_revision(
        long compacted, bool goesOn)
    {
        Active(id: 1, revision: 10);
        _table.Detach();
        _table.Attach(_requests.Writer);
        Assert.Equal("create 10", Asked());
        Created(id: 1, revision: 12);
        var canceled = new WatchResponse { Header = new(), WatchId = 1, Canceled = true, CompactRevision = compacted };
        Assert.Equal(goesOn, _table.Take(canceled).Watcher is null);
        Assert.Equal(("cancel 1", goesOn ? "create 11" : ""), (Asked(), Asked()));
        if (goesOn)
        {
            // A server that refuses this revision too is not asked forever.
            Created(id: 1, revision: 12);
            Assert.IsType<CompactedException>(_table.Take(canceled).Problem);
        }
    }

    [Fact]
    public void Repeated_events_are_dropped()
    {
        var watcher = Active(id: 1, revision: 10);
        Take(Events(1, 11, 12));
        Take(Events(1, 12, 13));
        Assert.Equal([11, 12, 13], Read(watcher));
    }

    [Fact]
    public void A_revision_split_into_fragments_is_delivered_completely_or_not_at_all()
    {
        var watcher = Active(id: 1, revision: 10);
        var first = Events(1, 11, 12);
        first.Fragment = true;
        Take(first);
        Assert.Equal([11], Read(watcher));
        _table.Detach();
        _table.Attach(_requests.Writer);
        Assert.Equal("create 11", Asked());
        Created(id: 1, revision: 12);
        first = Events(1, 12, 12);
        first.Fragment = true;
        Take(first);
        Assert.Empty(Read(watcher));
        Take(Events(1, 12));
        Assert.Equal([12, 12, 12], Read(watcher));
        Assert.Equal(13, watcher.NextRevision);
    }

    [Fact]
    public void The_header_of_a_batch_does_not_cover_the_fragments_that_are_still_to_come()
    {
        var watcher = Active(id: 1, revision: 10);
        var first = Events(1, 11, 12);
        (first.Fragment, first.Header.Revision) = (true, 14);
        Take(first);
        Take(Events(1, 12, 14));
        Assert.True(watcher.TryTake(out var early));
        Assert.True(watcher.TryTake(out var late));
        Assert.Equal((11, 14), (early.Header.Revision, late.Header.Revision));
    }

    [Fact]
    public void A_watcher_that_falls_behind_is_parked_and_resumes_where_it_stopped()
    {
        var watcher = Active(id: 1, revision: 10);
        for (var revision = 11; revision <= 16; revision++)
        {
            Take(Events(1, revision));
        }

        Assert.Equal(WatcherState.Parked, watcher.State);
        Assert.Equal("cancel 1", Asked());
        Assert.Equal("", Asked());
        Assert.Equal([11, 12, 13, 14], Read(watcher));
        Assert.Equal("create 14", Asked());
    }

    [Fact]
    public void One_batch_beyond_the_limit_in_bytes_parks_no_watcher_but_a_second_one_does()
    {
        var watcher = Active(id: 1, revision: 10);
        Take(Large(11, 4 << 20));
        Take(Events(1, 12));
        Assert.Equal((WatcherState.Active, ""), (watcher.State, Asked()));
        Assert.Equal([11, 12], Read(watcher));

        // A batch that the reader has taken leaves no room behind.
        Take(Large(13, 1 << 20));
        Assert.Equal(WatcherState.Active, watcher.State);
        Take(Large(14, 1 << 20));
        Assert.Equal((WatcherState.Parked, "cancel 1"), (watcher.State, Asked()));

        static WatchResponse Large(long revision, int bytes)
        {
            var response = Events(1, revision);
            response.Events[0].Kv.Value = ByteString.CopyFrom(new byte[bytes]);
            return response;
        }
    }

    [Fact]
    public void Progress_is_requested_when_all_watches_exist_and_reported_to_all()
    {
        Add();
        _table.Attach(_requests.Writer);
        Assert.True(_table.RequestProgress());
        Assert.Equal("create 0", Asked());
        Assert.Equal("", Asked());
        Created(id: 1, revision: 10);
        Assert.Equal("progress", Asked());
        var watcher = _table.All.Single();
        Take(Progress(30));
        Assert.Equal(31, watcher.NextRevision);
    }

    [Fact]
    public void The_answer_to_an_earlier_progress_request_does_not_cover_a_new_watch()
    {
        var first = Active(id: 1, revision: 10);
        Assert.True(_table.RequestProgress());
        Assert.Equal("progress", Asked());
        var behind = Add(startRevision: 5);
        Assert.Equal("create 5", Asked());
        Created(id: 2, revision: 10);

        // The server handled the progress request first, but sent its answer after creating the second watch.
        Take(Progress(10));
        Assert.Equal((11, 5), (first.NextRevision, behind.NextRevision));
        Take(Events(2, 6, 9));
        Assert.Equal([6, 9], Read(behind));

        // The next request is sent when both watches exist, so its answer covers both.
        Assert.True(_table.RequestProgress());
        Take(Progress(10));
        Assert.Equal(11, behind.NextRevision);
    }

    [Fact]
    public void Progress_to_a_revision_after_its_creation_covers_every_watch()
    {
        Active(id: 1, revision: 10);
        _table.RequestProgress();
        var behind = Add(startRevision: 5);
        Created(id: 2, revision: 10);
        Take(Progress(11));
        Assert.Equal(12, behind.NextRevision);
    }

    [Theory]
    [InlineData("rpc error: code = PermissionDenied desc = etcdserver: permission denied",
        StatusCode.PermissionDenied, EtcdErrors.PermissionDenied)]
    [InlineData("mvcc: watcher range is empty", StatusCode.FailedPrecondition, "mvcc: watcher range is empty")]
    public void A_rejected_watch_reports_the_servers_reason_unchanged(
        string reason, StatusCode code, string description)
    {
        var watcher = Add();
        _table.Attach(_requests.Writer);
        var (ended, problem) = _table.Take(new WatchResponse
        {
            Header = new ResponseHeader(), WatchId = -1, Created = true, Canceled = true, CancelReason = reason,
        });
        Assert.Same(watcher, ended);
        Assert.Equal((code, description, reason), (problem!.Code, problem.Description, problem.Message));
    }

    [Fact]
    public void A_watch_closed_during_its_creation_is_canceled_at_the_server()
    {
        var watcher = Add();
        _table.Attach(_requests.Writer);
        Assert.Equal("create 0", Asked());
        Assert.True(_table.Remove(watcher));
        Assert.False(_table.Remove(watcher));
        Add();
        Assert.Equal("", Asked());
        Created(id: 3, revision: 10);
        Assert.Equal("cancel 3", Asked());
        Assert.Equal("create 0", Asked());
    }

    [Theory]
    [InlineData("compacted", 7, "", EtcdErrors.Compacted)]
    [InlineData("a reason", 0, "because", "because")]
    [InlineData("no reason", 0, "", EtcdErrors.FutureRevision)]
    public void A_watch_canceled_by_the_server_fails_with_its_reason(
        string what, long compacted, string reason, string expected)
    {
        Assert.NotEmpty(what);
        var watcher = Active(id: 1, revision: 10);
        var (ended, problem) = _table.Take(new WatchResponse
        {
            Header = new ResponseHeader(), WatchId = 1, Canceled = true, CompactRevision = compacted,
            CancelReason = reason,
        });
        Assert.Same(watcher, ended);
        Assert.Equal(expected, problem!.Description);
        Assert.Equal(compacted, (problem as CompactedException)?.CompactRevision ?? 0);

        // Otherwise the server would keep its id, and answer no more progress requests.
        Assert.Equal("cancel 1", Asked());
    }

    private static WatchResponse Events(long id, params long[] revisions)
    {
        var response = new WatchResponse { Header = new ResponseHeader { Revision = revisions[^1] }, WatchId = id };
        foreach (var revision in revisions)
        {
            response.Events.Add(new Event { Kv = new KeyValue { Key = ByteString.CopyFromUtf8("k"), ModRevision = revision } });
        }

        return response;
    }

    private static WatchResponse Progress(long revision) =>
        new() { Header = new ResponseHeader { Revision = revision }, WatchId = -1 };

    private EtcdWatcher Add(long startRevision = 0)
    {
        var streams = new WatchStreams(null!, new EtcdClientOptions { Endpoints = [] }, new Calls.CallSettings());
        var request = new WatchCreateRequest { StartRevision = startRevision };
        var watcher = new EtcdWatcher(streams, request, null, createdNotify: false);
        _table.Add(watcher);
        return watcher;
    }

    private EtcdWatcher Active(long id, long revision)
    {
        var watcher = Add();
        _table.Attach(_requests.Writer);
        Assert.Equal("create 0", Asked());
        Created(id, revision);
        return watcher;
    }

    private void Created(long id, long revision) =>
        Take(new WatchResponse { Header = new ResponseHeader { Revision = revision }, WatchId = id, Created = true });

    private void Take(WatchResponse response) => Assert.Null(_table.Take(response).Watcher);

    private string Asked() => !_requests.Reader.TryRead(out var request) ? ""
        : request.RequestUnionCase switch
        {
            WatchRequest.RequestUnionOneofCase.CreateRequest => $"create {request.CreateRequest.StartRevision}",
            WatchRequest.RequestUnionOneofCase.CancelRequest => $"cancel {request.CancelRequest.WatchId}",
            _ => "progress",
        };

    private List<long> Read(EtcdWatcher watcher)
    {
        var revisions = new List<long>();
        while (watcher.TryTake(out var batch))
        {
            _table.Taken(watcher, batch);
            revisions.AddRange(batch.Events.Select(change => change.Kv.ModRevision));
        }

        return revisions;
    }
}
