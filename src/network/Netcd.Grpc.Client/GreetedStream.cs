using System.Runtime.CompilerServices;
using Netcd.Base.Buffers;
using Netcd.Tls;

namespace Netcd.Grpc.Client;

/// <summary>
/// A new connection whose first write, the client's preface, completes only when the server has answered. Hanging
/// members, and load balancers without a member behind them, also accept connections. This way they never count as
/// connected, and no call is lost on them. Owns the inner stream. Supports one reader and one writer at a time.
/// </summary>
/// <param name="inner">The connection, after decryption.</param>
/// <param name="greeted">Called when the server has answered.</param>
/// <param name="closed">Called once, when a connection on which the server had answered is closed.</param>
internal sealed class GreetedStream(Stream inner, Action greeted, Action closed) : AsyncStream
{
    private const int GreetingBytesMax = 1024;

    // Layout of the first frame, which contains the server's settings (RFC 9113 sections 3.4 and 4.1).
    private const int HeaderBytes = 9;
    private const int TypeOffset = 3;
    private const byte SettingsType = 4;

    // The writer of the preface also reads the server's greeting. Until then, the reader waits for this task.
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The framework may report the reader's error instead of the writer's, so that too must say that nothing was sent.
    private IOException? _failure;
    private byte[]? _greeting;
    private int _start;
    private int _end;
    private int _isOpen;

    public override bool CanRead => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _end > _start ? new ValueTask<int>(Take(buffer.Span))
            : _greeted.Task.IsCompleted && _failure is null ? ReadMoreAsync(buffer, cancellationToken)
            : ReadGreetingAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _greeting is null ? GreetAsync(buffer, cancellationToken) : inner.WriteAsync(buffer, cancellationToken);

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
            if (Interlocked.Exchange(ref _isOpen, 0) != 0)
            {
                closed();
            }
        }

        base.Dispose(disposing);
    }

    private async ValueTask GreetAsync(ReadOnlyMemory<byte> preface, CancellationToken cancellation)
    {
        _greeting = new byte[GreetingBytesMax];
        try
        {
            await SendPrefaceAsync(preface, _greeting, cancellation).ConfigureAwait(false);
            var length = await ReadHeaderAsync(_greeting, cancellation).ConfigureAwait(false);
            _end = length >= HeaderBytes && _greeting[TypeOffset] == SettingsType ? length
                : throw new IOException(length == 0 ? "EOF" : "error reading server preface: no HTTP/2 settings");
        }
        catch (IOException problem)
        {
            _failure = problem;
            throw NoGreeting(problem);
        }
        finally
        {
            _greeted.TrySetResult();
        }

        _isOpen = 1;
        greeted();
    }

    private static NoGreetingException NoGreeting(IOException problem) =>
        new(TlsErrorText.FindAlert(problem) ?? problem.Message, problem);

    // A server that rejects our certificate may close the connection before this write. Its alert says more than the
    // failed write, and reading throws it.
    private async Task SendPrefaceAsync(ReadOnlyMemory<byte> preface, byte[] greeting, CancellationToken cancellation)
    {
        try
        {
            await inner.WriteAsync(preface, cancellation).ConfigureAwait(false);
            await inner.FlushAsync(cancellation).ConfigureAwait(false);
        }
        catch (IOException)
        {
            await ReadHeaderAsync(greeting, cancellation).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<int> ReadHeaderAsync(byte[] greeting, CancellationToken cancellation)
    {
        var length = 0;
        while (length < HeaderBytes)
        {
            var read = await inner.ReadAsync(greeting.AsMemory(length), cancellation).ConfigureAwait(false);
            if (read == 0)
            {
                break;
            }

            length += read;
        }

        return length;
    }

    private async ValueTask<int> ReadGreetingAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        await _greeted.Task.WaitAsync(cancellation).ConfigureAwait(false);
        return _failure is null ? Take(buffer.Span) : throw NoGreeting(_failure);
    }

    // At the end of a connection, the framework fails the calls that the server had accepted with the code of its
    // GOAWAY, just like those that it had not. They must not be repeated, so the end becomes an error of its own.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadMoreAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        var read = await inner.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        return read > 0 || buffer.IsEmpty
            ? read
            : throw new HttpIOException(HttpRequestError.ResponseEnded, "error reading from server: EOF");
    }

    private int Take(Span<byte> buffer)
    {
        var taken = Math.Min(buffer.Length, _end - _start);
        _greeting.AsSpan(_start, taken).CopyTo(buffer);
        _start += taken;
        return taken;
    }
}
