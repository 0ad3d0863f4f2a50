using System.Numerics;
using System.Runtime.InteropServices;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Watch.Events;

/// <summary>
/// Builds the event data for the watchers of one group, once for all watchers with the same filters, the same choices
/// about previous values and fragments, and the same first event. The next group shares it if it has the same events.
/// </summary>
/// <remarks>
/// A body with several revisions ends with the one that fills it to <see cref="FullBytes"/>, because previous values
/// may be a thousand times as long as their events.
/// </remarks>
internal sealed class EventBodies(EventSet events)
{
    /// <summary>Length in bytes at which no further revision is added to a body.</summary>
    public static int FullBytes => Knob.Of(1024 * 1024, least: 64, name: "WatchResponseFullBytes");

    // The field that marks a fragment makes the head longer.
    private const int FragmentFieldBytes = 2;

    private const int VariantCount = 16;
    private readonly EventBody[] _bodies = new EventBody[VariantCount];

    // One bit for each of the bodies that is made.
    private uint _made;
    private WatchGroup? _group;

    private List<int> GroupEvents
    {
        get
        {
            Base.Invariant.Check(_group is not null);
            return _group.Events;
        }
    }

    /// <summary>Starts with another group, whose events are in the set.</summary>
    public void Begin(WatchGroup group)
    {
        // Overlapping ranges often do. With a copy for each, a slow stream's backlog would take few of their responses
        // at a time, and all ranges would be matched again for the next few.
        if (_group is null
            || !CollectionsMarshal.AsSpan(_group.Events).SequenceEqual(CollectionsMarshal.AsSpan(group.Events)))
        {
            Clear();
        }

        _group = group;
    }

    public void Clear()
    {
        for (; _made != 0; _made &= _made - 1)
        {
            ref var body = ref _bodies[BitOperations.TrailingZeroCount(_made)];
            body.Release();
            body = default;
        }

        _group = null;
    }

    /// <summary>
    /// Returns the body for a watcher that begins at an event of the group, and whose messages can have so many bytes
    /// of events. This object keeps the references until the next call.
    /// </summary>
    public ref readonly EventBody Get(Watcher watcher, int first, int bytesMax)
    {
        var variant = ((int)watcher.Filters & 3) | (watcher.PrevKv ? 4 : 0) | (watcher.Fragment ? 8 : 0);
        ref var body = ref _bodies[variant];
        if ((_made & (1u << variant)) == 0 || body.First != first || body.BytesMax != bytesMax)
        {
            body.Release();
            body = Make(watcher, first, bytesMax);
            _made |= 1u << variant;
        }

        return ref body;
    }

    /// <summary>Returns the next event of the group that passes the filters, or the number of its events.</summary>
    public int NextPassing(int first, WatchFilters filters)
    {
        var list = GroupEvents;
        while (first < list.Count && !events[list[first]].Passes(filters))
        {
            first++;
        }

        return first;
    }

    private EventBody Make(Watcher watcher, int first, int bytesMax)
    {
        events.TrimPrevious(FullBytes);
        var list = GroupEvents;
        var body = new EventBody { First = first, BytesMax = bytesMax };

        // Beyond this the length no longer matters, so no more previous values are read for it.
        var measuredMax = Math.Max(bytesMax, FullBytes);
        var length = 0L;
        var end = first;
        for (; end < list.Count; end++)
        {
            if (length >= FullBytes && events[list[end]].Main != events[list[end - 1]].Main)
            {
                break;
            }

            if (events[list[end]].Passes(watcher.Filters))
            {
                length += length > measuredMax ? 0 : events.Encoded(list[end], watcher.PrevKv).Length;
                body.Count++;
            }
        }

        body.End = end;
        if (body.Count > 0 && length <= bytesMax)
        {
            var from = NextPassing(first, watcher.Filters);
            body.Whole = Join(from, watcher.Filters, watcher.PrevKv, body.Count, (int)length);
        }
        else if (body.Count > 0 && watcher.Fragment)
        {
            body.Fragments = Split(watcher, first, end, bytesMax - FragmentFieldBytes);
        }

        return body;
    }

    // Each fragment has as many events as fit, but at least one. Its previous values are released once it is joined.
    private List<SharedBytes> Split(Watcher watcher, int first, int end, int bytesMax)
    {
        var list = GroupEvents;
        var fragments = new List<SharedBytes>();
        var next = NextPassing(first, watcher.Filters);
        while (next < end)
        {
            var (from, count, length) = (next, 0, 0);
            for (; next < end; next = NextPassing(next + 1, watcher.Filters))
            {
                var bytes = events.Encoded(list[next], watcher.PrevKv).Length;
                if (count > 0 && bytes > bytesMax - length)
                {
                    break;
                }

                length += bytes;
                count++;
            }

            fragments.Add(Join(from, watcher.Filters, watcher.PrevKv, count, length));
            events.TrimPrevious(FullBytes);
        }

        return fragments;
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
}
