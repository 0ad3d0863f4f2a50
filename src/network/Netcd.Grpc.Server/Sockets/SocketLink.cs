using Netcd.Native;
using Netcd.Native.Sockets;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>The calls of <see cref="SocketCalls"/> for one connection, or their managed form.</summary>
/// <param name="Descriptor">The socket's number, for native calls.</param>
/// <param name="Managed">The socket, where those are off.</param>
internal readonly record struct SocketLink(int Descriptor, ManagedSocket? Managed)
{
    /// <summary>Replaces the link of a closed connection, whose number may then belong to another one.</summary>
    public static SocketLink Closed => new(-1, null);

    public int Receive(Span<byte> room) =>
        NativeCalls.AreOn ? SocketCalls.Receive(Descriptor, room) : Managed?.Receive(room) ?? ManagedSocket.Broken;

    /// <summary>Sends from the start of the queue. The caller takes what was sent out of it.</summary>
    public int Send(ChunkQueue unsent)
    {
        var chunk = unsent.First;
        return !NativeCalls.AreOn ? Managed?.Send(chunk) ?? ManagedSocket.Broken
            : chunk.Length == unsent.Length ? SocketCalls.Send(Descriptor, chunk)
            : SocketCalls.Send(Descriptor, chunk, unsent.Later(1), unsent.Later(2));
    }
}
