using Netcd.Base.Buffers;

namespace Netcd.Grpc.Client;

/// <summary>
/// Reads ahead on a connection. The framework reads one HTTP/2 frame at a time, each with a system call, which would be
/// most of the cost of a snapshot. The buffer is created only when a read comes back full, so connections with short
/// answers never have one. A failed write completes only after everything has been read. Owns the inner stream.
/// Supports one reader and one writer at a time.
/// </summary>
/// <param name="inner">The connection.</param>
/// <param name="aheadBytes">Number of bytes to read at once while more is available.</param>
internal sealed class ReadAheadStream(Stream inner, int aheadBytes) : AsyncStream
{
    // Completes when nothing more can be read.
    private readonly TaskCompletionSource _readToEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private byte[]? _ahead;
    private int _start;
    private int _end;

    // Whether the last read filled the whole buffer, so that there is probably more.
    private bool _wasFilled;

    public override bool CanRead => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _end > _start ? new ValueTask<int>(Take(buffer.Span)) : ReadMoreAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var write = inner.WriteAsync(buffer, cancellationToken);
        return write.IsCompletedSuccessfully ? write : EndWriteAsync(write);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override async ValueTask DisposeAsync()
    {
        await inner.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
            _readToEnd.TrySetResult();
        }

        base.Dispose(disposing);
    }

    // When a server closes a connection, it names the last call that it accepted (GOAWAY), and may close the connection
    // at once. A write can then fail before the client has read the GOAWAY. The framework fails all calls when a write
    // fails, so report the failure only after everything has been read. That does not take long: after a failed write,
    // the system returns what it has already received, and then the end. The preface is written before anything is
    // read.
    private async ValueTask EndWriteAsync(ValueTask write)
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (IOException problem) when (problem is not NoGreetingException)
        {
            await _readToEnd.Task.ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<int> ReadMoreAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        var isAhead = _wasFilled && buffer.Length > 0 && buffer.Length < aheadBytes;
        int read;
        try
        {
            read = await inner.ReadAsync(isAhead ? _ahead ??= new byte[aheadBytes] : buffer, cancellation)
                .ConfigureAwait(false);
        }
        catch (IOException)
        {
            _readToEnd.TrySetResult();
            throw;
        }

        // A read into an empty buffer waits until data is available.
        if (buffer.IsEmpty)
        {
            return 0;
        }

        if (read == 0)
        {
            _readToEnd.TrySetResult();
        }

        _wasFilled = read >= buffer.Length;
        if (!isAhead)
        {
            return read;
        }

        _start = 0;
        _end = read;
        return Take(buffer.Span);
    }

    private int Take(Span<byte> buffer)
    {
        var taken = Math.Min(buffer.Length, _end - _start);
        _ahead.AsSpan(_start, taken).CopyTo(buffer);
        _start += taken;
        return taken;
    }
}
