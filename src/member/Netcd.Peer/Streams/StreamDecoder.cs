using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Streams;

/// <summary>
/// Reads the frames of one connection: call <see cref="TryFindEnd"/> with the received data until there is a frame,
/// then <see cref="Read"/>. The meaning of a frame depends on those before it.
/// </summary>
internal abstract class StreamDecoder
{
    /// <param name="kind">The kind of stream.</param>
    /// <param name="peer">The sender.</param>
    /// <param name="self">The receiver.</param>
    /// <param name="messageBytesMax">Maximum length of a frame.</param>
    public static StreamDecoder For(StreamKind kind, MemberId peer, MemberId self, int messageBytesMax) =>
        kind == StreamKind.MsgApp
            ? new MsgAppDecoder(peer, self, messageBytesMax)
            : new MessageDecoder(messageBytesMax);

    /// <summary>
    /// Searches for the end of the frame at the beginning of <paramref name="input"/>. If it is not there yet, call
    /// this again with more data after the same bytes; only the new part is then searched.
    /// </summary>
    /// <exception cref="StreamException">The frame is longer than allowed, or of an unknown kind.</exception>
    public abstract bool TryFindEnd(ReadOnlySpan<byte> input, out int length);

    /// <summary>Reads one complete frame. The message keeps its bytes. Returns null for a link heartbeat.</summary>
    /// <exception cref="StreamException">The frame has no valid message.</exception>
    public Message? Read(ReadOnlyMemory<byte> owned)
    {
        try
        {
            return ReadFrame(owned);
        }
        catch (ProtoException damaged)
        {
            throw new StreamException(damaged.GoText, damaged);
        }
    }

    protected abstract Message? ReadFrame(ReadOnlyMemory<byte> owned);

    protected static void CheckLength(ulong length, int max)
    {
        if (length > (ulong)max)
        {
            throw new StreamException($"error limit exceeded: message of {length} bytes, maximum {max}");
        }
    }
}
