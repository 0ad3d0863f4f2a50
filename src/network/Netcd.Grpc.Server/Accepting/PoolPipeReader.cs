using System.IO.Pipelines;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>A connection's input whose reader runs on the thread pool; see <see cref="PoolHop"/>.</summary>
internal sealed class PoolPipeReader(PipeReader inner, PoolHop hop) : PipeReader
{
    public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        inner.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override bool TryRead(out ReadResult result) => inner.TryRead(out result);

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        hop.After(inner.ReadAsync(cancellationToken));
}
