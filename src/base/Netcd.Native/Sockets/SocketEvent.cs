namespace Netcd.Native.Sockets;

/// <summary>What has changed on a socket since its last event.</summary>
/// <param name="Token">The number under which the socket was added.</param>
/// <param name="Flags">The kernel's EPOLL flags.</param>
public readonly record struct SocketEvent(long Token, uint Flags)
{
    internal const uint In = 0x1;
    internal const uint Out = 0x4;
    internal const uint PeerShutDown = 0x2000;

    private const uint Error = 0x8;
    private const uint HungUp = 0x10;

    public static SocketEvent Readable => new(0, In);

    public static SocketEvent Writable => new(0, Out);

    public static SocketEvent Ending => new(0, PeerShutDown);

    /// <summary>Whether the other side has stopped sending, or the connection is broken.</summary>
    public bool IsEnding => (Flags & (PeerShutDown | Error | HungUp)) != 0;

    public bool IsReadable => (Flags & In) != 0 || IsEnding;

    public bool IsWritable => (Flags & (Out | Error | HungUp)) != 0;
}
