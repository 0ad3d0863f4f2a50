namespace Netcd.Daemon.Logging;

/// <summary>A write-only stream that receives one log line per write.</summary>
internal abstract class LogStream : Stream
{
    public sealed override bool CanRead => false;

    public sealed override bool CanSeek => false;

    public sealed override bool CanWrite => true;

    public sealed override long Length => throw new NotSupportedException();

    public sealed override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Writes a line and flushes it. A log that cannot be written must not stop the member.</summary>
    public static void TryWrite(Stream output, ReadOnlySpan<byte> line)
    {
        try
        {
            output.Write(line);
            output.Flush();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException
            or ObjectDisposedException or ArgumentOutOfRangeException)
        {
            // The pipe is closed, the disk is full, or the file has reached the limit on its size.
        }
    }

    public abstract override void Write(ReadOnlySpan<byte> buffer);

    public sealed override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public sealed override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public sealed override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public sealed override void SetLength(long value) => throw new NotSupportedException();
}
