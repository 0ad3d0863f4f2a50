using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// The latest changes in the number of live keys, each with its key and revision. The count at a revision slightly
/// before the newest one is the current count minus these changes.
/// </summary>
/// <remarks>
/// Two rings, of changes and of key bytes, both addressed by positions that only grow. The writer overwrites the
/// oldest; a reader checks at the end that nothing it has read was overwritten in the meantime.
/// </remarks>
internal sealed class CountChanges
{
    private static int CountChangesMax => Knob.Of(16 * 1024, least: 2);
    private static int CountChangeBytesMax => Knob.Of(1024 * 1024, least: 256);

    // Longer keys would take too much room. Counts that would need them walk the range instead.
    private static int KeyBytesMax => Math.Min(4096, CountChangeBytesMax);

    private Change[] _changes = [];
    private byte[] _bytes = [];
    private long _bytesTail;

    // Invariant: _head <= _tail; changes in [_head, _tail) are complete. Written by the writer, read by any thread.
    private long _head;
    private long _tail;

    // Changes with main revision at or below this one may be missing.
    private long _floorMain;

    /// <summary>Position after the newest change. Together with the current count, it identifies a moment.</summary>
    public long Position => Volatile.Read(ref _tail);

    /// <summary>Notes that changes up to this main revision are not recorded.</summary>
    public void Forget(long main)
    {
        Volatile.Write(ref _floorMain, main);
        Volatile.Write(ref _head, _tail);
    }

    public void Add(long main, ReadOnlySpan<byte> key, int delta)
    {
        if (key.Length > KeyBytesMax)
        {
            Forget(main);
            return;
        }

        if (_changes.Length == 0)
        {
            _changes = new Change[CountChangesMax];
            _bytes = new byte[CountChangeBytesMax];
        }

        // Keys do not wrap around, so skip the rest of the ring's end.
        var offset = (int)(_bytesTail % CountChangeBytesMax);
        if (offset + key.Length > CountChangeBytesMax)
        {
            _bytesTail += CountChangeBytesMax - offset;
            offset = 0;
        }

        var head = _head;
        while (head < _tail
            && (_tail - head == CountChangesMax || _bytesTail + key.Length - At(head).KeyStart > CountChangeBytesMax))
        {
            Volatile.Write(ref _floorMain, At(head).Main);
            head++;
        }

        // Move the head before overwriting the bytes, so that readers of those bytes notice.
        Volatile.Write(ref _head, head);
        Volatile.WriteBarrier();
        key.CopyTo(_bytes.AsSpan(offset));
        At(_tail) = new Change { Main = main, KeyStart = _bytesTail, KeyLength = key.Length, Delta = delta };
        _bytesTail += key.Length;
        Volatile.Write(ref _tail, _tail + 1);
    }

    /// <summary>
    /// Sums the changes in a range after <paramref name="atRevision"/> and before <paramref name="position"/>. False if
    /// some of them are gone, or if there are more than <paramref name="max"/>. Thread safe.
    /// </summary>
    public bool TrySum(in RequestedRange range, long atRevision, long position, long max, out long sum)
    {
        sum = 0;
        var changes = Volatile.Read(ref _changes);
        var bytes = Volatile.Read(ref _bytes);
        var lowest = position;
        while (lowest > Volatile.Read(ref _head))
        {
            lowest--;
            var change = changes[lowest % CountChangesMax];
            if (change.Main <= atRevision)
            {
                break;
            }

            var start = (int)(change.KeyStart % CountChangeBytesMax);
            var length = Math.Clamp(change.KeyLength, 0, CountChangeBytesMax - start);
            sum += range.Contains(bytes.AsSpan(start, length)) ? change.Delta : 0;
            if (position - lowest > max)
            {
                return false;
            }
        }

        // The change that ended the loop must have been complete, too.
        Volatile.ReadBarrier();
        return lowest >= Volatile.Read(ref _head) && Volatile.Read(ref _floorMain) <= atRevision;
    }

    private ref Change At(long position) => ref _changes[position % CountChangesMax];

    private struct Change
    {
        public long Main;
        public long KeyStart;
        public int KeyLength;
        public int Delta;
    }
}
