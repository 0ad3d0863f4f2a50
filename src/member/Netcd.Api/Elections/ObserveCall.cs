using Google.Protobuf;
using Netcd.Api.Calls;
using Netcd.Api.Inner;
using Netcd.Api.Locks;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Api.Elections;

/// <summary>
/// An Observe call. It sends the leader's current value, then each change, then the next leader's value, and so on
/// without end. Upstream: observe in client/v3/concurrency/election.go.
/// </summary>
internal sealed class ObserveCall(
    ObserveMethod method, StreamOut output, InnerCaller caller, CancellationTokenSource over, in CallHead head)
    : ApiStreamCall(method, output, RequestShapes.LeaderRequest, head)
{
    private readonly Lock _lock = new();

    // Set while a message waits for room. Guarded by _lock.
    private TaskCompletionSource? _room;

    public override void OnWritable()
    {
        lock (_lock)
        {
            _room?.TrySetResult();
            _room = null;
        }
    }

    protected override void Receive(ReadOnlySpan<byte> message) =>
        _ = ContinueAsync(ObserveAsync(LeaderRequest.Parser.ParseFrom(message).Name));

    protected override void Close() => over.Cancel();

    private async Task ObserveAsync(ByteString name)
    {
        try
        {
            var line = KeyLine.Of(caller, name);
            while (await FindLeaderAsync(line) is { } leader)
            {
                await SendAsync(leader);
                if (!await FollowAsync(leader))
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            return;
        }
        catch (InnerCallException)
        {
            // In etcd, too, the stream ends without a reason.
        }

        Finish(Status.OK);
    }

    // Returns null if the watch for a first leader has ended.
    private async Task<LeaderResponse?> FindLeaderAsync(KeyLine line)
    {
        var oldest = line.Oldest();
        var found = await caller.RangeAsync(oldest);
        if (found.Kvs.Count > 0)
        {
            return new LeaderResponse { Header = found.Header, Kv = found.Kvs[0] };
        }

        using var watch = caller.Watch(new WatchCreateRequest
        {
            Key = oldest.Key, RangeEnd = oldest.RangeEnd, StartRevision = found.Header.Revision,
        });
        while (await watch.NextAsync(over.Token) is { Canceled: false } response)
        {
            if (response.Events.FirstOrDefault(static e => e.Type == Event.Types.EventType.Put) is { } put)
            {
                response.Header.Revision = put.Kv.ModRevision;
                return new LeaderResponse { Header = response.Header, Kv = put.Kv };
            }
        }

        return null;
    }

    // Returns true if the leader's key was deleted, and false if the watch ended.
    private async Task<bool> FollowAsync(LeaderResponse leader)
    {
        using var watch = caller.Watch(new WatchCreateRequest
        {
            Key = leader.Kv.Key, StartRevision = leader.Header.Revision + 1,
        });
        while (await watch.NextAsync(over.Token) is { Canceled: false } response)
        {
            foreach (var change in response.Events)
            {
                if (change.Type == Event.Types.EventType.Delete)
                {
                    return true;
                }

                await SendAsync(new LeaderResponse { Header = response.Header, Kv = change.Kv });
            }
        }

        return false;
    }

    private async Task SendAsync(LeaderResponse response)
    {
        var message = response.ToByteArray();
        while (true)
        {
            TaskCompletionSource room;
            lock (_lock)
            {
                room = _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            // If there is room again right after the message was refused, this is noticed, because the task to wait for
            // already exists.
            if (TryWrite(message, body: null))
            {
                return;
            }

            await room.Task.WaitAsync(over.Token);
        }
    }
}
