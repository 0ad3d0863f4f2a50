namespace Netcd.Grpc.Client;

/// <summary>
/// Splits a response body into its messages, reading as many bytes as are available. The buffer is small for a quiet
/// stream and grows for a busy one.
/// </summary>
internal sealed class BufferedFrames(Stream body, int bytesMax)
{
    private const int SmallBytes = 4 << 10;
    private const int LargeBytes = 256 << 10;

    // The bytes between _start and _end have been read but not returned yet.
    private byte[] _buffer = new byte[SmallBytes];
    private int _start;
    private int _end;
    private long _readBytes;

    /// <summary>The number of bytes read from the body. Any thread may ask.</summary>
    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>
    /// Returns the next message, or null at the end of the body. The message is valid only until the next call.
    /// </summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken)
    {
        if (!await TryFillAsync(FrameReader.PrefixBytes, cancellationToken).ConfigureAwait(false))
        {
            return _start == _end ? null : throw FrameReader.Malformed();
        }

        var length = FrameReader.LengthOf(_buffer.AsSpan(_start, FrameReader.PrefixBytes), bytesMax);
        _start += FrameReader.PrefixBytes;
        if (!await TryFillAsync(length, cancellationToken).ConfigureAwait(false))
        {
            throw new EndOfStreamException("the response ends inside a message");
        }

        var message = _buffer.AsMemory(_start, length);
        _start += length;
        return message;
    }

    private async ValueTask<bool> TryFillAsync(int count, CancellationToken cancellationToken)
    {
        while (_end - _start < count)
        {
            MakeRoom();
            var read = await body.ReadAsync(_buffer.AsMemory(_end), cancellationToken).ConfigureAwait(false);
            if (read == 0)
            {
                return false;
            }

            _end += read;
            Volatile.Write(ref _readBytes, _readBytes + read);
        }

        return true;
    }

    // For a message longer than the buffer, grow with the bytes received, not with the announced length.
    private void MakeRoom()
    {
        var held = _end - _start;
        var size = _buffer.Length;
        if (held == size || (_end == size && size < LargeBytes))
        {
            size = (int)Math.Min(2L * size, Array.MaxLength);
        }
        else if (size > LargeBytes && held < SmallBytes)
        {
            size = LargeBytes;
        }

        var target = size == _buffer.Length ? _buffer : GC.AllocateUninitializedArray<byte>(size);
        _buffer.AsSpan(_start, held).CopyTo(target);
        _buffer = target;
        _start = 0;
        _end = held;
    }
}
