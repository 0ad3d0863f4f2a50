using System.Buffers;
using Netcd.Base;
using Netcd.Base.Buffers;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>A queue of bytes in pooled arrays. An empty queue holds no array. Not thread safe.</summary>
internal sealed class ChunkQueue : IBufferWriter<byte>
{
    // The first chunk has room for a whole HTTP/2 frame after some short ones. Further chunks belong to a long
    // response. Three chunks hold what the codec writes of it between two flushes.
    private const int FirstChunkBytes = 32 * 1024;
    private const int ChunkBytes = 128 * 1024;

    // The chunks before the last one; null until there is a second chunk.
    private List<ArraySegment<byte>>? _full;

    // The chunk being filled, and its length.
    private byte[] _last = [];
    private int _lastBytes;

    // Number of bytes that were read from the first chunk.
    private int _taken;

    public long Length { get; private set; }

    /// <summary>The oldest bytes that lie in one piece.</summary>
    public ReadOnlySpan<byte> First =>
        _full is { Count: > 0 } ? _full[0].AsSpan(_taken) : _last.AsSpan(_taken, _lastBytes - _taken);

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _last.AsSpan(_lastBytes);
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _last.AsMemory(_lastBytes);
    }

    public void Advance(int count)
    {
        Invariant.Check((uint)count <= (uint)(_last.Length - _lastBytes));
        _lastBytes += count;
        Length += count;
    }

    /// <summary>Returns a piece after <see cref="First"/>, counted from 1; empty if there is none.</summary>
    public ReadOnlySpan<byte> Later(int index) =>
        _full is null || index > _full.Count ? [] : index < _full.Count ? _full[index] : _last.AsSpan(0, _lastBytes);

    /// <summary>Removes the oldest bytes.</summary>
    public void Take(int count)
    {
        Invariant.Check(count >= 0 && count <= Length);
        Length -= count;
        _taken += count;
        while (_full is [var first, ..] && _taken >= first.Count)
        {
            _taken -= first.Count;
            _full.RemoveAt(0);
            Pool.Return(first.Array!); // The segment was made from an array.
        }

        if (Length == 0)
        {
            _taken = 0;
            ReturnLast();
        }
    }

    private void Reserve(int bytes)
    {
        if (_last.Length - _lastBytes >= Math.Max(bytes, 1))
        {
            return;
        }

        var next = Pool.Rent<byte>(Math.Max(bytes, Length == 0 ? FirstChunkBytes : ChunkBytes));
        if (_lastBytes == 0)
        {
            ReturnLast();
        }
        else
        {
            (_full ??= []).Add(new ArraySegment<byte>(_last, 0, _lastBytes));
        }

        (_last, _lastBytes) = (next, 0);
    }

    private void ReturnLast()
    {
        if (_last.Length > 0)
        {
            Pool.Return(_last);
            (_last, _lastBytes) = ([], 0);
        }
    }
}
