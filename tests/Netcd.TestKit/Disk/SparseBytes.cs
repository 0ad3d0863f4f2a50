namespace Netcd.TestKit.Disk;

/// <summary>
/// File content in chunks of 64 KiB. What a chunk lacks is all zeros, so a preallocated 64 MB segment uses no memory.
/// Clones share chunks until one of them writes. A chunk that has been viewed keeps its array, so that spans of it show
/// later writes, like a memory map.
/// </summary>
internal sealed class SparseBytes
{
    internal const int ChunkBytes = 64 * 1024;

    private readonly Dictionary<long, Chunk> _chunks = [];

    internal long Length { get; private set; }

    internal long DataEnd => _chunks.Count == 0 ? 0 : Math.Min(Length, (_chunks.Keys.Max() + 1) * ChunkBytes);

    internal SparseBytes Clone()
    {
        var copy = new SparseBytes { Length = Length };
        foreach (var (index, chunk) in _chunks)
        {
            chunk.IsShared = !chunk.IsViewed;
            copy._chunks[index] = chunk.IsShared ? chunk : new Chunk([.. chunk.Bytes]);
        }

        return copy;
    }

    internal int Read(long offset, Span<byte> buffer)
    {
        var available = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        var done = 0;
        while (done < available)
        {
            var (index, within) = Math.DivRem(offset + done, ChunkBytes);
            var target = buffer.Slice(done, (int)Math.Min(available - done, ChunkBytes - within));
            var stored = _chunks.TryGetValue(index, out var chunk) && within < chunk.Bytes.Length ? chunk.Bytes.AsSpan((int)within) : [];
            var count = Math.Min(stored.Length, target.Length);
            stored[..count].CopyTo(target);
            target[count..].Clear();
            done += target.Length;
        }

        return available;
    }

    /// <summary>Writes inside or past the end; the length grows only as far as <paramref name="lengthMax"/>.</summary>
    internal void Write(long offset, ReadOnlySpan<byte> data, long lengthMax = long.MaxValue)
    {
        var length = (int)Math.Clamp(lengthMax - offset, 0, data.Length);
        Length = Math.Max(Length, Math.Min(offset + length, lengthMax));
        var done = 0;
        while (done < length)
        {
            var (index, within) = Math.DivRem(offset + done, ChunkBytes);
            var source = data.Slice(done, (int)Math.Min(length - done, ChunkBytes - within));
            if ((_chunks.TryGetValue(index, out var chunk) && within < chunk.Bytes.Length) || source.ContainsAnyExcept((byte)0))
            {
                source.CopyTo(Own(index, (int)within + source.Length).Bytes.AsSpan((int)within));
            }

            done += source.Length;
        }
    }

    internal void SetLength(long length)
    {
        if (length < Length)
        {
            foreach (var index in _chunks.Keys.Where(index => index * ChunkBytes >= length).ToList())
            {
                _chunks.Remove(index);
            }

            var (last, within) = Math.DivRem(length, ChunkBytes);
            if (_chunks.ContainsKey(last))
            {
                Own(last, (int)within).Bytes.AsSpan((int)within).Clear();
            }
        }

        Length = length;
    }

    /// <summary>Returns a view that shows later writes if it lies within one chunk; otherwise returns a copy.</summary>
    internal ReadOnlySpan<byte> Slice(long offset, int length)
    {
        var (index, within) = Math.DivRem(offset, ChunkBytes);
        if (within + length <= ChunkBytes)
        {
            var chunk = Own(index, ChunkBytes);
            chunk.IsViewed = true;
            return chunk.Bytes.AsSpan((int)within, length);
        }

        var copy = new byte[length];
        Read(offset, copy);
        return copy;
    }

    // Returns a chunk that no clone has, with at least that many bytes.
    private Chunk Own(long index, int lengthMin)
    {
        if (_chunks.TryGetValue(index, out var chunk) && !chunk.IsShared && chunk.Bytes.Length >= lengthMin)
        {
            return chunk;
        }

        var old = chunk?.Bytes ?? [];
        var bytes = new byte[old.Length >= lengthMin ? old.Length : Math.Min(ChunkBytes, Math.Max(lengthMin, old.Length * 4))];
        old.CopyTo(bytes, 0);
        return _chunks[index] = new Chunk(bytes);
    }

    private sealed class Chunk(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        /// <summary>A shared chunk never changes again.</summary>
        public bool IsShared { get; set; }

        public bool IsViewed { get; set; }
    }
}
