using Netcd.Base.Buffers;

namespace Netcd.State.Machine.KeyValues;

/// <summary>
/// The body of a response whose long parts are read from the store while it is sent, so that it takes no more memory
/// than its short parts. Used by one thread at a time. The owner must release it once.
/// </summary>
public sealed class LongBody
{
    private readonly byte[] _buffer;
    private readonly int _length;
    private readonly BodyPart[] _parts;
    private int _position;
    private int _part;

    /// <summary>Takes over a pooled buffer and the records of the parts.</summary>
    internal LongBody(byte[] buffer, int length, BodyPart[] parts, long totalBytes)
    {
        _buffer = buffer;
        _length = length;
        _parts = parts;
        Length = totalBytes;
    }

    /// <summary>Length of the whole body in bytes.</summary>
    public long Length { get; }

    /// <summary>
    /// Call this once, before the first <see cref="Fill"/>, if a client reads the body at its own pace.
    /// </summary>
    public void StreamSlowly()
    {
        foreach (var part in _parts)
        {
            part.Records.StreamSlowly();
        }
    }

    /// <summary>Writes the next bytes; returns their number, which fills the span unless the body ends.</summary>
    public int Fill(Span<byte> destination)
    {
        var written = 0;
        while (written < destination.Length)
        {
            var rest = destination[written..];
            var end = _part < _parts.Length ? _parts[_part].Position : _length;
            if (_position < end)
            {
                var count = Math.Min(end - _position, rest.Length);
                _buffer.AsSpan(_position, count).CopyTo(rest);
                _position += count;
                written += count;
            }
            else if (_part == _parts.Length)
            {
                break;
            }
            else
            {
                written += _parts[_part].Records.Fill(rest);
                _part += _parts[_part].Records.RemainingBytes == 0 ? 1 : 0;
            }
        }

        return written;
    }

    public void Release()
    {
        foreach (var part in _parts)
        {
            part.Records.Release();
        }

        Pool.Return(_buffer);
    }
}
