using System.Buffers;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Streams;

/// <summary>Writes the frames of one connection. The form of a frame depends on those before it.</summary>
internal abstract class StreamEncoder
{
    public static StreamEncoder For(StreamKind kind) =>
        kind == StreamKind.MsgApp ? new MsgAppEncoder() : new MessageEncoder();

    public abstract void Write(IBufferWriter<byte> output, Message message);

    /// <summary>Writes a frame that keeps an idle connection alive.</summary>
    public abstract void WriteLinkHeartbeat(IBufferWriter<byte> output);
}
