using Google.Protobuf;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Durability;

/// <summary>
/// A watcher of all keys that survives the loss of a server. It starts a new watch after the last revision that it
/// received, on the next server of the list. Every event must arrive once, in order.
/// </summary>
internal sealed class ResumingWatcher(params IReadOnlyList<Func<V3Client>> servers)
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly Dictionary<long, List<(string Key, string Value)>> _events = [];
    private long _lastRevision = 1;
    private int _attempts;

    public ResumingWatcher(string url)
        : this(() => new V3Client(url))
    {
    }

    /// <summary>How often it started a new watch.</summary>
    public int Resumptions => _attempts - 1;

    /// <summary>Whether the server reported that history that this watcher needs has been compacted.</summary>
    public bool IsCompacted { get; private set; }

    public long LastRevision => Interlocked.Read(ref _lastRevision);

    /// <summary>The received puts of a revision.</summary>
    public IReadOnlyList<(string Key, string Value)> At(long revision)
    {
        lock (_events)
        {
            return _events.TryGetValue(revision, out var list) ? [.. list] : [];
        }
    }

    /// <summary>Waits until a revision has been received.</summary>
    public async Task WaitForAsync(long revision)
    {
        await Eventually.MatchesAsync(() => LastRevision, last => last >= revision, WaitLimit, expected: $"revision {revision}");
    }

    /// <summary>Checks that every revision since 2 was received. Only for stores in which each has an event.</summary>
    public void AssertNoGap()
    {
        Assert.False(IsCompacted);
        lock (_events)
        {
            Assert.Equal(LastRevision - 1, _events.Count);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await WatchOnceAsync(stop);
            }
            catch (Exception problem) when (problem is GrpcException or IOException or HttpRequestException
                or OperationCanceledException)
            {
                await Task.Delay(20, CancellationToken.None);
            }
        }
    }

    private async Task WatchOnceAsync(CancellationToken stop)
    {
        using var client = servers[_attempts++ % servers.Count]();
        using var call = client.Watch();
        await call.WriteAsync(
            new WatchRequest
            {
                CreateRequest = new WatchCreateRequest
                {
                    Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0), StartRevision = LastRevision + 1,
                },
            },
            stop);
        await foreach (var response in call.ReadAllAsync(stop))
        {
            if (response.Canceled)
            {
                IsCompacted = response.CompactRevision > 0;
                Assert.True(IsCompacted, $"the watch was cancelled: {response}");
                Interlocked.Exchange(ref _lastRevision, response.CompactRevision - 1);
                return;
            }

            Take(response);
        }
    }

    private void Take(WatchResponse response)
    {
        lock (_events)
        {
            var previous = LastRevision;
            foreach (var change in response.Events)
            {
                Assert.True(
                    change.Kv.ModRevision > previous,
                    $"an event of revision {change.Kv.ModRevision} after {previous} was delivered");
                if (!_events.TryGetValue(change.Kv.ModRevision, out var list))
                {
                    _events[change.Kv.ModRevision] = list = [];
                }

                list.Add((change.Kv.Key.ToStringUtf8(), change.Kv.Value.ToStringUtf8()));
            }

            if (response.Events.Count > 0)
            {
                Interlocked.Exchange(ref _lastRevision, response.Events[^1].Kv.ModRevision);
            }
        }
    }
}
