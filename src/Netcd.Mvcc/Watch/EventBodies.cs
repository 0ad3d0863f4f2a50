using Netcd.Base.Buffers;

namespace Netcd.Mvcc.Watch;

/// <summary>
/// Builds the event data for the watchers of one group, once for all watchers with the same filters, the same choice
/// about previous values, and the same first event.
/// </summary>
/// <remarks>
/// A body with several revisions ends with the one that fills it to <see cref="FullBytes"/>, because previous values
/// may be a thousand times as long as their events.
/// </remarks>
internal sealed class EventBodies(EventSet events, int bytesMax)
{
    /// <summary>Length in bytes at which no further revision is added to a body.</summary>
    public const int FullBytes = 1024 * 1024;

    private const int VariantCount = 8;
    private readonly Body[] _bodies = new Body[VariantCount];
    private WatchGroup? _group;

    /// <summary>Starts with another group, whose events are in the set.</summary>
    public void Begin(WatchGroup group)
    {
        Clear();
        _group = group;
    }

    public void Clear()
    {
        for (var i = 0; i < _bodies.Length; i++)
        {
            _bodies[i].Bytes?.Release();
            _bodies[i] = default;
        }

        _group = null;
    }

    /// <summary>
    /// Returns the body for a watcher that begins at an event of the group. Null if the watcher's filters leave
    /// nothing, or if the body would be too long; in that case the count is not zero. This object keeps the reference.
    /// <paramref name="end"/> is the event of the group at which the next body begins.
    /// </summary>
    public SharedBytes? Get(int first, WatchFilters filters, bool withPrevious, out int count, out int end)
    {
        ref var body = ref _bodies[(((int)filters & 3) * 2) + (withPrevious ? 1 : 0)];
        if (!body.IsMade || body.First != first)
        {
            body.Bytes?.Release();
            body = Make(first, filters, withPrevious);
        }

        count = body.Count;
        end = body.End;
        return body.Bytes;
    }

    /// <summary>
    /// Returns a part of a body of <paramref name="total"/> events: as many as fit into a number of bytes, but at least
    /// one, after the first <paramref name="skip"/> events that pass the filters. The caller must release it.
    /// </summary>
    public SharedBytes Part(
        int first, WatchFilters filters, bool withPrevious, int skip, int total, int bytesMax, out int count)
    {
        events.TrimPrevious(FullBytes);
        count = 0;
        var countMax = total - skip;
        var length = 0;
        var from = -1;
        var list = GroupEvents;
        for (var i = first; count < countMax; i++)
        {
            if (!events[list[i]].Passes(filters) || skip-- > 0)
            {
                continue;
            }

            var next = events.Encoded(list[i], withPrevious).Length;
            if (count > 0 && length + next > bytesMax)
            {
                break;
            }

            from = from < 0 ? i : from;
            length += next;
            count++;
        }

        return Join(from, filters, withPrevious, count, length);
    }

    private List<int> GroupEvents
    {
        get
        {
            Base.Invariant.Check(_group is not null);
            return _group.Events;
        }
    }

    private Body Make(int first, WatchFilters filters, bool withPrevious)
    {
        events.TrimPrevious(FullBytes);
        var list = GroupEvents;
        var length = 0L;
        var count = 0;
        var from = -1;
        var end = first;
        for (; end < list.Count; end++)
        {
            if (length >= FullBytes && events[list[end]].Main != events[list[end - 1]].Main)
            {
                break;
            }

            if (events[list[end]].Passes(filters))
            {
                from = from < 0 ? end : from;
                length += length > bytesMax ? 0 : events.Encoded(list[end], withPrevious).Length;
                count++;
            }
        }

        var bytes = count == 0 || length > bytesMax ? null : Join(from, filters, withPrevious, count, (int)length);
        return new Body { IsMade = true, First = first, End = end, Count = count, Bytes = bytes };
    }

    private SharedBytes Join(int from, WatchFilters filters, bool withPrevious, int count, int length)
    {
        var list = GroupEvents;
        if (count == 1)
        {
            return events.Encoded(list[from], withPrevious).AddReference();
        }

        var joined = SharedBytes.Rent(length);
        var rest = joined.Span;
        for (var i = from; count > 0; i++)
        {
            if (events[list[i]].Passes(filters))
            {
                var encoded = events.Encoded(list[i], withPrevious);
                encoded.Span.CopyTo(rest);
                rest = rest[encoded.Length..];
                count--;
            }
        }

        Base.Invariant.Check(rest.IsEmpty);
        return joined;
    }

    private struct Body
    {
        public bool IsMade;
        public int First;
        public int End;
        public int Count;
        public SharedBytes? Bytes;
    }
}
