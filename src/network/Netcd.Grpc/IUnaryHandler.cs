namespace Netcd.Grpc;

/// <summary>
/// Handles the calls of a unary method. Runs on the connection's thread, so it must not block, and must not wait for
/// the disk or for a lock held during I/O. If a call needs more than a small budget (about 50 µs, or a response of 64
/// KiB), return <see cref="CallStep.Pending"/> and pass the work to another thread.
/// </summary>
public interface IUnaryHandler
{
    /// <summary>Whether its pending calls wait in a queue of which each connection gets only a share.</summary>
    /// <remarks>It is read once, when the <see cref="Method"/> is created.</remarks>
    bool IsWrite => false;

    /// <summary>
    /// Asked before a call of such a method waits for its connection's share. False if it will not enter the queue,
    /// because it only reads or is refused. The message is not checked yet.
    /// </summary>
    bool NeedsShare(in CallHead head, ReadOnlySpan<byte> message) => true;

    /// <param name="head">The request headers. Valid only until the method returns.</param>
    /// <param name="message">The request message without its gRPC prefix. Valid only until the method returns.</param>
    /// <param name="reply">Receives the response if the result is <see cref="CallStep.Done"/>.</param>
    /// <param name="ticket">Completes the call later if the result is <see cref="CallStep.Pending"/>.</param>
    CallStep Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket);
}
