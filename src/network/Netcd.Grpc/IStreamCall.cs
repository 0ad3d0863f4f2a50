namespace Netcd.Grpc;

/// <summary>
/// Receives the events of a streaming call. The connection's thread calls the methods one at a time and in order. They
/// must not block.
/// </summary>
public interface IStreamCall
{
    /// <summary>
    /// Called for the next request message, without its prefix. The span is valid only during the call.
    /// </summary>
    void OnMessage(ReadOnlySpan<byte> message);

    /// <summary>Called when the client has sent its last message.</summary>
    void OnHalfClose();

    /// <summary>
    /// Called when messages can be written again after <see cref="StreamOut.TryWrite"/> has returned false.
    /// </summary>
    void OnWritable();

    /// <summary>
    /// Called exactly once, as the last method, when the call has ended: finished by the server, canceled by the
    /// client, expired, or its connection lost.
    /// </summary>
    void OnClosed(StreamCloseReason reason);
}
