using System.Buffers;
using Netcd.Base.Buffers;

namespace Netcd.Grpc.Client;

/// <summary>
/// Changes the scheme of outgoing HTTP/2 requests from http to https. The framework accepts another TLS than its own
/// only for http URLs, but Go's server shows a handler the client's certificate only if the scheme is https. Owns the
/// inner stream. Supports one reader and one writer at a time.
/// </summary>
/// <remarks>It follows the frames across writes, and changes only the byte after the method.</remarks>
internal sealed class SecureSchemeStream(Stream inner) : AsyncStream
{
    // RFC 9113 sections 3.4 and 4.1: the preface, and a frame's header with 3 bytes of length and then the type.
    private const int PrefaceBytes = 24;
    private const int HeaderBytes = 9;
    private const byte HeadersType = 1;

    // RFC 7541 appendix A. The framework begins each request with the method and the scheme from this table.
    private const byte MethodPost = 0x83;
    private const byte SchemeHttp = 0x86;
    private const byte SchemeHttps = 0x87;

    // The current frame's header and the first two bytes of its payload, as far as they have been written.
    private readonly byte[] _start = new byte[HeaderBytes + 2];
    private int _seen;

    // The number of bytes until the next frame that need no look.
    private int _skipped = PrefaceBytes;

    public override bool CanRead => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        Changed(buffer.Span) is { } copy
            ? WriteCopyAsync(copy, buffer.Length, cancellationToken)
            : inner.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    // Follows the frames. Returns a rented copy with the new scheme; null if the bytes contain no scheme.
    private byte[]? Changed(ReadOnlySpan<byte> bytes)
    {
        byte[]? copy = null;
        for (var at = 0; at < bytes.Length;)
        {
            if (_skipped > 0)
            {
                var count = Math.Min(_skipped, bytes.Length - at);
                (_skipped, at) = (_skipped - count, at + count);
                continue;
            }

            _start[_seen++] = bytes[at++];
            var length = (_start[0] << 16) | (_start[1] << 8) | _start[2];
            if (_seen < HeaderBytes || _seen < HeaderBytes + Math.Min(length, 2))
            {
                continue;
            }

            if (length >= 2 && _start is [_, _, _, HeadersType, .., MethodPost, SchemeHttp])
            {
                if (copy is null)
                {
                    copy = ArrayPool<byte>.Shared.Rent(bytes.Length);
                    bytes.CopyTo(copy);
                }

                copy[at - 1] = SchemeHttps;
            }

            (_skipped, _seen) = (Math.Max(length - 2, 0), 0);
        }

        return copy;
    }

    private async ValueTask WriteCopyAsync(byte[] copy, int length, CancellationToken cancellation)
    {
        try
        {
            await inner.WriteAsync(copy.AsMemory(0, length), cancellation).ConfigureAwait(false);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }
}
