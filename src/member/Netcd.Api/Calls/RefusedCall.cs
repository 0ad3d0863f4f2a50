using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>A streaming call that was rejected when it began.</summary>
internal sealed class RefusedCall : IStreamCall
{
    public static readonly RefusedCall Instance = new();

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        // The call has already been rejected.
    }

    public void OnHalfClose()
    {
        // The call has already been rejected.
    }

    public void OnWritable()
    {
        // Nothing is waiting for room.
    }

    public void OnClosed(StreamCloseReason reason)
    {
        // There is nothing to release.
    }
}
