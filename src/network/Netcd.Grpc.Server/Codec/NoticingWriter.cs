using System.IO.Pipelines;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// A writer that runs one callback before its bytes become visible to the reader, and another one afterwards.
/// </summary>
internal sealed class NoticingWriter(PipeWriter inner, Func<Task> onFlushing, Action onFlushed) : PipeWriter
{
    public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

    public override long UnflushedBytes => inner.UnflushedBytes;

    public override void Advance(int bytes) => inner.Advance(bytes);

    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    // The response ends when the application returns, not when it completes its writer.
    public override void Complete(Exception? exception = null)
    {
        // Intentionally empty.
    }

    public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        await onFlushing();
        var flush = inner.FlushAsync(cancellationToken);

        // Notify before waiting, because the notified reader makes the room that the flush waits for.
        onFlushed();
        return await flush;
    }
}
