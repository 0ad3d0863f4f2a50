namespace Netcd.Base.Buffers;

/// <summary>A queue of bytes that lie in one pooled array. An empty queue holds none. Not thread safe.</summary>
public sealed class ByteQueue
{
    private const int ArrayBytesMin = 256;

    // Shrink moves a content of up to this length to an array of its own size.
    private const int ShortContentBytes = 4 * 1024;

    private byte[] _array = [];
    private int _start;
    private int _end;

    public int Length => _end - _start;

    /// <summary>The content. It is valid until the next call of a method.</summary>
    public ReadOnlyMemory<byte> Memory => _array.AsMemory(_start, Length);

    /// <summary>Returns room for at least so many further bytes.</summary>
    public Span<byte> Reserve(int bytes)
    {
        if (_array.Length - _end < bytes)
        {
            // The spare room keeps a queue that is never empty from moving at every call.
            MoveTo(Pool.Rent<byte>(Math.Max(ArrayBytesMin, Length + (Length / 4) + bytes)));
        }

        return _array.AsSpan(_end);
    }

    /// <summary>Adds bytes that were written to the reserved room.</summary>
    public void Add(int bytes)
    {
        Invariant.Check(bytes >= 0 && bytes <= _array.Length - _end);
        _end += bytes;
    }

    /// <summary>Removes the oldest bytes.</summary>
    public void Take(int bytes)
    {
        Invariant.Check(bytes >= 0 && bytes <= Length);
        _start += bytes;
        if (Length == 0)
        {
            MoveTo([]);
        }
    }

    /// <summary>Gives back room that a short content does not need.</summary>
    public void Shrink()
    {
        if (Length == 0 || (Length <= ShortContentBytes && _array.Length > ShortContentBytes))
        {
            MoveTo(Pool.Rent<byte>(Length));
        }
    }

    private void MoveTo(byte[] array)
    {
        _array.AsSpan(_start, Length).CopyTo(array);
        if (_array.Length > 0)
        {
            Pool.Return(_array);
        }

        (_array, _start, _end) = (array, 0, Length);
    }
}
