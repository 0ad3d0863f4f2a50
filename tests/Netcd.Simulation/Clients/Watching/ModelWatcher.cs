using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Watching;

/// <summary>A watcher on one stream, as its client knows it.</summary>
/// <param name="creation">The request that creates it.</param>
/// <param name="request">The content of that request.</param>
internal sealed class ModelWatcher(ClientCall creation, WatchCreateRequest request)
{
    private readonly bool _skipsPuts = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput);
    private readonly bool _skipsDeletions = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete);

    public ClientCall Creation => creation;

    public WatchCreateRequest Request => request;

    public ModelRange Span { get; } = new(request.Key.IsEmpty ? ModelRange.Zero : request.Key, request.RangeEnd);

    public long Id { get; set; }

    /// <summary>It has all its events before this revision. 0 while that is unknown.</summary>
    public long Next { get; set; } = request.StartRevision;

    /// <summary>A revision at which it was certainly not behind; null if there is none.</summary>
    public long? SyncedAt { get; set; }

    /// <summary>The events of a response whose last fragment has not come yet.</summary>
    public List<Event> Fragments { get; } = [];

    public bool IsCompacted { get; set; }

    /// <summary>Whether the client has asked to cancel it.</summary>
    public bool IsCanceling { get; set; }

    public bool Wants(Event change) => !(change.Type == Event.Types.EventType.Put ? _skipsPuts : _skipsDeletions) && Span.Contains(change.Kv.Key);

    /// <summary>Its first event within some revisions; null if there is none.</summary>
    public Event? FirstEvent(ModelKeys keys, long from, long through)
    {
        for (var revision = from; revision <= through; revision++)
        {
            foreach (var change in keys.EventsAt(revision))
            {
                if (Wants(change))
                {
                    return change;
                }
            }
        }

        return null;
    }

    public override string ToString() => $"watcher {Id} {MessageText.Of(request)}, next at revision {Next},";
}
