using System.Buffers;
using System.IO.Pipelines;

namespace Netcd.Peer.Routes;

/// <summary>
/// Reads a request's body within limits: memory use grows with the data that arrives, not with the announced length.
/// Gives up if no more data arrives.
/// </summary>
internal sealed class BodyReader(PipeReader body, TimeProvider time, TimeSpan stallTimeout)
{
    private const int FirstBytes = 64 * 1024;

    // Enough for a renewal, a vote or a heartbeat.
    private const int UsualBytes = 512;

    /// <summary>Reads the whole body.</summary>
    /// <exception cref="PeerRequestException">413: the body is longer than <paramref name="max"/>.</exception>
    public async Task<byte[]> ReadAllAsync(int max, CancellationToken cancellation)
    {
        var bytes = new byte[Math.Min(max, UsualBytes)];
        var length = 0;
        while (true)
        {
            if (length == bytes.Length)
            {
                // One byte more than allowed shows that the body is too long.
                Array.Resize(ref bytes, (int)Math.Min(2L * bytes.Length, max + 1L));
            }

            var count = await ReadAsync(bytes.AsMemory(length), cancellation);
            length += count;
            if (length > max)
            {
                throw new PeerRequestException(413, "request body too large");
            }

            if (count == 0)
            {
                return length == bytes.Length ? bytes : bytes[..length];
            }
        }
    }

    /// <summary>Reads exactly this many bytes.</summary>
    /// <exception cref="EndOfStreamException">The body ends before.</exception>
    public async Task<byte[]> ReadExactlyAsync(int count, CancellationToken cancellation)
    {
        var bytes = new byte[Math.Min(count, FirstBytes)];
        var length = 0;
        while (length < count)
        {
            if (length == bytes.Length)
            {
                Array.Resize(ref bytes, (int)Math.Min(2L * bytes.Length, count));
            }

            var read = await ReadAsync(bytes.AsMemory(length), cancellation);
            if (read == 0)
            {
                throw new EndOfStreamException(length == 0 ? "EOF" : "unexpected EOF");
            }

            length += read;
        }

        return bytes;
    }

    /// <summary>Reads the data that has arrived, at least one byte; 0 at the end.</summary>
    /// <exception cref="IOException">The connection was lost, or the sender sent nothing for too long.</exception>
    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellation)
    {
        if (!body.TryRead(out var result))
        {
            result = await WaitAsync(cancellation);
        }

        var count = (int)Math.Min(result.Buffer.Length, destination.Length);
        var part = result.Buffer.Slice(0, count);
        part.CopyTo(destination.Span);
        body.AdvanceTo(part.End);
        return count;
    }

    private async ValueTask<ReadResult> WaitAsync(CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(stallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, limit.Token);
        try
        {
            return await body.ReadAsync(either.Token);
        }
        catch (OperationCanceledException late) when (limit.IsCancellationRequested)
        {
            throw new IOException("i/o timeout", late);
        }
    }
}
