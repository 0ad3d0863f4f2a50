using Netcd.Base;

namespace Netcd.Http2.Streams;

/// <summary>
/// The open streams in the order of their IDs, which is the order in which they begin. A stream that ends leaves a gap
/// until most slots are gaps. Nothing is hashed, so no choice of IDs makes a search slow.
/// </summary>
internal sealed class StreamTable
{
    private const int SlotsMin = 8;

    private int[] _ids = new int[SlotsMin];
    private Http2Stream?[] _streams = new Http2Stream?[SlotsMin];

    public int Count { get; private set; }

    /// <summary>Number of slots to visit with <see cref="At"/>.</summary>
    public int Slots { get; private set; }

    /// <summary>Number of slots for which there is memory.</summary>
    public int Capacity => _ids.Length;

    /// <summary>Number of slots that were looked at or moved so far.</summary>
    public long Steps { get; private set; }

    public Http2Stream? At(int slot) => _streams[slot];

    public Http2Stream? Find(int id) => SlotOf(id) is >= 0 and var slot ? _streams[slot] : null;

    /// <summary>Adds a stream whose ID is higher than all before.</summary>
    public void Add(Http2Stream stream)
    {
        Invariant.Check(Slots == 0 || stream.Id > _ids[Slots - 1]);
        if (Slots == Capacity)
        {
            CloseGaps(Count * 2 > Capacity ? Capacity * 2 : Capacity);
        }

        _ids[Slots] = stream.Id;
        _streams[Slots++] = stream;
        Count++;
    }

    public void Remove(int id)
    {
        _streams[SlotOf(id)] = null;
        Count--;
        if (Capacity > SlotsMin * 8 && Count * 16 < Capacity)
        {
            CloseGaps(Capacity / 4);
        }
        else if (Count == 0)
        {
            Slots = 0;
        }
    }

    private int SlotOf(int id)
    {
        // IDs are odd and usually rise by two, so the newest streams are found at once.
        Steps++;
        var guess = Slots == 0 ? 0 : Slots - 1 - ((_ids[Slots - 1] - id) >> 1);
        if ((uint)guess < (uint)Slots && _ids[guess] == id)
        {
            return guess;
        }

        Steps += int.Log2(Slots);
        return _ids.AsSpan(0, Slots).BinarySearch(id);
    }

    private void CloseGaps(int capacity)
    {
        var (ids, streams) = capacity == Capacity ? (_ids, _streams) : (new int[capacity], new Http2Stream?[capacity]);
        var kept = 0;
        for (var slot = 0; slot < Slots; slot++)
        {
            if (_streams[slot] is { } stream)
            {
                _streams[slot] = null;
                (ids[kept], streams[kept]) = (stream.Id, stream);
                kept++;
            }
        }

        Steps += Slots;
        (_ids, _streams, Slots) = (ids, streams, kept);
    }
}
