using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Text;
using Netcd.Base.Buffers;
using Netcd.Native.Tls;

namespace Netcd.Tls.Dialing;

/// <summary>
/// The plain data of a client's TLS connection, with OpenSSL. Owns the inner stream. Supports one reader and one
/// writer at a time. It sends no closing alert, because that could wait for a server that does not read.
/// </summary>
internal sealed class TlsStream : AsyncStream
{
    // Two whole records for each read, and four for each write.
    private const int ReadBytes = (2 * TlsSession.RecordBytesMax) + 1024;
    private const int WriteBytes = 4 * TlsSession.RecordBytesMax;

    private readonly Stream _inner;
    private readonly SharedTls _tls;

    // The reader's. Content from _start to _end has been decrypted, and not yet been read.
    private readonly byte[] _received = GC.AllocateUninitializedArray<byte>(ReadBytes);
    private readonly byte[] _content = GC.AllocateUninitializedArray<byte>(ReadBytes + TlsSession.RecordBytesMax);
    private int _start;
    private int _end;

    // The writer's.
    private readonly ArrayBufferWriter<byte> _records = new();

    private TlsStream(Stream inner, TlsSession session)
    {
        _inner = inner;
        _tls = new SharedTls(session);
    }

    // Users of the client library may forget to dispose it, and the session is not in the managed heap.
#pragma warning disable MA0055
    ~TlsStream() => Dispose(disposing: false);
#pragma warning restore MA0055

    public override bool CanRead => true;

    /// <summary>Performs the handshake. Returns the stream, and the protocol that ALPN selected.</summary>
    public static async Task<(Stream Stream, string Protocol)> OpenAsync(
        Stream inner, TlsContext context, string serverName, bool isHttp2, ServerCheck check, CancellationToken cancel)
    {
        var session = new TlsSession(context);
        var stream = new TlsStream(inner, session);
        try
        {
            session.Request(serverName, isHttp2 ? "\u0002h2"u8 : default);
            await stream.HandshakeAsync(session, check, cancel).ConfigureAwait(false);
            return (stream, Encoding.ASCII.GetString(session.ApplicationProtocol()));
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Reads content. With an empty buffer it waits until there is some.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _start < _end ? new ValueTask<int>(Take(buffer.Span)) : ReadMoreAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.Length > WriteBytes)
        {
            return WritePiecesAsync(buffer, cancellationToken);
        }

        try
        {
            _records.ResetWrittenCount();
            if (!buffer.IsEmpty)
            {
                _tls.Encrypt(buffer.Span, _records);
            }
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException)
        {
            return ValueTask.FromException(Failure(problem));
        }

        return _inner.WriteAsync(_records.WrittenMemory, cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => _inner.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _inner.Dispose();
        }

        _tls.Dispose();
        base.Dispose(disposing);
    }

    private static IOException Failure(Exception problem) => problem is ObjectDisposedException
        ? new IOException("use of closed network connection", problem)
        : new IOException(TlsErrorText.AlertIn(problem.Message) ?? problem.Message);

    // It has no inner exception, because callers report the innermost message.
    private static AuthenticationException Rejection(string? refusal, AuthenticationException failure) =>
        new(refusal ?? TlsErrorText.Of(failure.Message, isServer: false));

    private async Task HandshakeAsync(TlsSession session, ServerCheck check, CancellationToken cancellation)
    {
        string? refusal = null;
        for (var length = 0; ;)
        {
            // The data may have arrived on the thread that serves all sockets, which must not verify or sign.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            bool isComplete;
            int consumed;
            _records.ResetWrittenCount();
            try
            {
                isComplete = session.Handshake(_received.AsSpan(0, length), out consumed, _records, Verify);
            }
            catch (AuthenticationException failure)
            {
                // The alert tells the server why. It may have closed the connection already.
                await _inner.WriteAsync(_records.WrittenMemory, cancellation).AsTask()
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw Rejection(refusal, failure);
            }

            await _inner.WriteAsync(_records.WrittenMemory, cancellation).ConfigureAwait(false);
            if (isComplete)
            {
                Decrypt(consumed, length);
                return;
            }

            length = await _inner.ReadAsync(_received, cancellation).ConfigureAwait(false);
            if (length == 0)
            {
                throw new AuthenticationException("EOF");
            }
        }

        CertificateVerdict Verify(byte[][] sent) =>
            (refusal = check.Refuse(sent)) is null ? CertificateVerdict.Accepted : CertificateVerdict.Rejected;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadMoreAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        while (_start == _end && !_tls.HasPeerEnded)
        {
            var length = await _inner.ReadAsync(_received, cancellation).ConfigureAwait(false);
            if (length == 0)
            {
                break;
            }

            Decrypt(0, length);
        }

        return Take(buffer.Span);
    }

    private async ValueTask WritePiecesAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellation)
    {
        for (var start = 0; start < buffer.Length; start += WriteBytes)
        {
            await WriteAsync(buffer.Slice(start, Math.Min(WriteBytes, buffer.Length - start)), cancellation)
                .ConfigureAwait(false);
        }
    }

    private void Decrypt(int from, int to)
    {
        try
        {
            (_start, _end) = (0, _tls.Decrypt(_received.AsSpan(from..to), _content));
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException)
        {
            throw Failure(problem);
        }
    }

    private int Take(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _end - _start);
        _content.AsSpan(_start, count).CopyTo(buffer);
        _start += count;
        return count;
    }
}
