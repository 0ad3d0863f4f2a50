using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Differential;

/// <summary>
/// The events that a stream with one watcher delivered. Their grouping into responses depends on timing, but not their
/// order and contents, nor the life cycle of the watcher.
/// </summary>
internal sealed class WatchLog : IAsyncDisposable
{
    private readonly StreamingCall<WatchResponse> _call;

    // Each entry is an event, or a text about the life cycle.
    private readonly List<(long Watcher, object Entry)> _entries = [];
    private readonly Task _reader;
    private volatile bool _isSynced;

    public WatchLog(V3Client client)
    {
        _call = client.Watch();
        _reader = ReadAsync();
    }

    public ValueTask CreateAsync(WatchCreateRequest request) =>
        _call.WriteAsync(new WatchRequest { CreateRequest = request });

    /// <summary>
    /// Waits until the server has sent the watcher all history or cancelled it, so that a later compaction does not
    /// race with it. The server answers a progress request after all watchers of the stream have caught up.
    /// </summary>
    public async Task WaitUntilSyncedAsync()
    {
        while (!_isSynced)
        {
            await _call.WriteAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
            await Task.Delay(20);
        }
    }

    /// <summary>Drops the entries with which both logs begin. Returns the first that differs; null if none is left.</summary>
    public static string? Match(WatchLog go, WatchLog netcd)
    {
        lock (go._entries)
        {
            lock (netcd._entries)
            {
                var equal = go._entries.Zip(netcd._entries).TakeWhile(pair => pair.First.Equals(pair.Second)).Count();
                go._entries.RemoveRange(0, equal);
                netcd._entries.RemoveRange(0, equal);
                return go._entries.Count + netcd._entries.Count == 0
                    ? null
                    : $"Go:    {go._entries.FirstOrDefault()}\nnetcd: {netcd._entries.FirstOrDefault()}";
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _call.Dispose();
        try
        {
            await _reader;
        }
        catch (Exception problem) when (problem is OperationCanceledException or GrpcException or IOException)
        {
            // The test cancelled the call.
        }
    }

    private async Task ReadAsync()
    {
        await foreach (var response in _call.ReadAllAsync())
        {
            _isSynced |= response.Canceled || response.WatchId == -1;
            if (response.WatchId == -1 && !response.Created)
            {
                continue;
            }

            lock (_entries)
            {
                if (response.Created || response.Canceled)
                {
                    _entries.Add((
                        response.WatchId,
                        $"created={response.Created} canceled={response.Canceled} compact={response.CompactRevision} "
                        + $"reason={response.CancelReason}"));
                }

                _entries.AddRange(response.Events.Select(change => (response.WatchId, (object)change)));
            }
        }
    }
}
