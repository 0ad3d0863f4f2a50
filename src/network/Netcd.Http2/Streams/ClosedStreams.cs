namespace Netcd.Http2.Streams;

/// <summary>
/// Remembers how the last streams ended, to tell invalid frames from those that were already in flight. For example, a
/// client that sends END_STREAM in a separate frame does so after every call that was answered at once.
/// </summary>
/// <remarks>
/// Stream <c>id</c> uses slot <c>id / 2</c> modulo the size, so newer streams overwrite older ones. The table has twice
/// as many slots as streams were ever open at once, within limits, so that streams with frames in flight are still in
/// it.
/// </remarks>
internal sealed class ClosedStreams
{
    // Allocated when the first stream ends. The length is a power of two. ID 0 marks an empty slot.
    private Entry[] _table = [];

    /// <summary>
    /// Adds an ended stream. The number of other streams open at that moment determines the table's size.
    /// </summary>
    public void Add(int id, ClosedBy by, int openStreams)
    {
        if (_table.Length <= openStreams * 2 && _table.Length < Http2Limits.ClosedStreamsRememberedMax)
        {
            Grow(openStreams);
        }

        PlaceOf(id) = new Entry(id, by);
    }

    public ClosedBy Find(int id) =>
        _table.Length > 0 && PlaceOf(id) is { } entry && entry.Id == id ? entry.By : ClosedBy.Unknown;

    private ref Entry PlaceOf(int id) => ref _table[(id >> 1) & (_table.Length - 1)];

    private void Grow(int openStreams)
    {
        var length = Math.Max(_table.Length, Http2Limits.ClosedStreamsRemembered);
        while (length <= openStreams * 2 && length < Http2Limits.ClosedStreamsRememberedMax)
        {
            length *= 2;
        }

        if (length == _table.Length)
        {
            return;
        }

        var old = _table;
        _table = new Entry[length];
        foreach (var entry in old)
        {
            if (entry.Id != 0)
            {
                PlaceOf(entry.Id) = entry;
            }
        }
    }

    private readonly record struct Entry(int Id, ClosedBy By);
}
