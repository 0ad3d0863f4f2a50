namespace Netcd.Peer.Streams;

/// <summary>
/// A peer's stream carries data that is not valid in its protocol. The stream is closed and dialed again.
/// </summary>
internal sealed class StreamException(string message, Exception? inner = null) : Exception(message, inner);
