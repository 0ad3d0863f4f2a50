using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Bbolt.Writing;

/// <summary>
/// Copies of the keys and values passed to a write transaction, in large chunks that the next transaction reuses. A
/// location has the top bit set, then 31 bits for the chunk and 32 bits for the offset. Not thread safe.
/// </summary>
internal sealed class Arena
{
    private static int ArenaChunkBytes => Knob.Of(1 << 20, least: 256);

    // Enough for the commits of an idle member.
    private const int FirstChunkBytes = 16 << 10;
    private const long ArenaBit = long.MinValue;

    private readonly List<byte[]> _chunks = [];

    // The last chunk in use, and the number of bytes used in it.
    private int _current = -1;
    private int _used;

    public static bool IsArena(long location) => location < 0;

    /// <summary>Reserves consecutive bytes, which may contain old data.</summary>
    public Span<byte> Allocate(int length, out long location)
    {
        if (_current < 0 || _chunks[_current].Length - _used < length)
        {
            NextChunk(length);
        }

        location = ArenaBit | ((long)_current << 32) | (uint)_used;
        var span = _chunks[_current].AsSpan(_used, length);
        _used += length;
        return span;
    }

    public ReadOnlySpan<byte> Bytes(long location, int length)
    {
        Invariant.Check(IsArena(location));
        return _chunks[(int)((location & ~ArenaBit) >> 32)].AsSpan((int)(uint)location, length);
    }

    /// <summary>Discards the content; chunks are kept up to the limit.</summary>
    public void Reset()
    {
        _current = -1;
        _used = 0;
        var kept = 0;
        for (long bytes = 0; kept < _chunks.Count; kept++)
        {
            bytes += _chunks[kept].Length;
            if (bytes > BboltLimits.ArenaBytesKeptMax)
            {
                break;
            }
        }

        _chunks.RemoveRange(kept, _chunks.Count - kept);
    }

    private void NextChunk(int length)
    {
        _current++;
        _used = 0;
        if (_current == _chunks.Count)
        {
            var usual = _current == 0 ? Math.Min(FirstChunkBytes, ArenaChunkBytes) : ArenaChunkBytes;
            _chunks.Add(GC.AllocateUninitializedArray<byte>(Math.Max(length, usual)));
        }
        else if (_chunks[_current].Length < length)
        {
            _chunks[_current] = GC.AllocateUninitializedArray<byte>(length);
        }
    }
}
