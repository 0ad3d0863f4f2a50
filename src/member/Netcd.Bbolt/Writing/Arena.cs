using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;

namespace Netcd.Bbolt.Writing;

/// <summary>
/// Copies of the keys and values passed to a write transaction, in large pooled chunks. A location has the top bit
/// set, then 31 bits for the chunk and 32 bits for the offset. Not thread safe.
/// </summary>
internal sealed class Arena
{
    private static int ArenaChunkBytes => Knob.Of(1 << 20, least: 256);

    // Enough for the commits of an idle member.
    private const int FirstChunkBytes = 16 << 10;
    private const long ArenaBit = long.MinValue;

    private readonly List<byte[]> _chunks = [];

    // The number of bytes used in the last chunk.
    private int _used;

    public static bool IsArena(long location) => location < 0;

    /// <summary>Reserves consecutive bytes, which may contain old data.</summary>
    public Span<byte> Allocate(int length, out long location)
    {
        if (_chunks.Count == 0 || _chunks[^1].Length - _used < length)
        {
            var usual = _chunks.Count == 0 ? Math.Min(FirstChunkBytes, ArenaChunkBytes) : ArenaChunkBytes;
            _chunks.Add(Pool.Rent<byte>(Math.Max(length, usual)));
            _used = 0;
        }

        location = ArenaBit | ((long)(_chunks.Count - 1) << 32) | (uint)_used;
        var span = _chunks[^1].AsSpan(_used, length);
        _used += length;
        return span;
    }

    public ReadOnlySpan<byte> Bytes(long location, int length)
    {
        Invariant.Check(IsArena(location));
        return _chunks[(int)((location & ~ArenaBit) >> 32)].AsSpan((int)(uint)location, length);
    }

    /// <summary>Discards the content, and returns the chunks to the pool.</summary>
    public void Reset()
    {
        _chunks.ForEach(static chunk => Pool.Return(chunk));
        _chunks.Clear();
        _used = 0;
    }
}
