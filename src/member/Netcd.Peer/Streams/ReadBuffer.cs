using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Peer.Connections;

namespace Netcd.Peer.Streams;

/// <summary>
/// Data that a connection has received and nobody has read yet, in one piece. It grows while a long message arrives,
/// but never beyond twice the received part, and shrinks afterwards. Used by one thread at a time.
/// <code>
/// 0        start        plain            end        length
/// | read   | payload    | as received    | free     |
/// </code>
/// </summary>
internal sealed class ReadBuffer(int messageBytesMax) : IDisposable
{
    private const int PooledBytesMax = 1024 * 1024;

    private byte[] _bytes = Rent(PeerLimits.ReadBufferBytes);
    private int _start;

    // Invariant: _start <= _plain <= _end; between _plain and _end is what Decode has not seen.
    private int _plain;
    private int _end;

    /// <summary>The data that can be read. Valid until the next call.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(_start, _end - _start);

    /// <summary>Returns free space for more data.</summary>
    public Memory<byte> Free()
    {
        var unread = _end - _start;
        if (unread == 0)
        {
            (_start, _plain, _end) = (0, 0, 0);
            if (_bytes.Length > 2 * PeerLimits.ReadBufferBytes)
            {
                Move(PeerLimits.ReadBufferBytes);
            }
        }
        else if (_end == _bytes.Length)
        {
            // At most one frame and its length are here, because the decoder rejects a longer frame as soon as it has
            // its length.
            var isHalfFree = _start >= _bytes.Length / 2;
            Invariant.Check(isHalfFree || unread <= messageBytesMax + PeerLimits.ReadBufferBytes);
            Move(isHalfFree ? _bytes.Length : _bytes.Length * 2);
        }

        return _bytes.AsMemory(_end);
    }

    /// <summary>Notes that data was read into the space from <see cref="Free"/>.</summary>
    public void Append(int count) => _end += count;

    /// <summary>Removes data from the front.</summary>
    public void Consume(int count)
    {
        _start += count;
        _plain = Math.Max(_plain, _start);
    }

    /// <summary>
    /// Removes the chunk headers from the data received since the last call; null for a body without chunks.
    /// </summary>
    public void Decode(ChunkDecoder? chunks)
    {
        if (chunks is not null)
        {
            _end = _plain + chunks.Decode(_bytes.AsSpan(_plain, _end - _plain));
        }

        _plain = _end;
    }

    public void Dispose()
    {
        Return(_bytes);
        _bytes = [];
    }

    // Long buffers are not kept in the pool, because they are only needed once, when a member catches up.
    private static byte[] Rent(int length) =>
        length > PooledBytesMax ? new byte[length] : Pool.Rent<byte>(length);

    private static void Return(byte[] bytes)
    {
        if (bytes.Length <= PooledBytesMax)
        {
            Pool.Return(bytes);
        }
    }

    private void Move(int length)
    {
        var bytes = length == _bytes.Length ? _bytes : Rent(length);
        _bytes.AsSpan(_start, _end - _start).CopyTo(bytes);
        if (!ReferenceEquals(bytes, _bytes))
        {
            Return(_bytes);
            _bytes = bytes;
        }

        (_plain, _end, _start) = (_plain - _start, _end - _start, 0);
    }
}
