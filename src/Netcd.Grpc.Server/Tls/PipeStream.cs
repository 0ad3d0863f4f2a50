using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Netcd.Base.Buffers;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// The encrypted side of a TLS connection as a stream. During the handshake, the code after a read runs on the thread
/// pool, because it signs and verifies. Later it runs on the thread that polls the sockets. After the handshake,
/// written records also wait for a flush, with which every writer to the TLS stream ends, so that a long response needs
/// few system calls instead of one for each 16 KiB.
/// </summary>
/// <param name="pipe">The encrypted bytes.</param>
/// <param name="handshake">Notified when the handshake waits for the client, and when it continues.</param>
internal sealed class PipeStream(IDuplexPipe pipe, HandshakeWork handshake) : AsyncStream
{
    // Maximum number of bytes that wait for the flush. Beyond that, records are sent immediately.
    private const int UnflushedBytesMax = 128 * 1024;

    // Enough for four full records.
    private const int LargeBufferBytes = 64 * 1024;
    private const int SmallWriteBytesMax = 4 * 1024;

    /// <summary>Whether the handshake is still in progress.</summary>
    public bool IsHandshake { get; set; } = true;

    public override bool CanRead => true;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = pipe.Input.ReadAsync(cancellationToken);
        var waits = IsHandshake && !read.IsCompleted;
        if (waits)
        {
            handshake.Rest();
        }

        var result = await read;
        if (waits)
        {
            await handshake.BeginAsync();
        }

        if (result.IsCanceled)
        {
            throw new OperationCanceledException();
        }

        var count = (int)Math.Min(result.Buffer.Length, buffer.Length);
        var part = result.Buffer.Slice(0, count);
        part.CopyTo(buffer.Span);
        if (buffer.IsEmpty)
        {
            // A read into an empty buffer only waits for data, so consume nothing.
            pipe.Input.AdvanceTo(result.Buffer.Start);
        }
        else
        {
            pipe.Input.AdvanceTo(part.End);
        }

        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Append(buffer.Span);
        return IsHandshake || pipe.Output.UnflushedBytes >= UnflushedBytesMax ? SendAsync(cancellationToken) : default;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        pipe.Output.UnflushedBytes > 0 ? SendAsync(cancellationToken).AsTask() : Task.CompletedTask;

    // Fills the current buffer first, and then asks for one with room for several records, because a block of the pool
    // holds only a quarter of a record.
    private void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var room = pipe.Output.GetSpan();
            if (room.Length < bytes.Length && bytes.Length > SmallWriteBytesMax)
            {
                bytes[..room.Length].CopyTo(room);
                pipe.Output.Advance(room.Length);
                bytes = bytes[room.Length..];
                room = pipe.Output.GetSpan(Math.Max(bytes.Length, LargeBufferBytes));
            }

            var count = Math.Min(room.Length, bytes.Length);
            bytes[..count].CopyTo(room);
            pipe.Output.Advance(count);
            bytes = bytes[count..];
        }
    }

    private ValueTask SendAsync(CancellationToken cancellationToken)
    {
        var flush = pipe.Output.FlushAsync(cancellationToken);
        if (!flush.IsCompletedSuccessfully)
        {
            return WaitAsync(flush);
        }

        ThrowIfClosed(flush.Result);
        return default;
    }

    private static async ValueTask WaitAsync(ValueTask<FlushResult> flush) => ThrowIfClosed(await flush);

    private static void ThrowIfClosed(FlushResult result)
    {
        if (result.IsCompleted)
        {
            throw new IOException("the connection is closed");
        }
    }
}
