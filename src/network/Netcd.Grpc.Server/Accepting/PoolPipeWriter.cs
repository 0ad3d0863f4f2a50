using System.IO.Pipelines;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>A connection's output whose writer runs on the thread pool; see <see cref="PoolHop"/>.</summary>
internal sealed class PoolPipeWriter(PipeWriter inner, PoolHop hop, HalfCloseTimer? halfClose) : PipeWriter
{
    public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

    public override long UnflushedBytes => inner.UnflushedBytes;

    public override void Advance(int bytes) => inner.Advance(bytes);

    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        hop.After(halfClose is null ? inner.FlushAsync(cancellationToken) : SendAsync(halfClose, cancellationToken));

    private async ValueTask<FlushResult> SendAsync(HalfCloseTimer timer, CancellationToken cancellation)
    {
        timer.SetSending(true);
        try
        {
            return await inner.FlushAsync(cancellation);
        }
        finally
        {
            timer.SetSending(false);
        }
    }
}
