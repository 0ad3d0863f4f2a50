using System.Buffers;
using Netcd.Base.Buffers;

namespace Netcd.Peer.Streams;

/// <summary>
/// Buffers a large message in pieces, which are flushed one by one. Each completed flush shows that the peer accepts
/// data, however slow the link is. The memory comes from the shared pool.
/// </summary>
internal sealed class MessagePieces : IBufferWriter<byte>, IDisposable
{
    private readonly List<(byte[] Array, int Length)> _pieces = [];
    private byte[] _current = [];
    private int _length;

    /// <summary>Returns what was written, in order. Valid until the next write.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> All
    {
        get
        {
            foreach (var (array, length) in _pieces)
            {
                yield return array.AsMemory(0, length);
            }

            yield return _current.AsMemory(0, _length);
        }
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_current.Length - _length < Math.Max(1, sizeHint))
        {
            if (_current.Length > 0)
            {
                _pieces.Add((_current, _length));
            }

            _current = Pool.Rent<byte>(Math.Max(PeerLimits.StreamFlushBytes, sizeHint));
            _length = 0;
        }

        return _current.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose()
    {
        _pieces.Add((_current, _length));
        foreach (var (array, _) in _pieces)
        {
            if (array.Length > 0)
            {
                Pool.Return(array);
            }
        }

        _pieces.Clear();
        _current = [];
        _length = 0;
    }
}
