using Netcd.Base.Buffers;

namespace Netcd.Grpc;

/// <summary>
/// The response side of a streaming call. Thread safe, never blocks. Messages are sent in order, without a flush.
/// Messages written in quick succession are sent together.
/// </summary>
public abstract class StreamOut
{
    /// <summary>Whether <see cref="TryWrite"/> compresses messages, which may take milliseconds.</summary>
    public virtual bool Compresses => false;

    /// <summary>
    /// Queues a message that consists of a small <paramref name="head"/>, which is copied, and an optional shared
    /// <paramref name="body"/>. The call takes over the reference to the body, even if it returns false. If the
    /// stream's buffer is full, it queues nothing and returns false: wait for <see cref="IStreamCall.OnWritable"/>. An
    /// empty buffer accepts a message of any size. If the call has ended, it drops the message and returns true.
    /// </summary>
    public abstract bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body);

    /// <summary>
    /// Keeps messages in the queue until <see cref="SendHeld"/>, which must follow if this returns true.
    /// </summary>
    public virtual bool TryHold() => false;

    /// <summary>Sends the kept messages, under the rules of <see cref="ICallOwner.FlushHere"/>.</summary>
    public virtual void SendHeld()
    {
    }

    /// <summary>
    /// Ends the call with a status, after the messages queued so far. Later calls to this object do nothing.
    /// </summary>
    public abstract void Finish(Status status);
}
