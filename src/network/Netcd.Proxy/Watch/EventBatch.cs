using Google.Protobuf;
using Netcd.Base.Buffers;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Proxy.Watch;

/// <summary>
/// A response of the members' watch for many watchers. Its events are encoded only once for all watchers that need the
/// same ones. Used by one thread. Disposing releases the buffers.
/// </summary>
internal sealed class EventBatch(WatchResponse response) : IDisposable
{
    private readonly Dictionary<(int First, EventFilter Filter), SharedBytes?> _encoded = [];

    public WatchResponse Response { get; } = response;

    public long Revision => Response.Header?.Revision ?? 0;

    /// <summary>The revision of the last event.</summary>
    public long LastEventRevision => Response.Events.Count == 0 ? 0 : Response.Events[^1].Kv.ModRevision;

    /// <summary>
    /// The header to pass on with the events. Some clients resume after its revision, and that of a Go member is ahead
    /// of the events while it sends a long history.
    /// </summary>
    public ResponseHeader? EventHeader => field ??= Revision > LastEventRevision
        ? new ResponseHeader(Response.Header) { Revision = LastEventRevision }
        : Response.Header;

    public bool IsProgress =>
        Response.Events.Count == 0 && Response is { Created: false, Canceled: false, CompactRevision: 0 }
        && Revision != 0;

    /// <summary>The revision of the first event that <see cref="Encoded"/> returns. There must be one.</summary>
    public long FirstRevision(long fromRevision, EventFilter filter) =>
        Response.Events.First(change => change.Kv.ModRevision >= fromRevision && filter.Takes(change)).Kv.ModRevision;

    /// <summary>
    /// Returns the encoded events from a revision on that pass a filter; null if there are none. The caller receives
    /// its own reference.
    /// </summary>
    public SharedBytes? Encoded(long fromRevision, EventFilter filter)
    {
        var events = Response.Events;
        var (first, end) = (0, events.Count);
        while (first < end)
        {
            var middle = (first + end) / 2;
            (first, end) = events[middle].Kv.ModRevision < fromRevision ? (middle + 1, end) : (first, middle);
        }

        if (!_encoded.TryGetValue((first, filter), out var bytes))
        {
            _encoded[(first, filter)] = bytes = Encode(first, filter);
        }

        return bytes?.AddReference();
    }

    public void Dispose()
    {
        foreach (var bytes in _encoded.Values)
        {
            bytes?.Release();
        }
    }

    private SharedBytes? Encode(int first, EventFilter filter)
    {
        var taken = new WatchResponse();
        for (var i = first; i < Response.Events.Count; i++)
        {
            var change = Response.Events[i];
            if (filter.Takes(change))
            {
                taken.Events.Add(
                    filter.WithPrevious || change.PrevKv is null
                        ? change
                        : new Event { Type = change.Type, Kv = change.Kv });
            }
        }

        if (taken.Events.Count == 0)
        {
            return null;
        }

        var bytes = SharedBytes.Rent(taken.CalculateSize());
        taken.WriteTo(bytes.Span);
        return bytes;
    }
}
