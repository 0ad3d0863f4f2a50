using System.Runtime.InteropServices;

namespace Netcd.Native.Sockets;

/// <summary>
/// Linux's epoll(7) in edge-triggered mode: a socket is reported when new bytes or new room arrive, not again while
/// they wait. Closing a socket removes it. One thread waits; any thread may add sockets or interrupt the wait.
/// </summary>
public sealed partial class Epoll : IDisposable
{
    /// <summary>The token of the event that <see cref="Interrupt"/> causes.</summary>
    public const long Interrupted = 0;

    private const int AddOperation = 1;
    private const uint EdgeTriggered = 1u << 31;
    private const int EventsMax = 256;

    // struct epoll_event has four bytes of flags and eight of data. Only x86-64 packs them without a gap.
    private static readonly int EventBytes = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private readonly int _descriptor;
    private readonly int _interruption;
    private readonly byte[] _raw = new byte[EventsMax * EventBytes];
    private readonly SocketEvent[] _events = new SocketEvent[EventsMax];

    /// <exception cref="IOException">The process has no free descriptors.</exception>
    public Epoll()
    {
        _descriptor = Create(LibC.OpenCloseOnExec);
        if (_descriptor < 0)
        {
            throw NativeError.Last("epoll_create1", "sockets");
        }

        _interruption = CreateCounter(0, LibC.OpenCloseOnExec);
        if (_interruption < 0 || !TryAdd(_interruption, Interrupted, SocketEvent.In))
        {
            var failure = NativeError.Last("eventfd", "sockets");
            Dispose();
            throw failure;
        }
    }

    /// <summary>Adds a socket. Returns false if the system has no room for it.</summary>
    public bool TryAdd(int socket, long token) =>
        TryAdd(socket, token, SocketEvent.In | SocketEvent.Out | SocketEvent.PeerShutDown);

    /// <summary>Waits for events. They are valid until the next call. A signal ends the wait without events.</summary>
    public ReadOnlySpan<SocketEvent> Wait()
    {
        var count = Wait(_descriptor, _raw, EventsMax, Timeout.Infinite);
        if (count < 0)
        {
            return Marshal.GetLastPInvokeError() == Errno.Interrupted
                ? []
                : throw NativeError.Last("epoll_wait", "sockets");
        }

        for (var i = 0; i < count; i++)
        {
            var raw = _raw.AsSpan(i * EventBytes, EventBytes);
            _events[i] = new SocketEvent(BitConverter.ToInt64(raw[^sizeof(long)..]), BitConverter.ToUInt32(raw));
        }

        return _events.AsSpan(0, count);
    }

    /// <summary>Ends the current wait, or else the next one.</summary>
    public void Interrupt() => _ = AddToCounter(_interruption, 1);

    /// <summary>Call this once, when no other call is in progress or can follow.</summary>
    public void Dispose()
    {
        _ = LibC.Close(_interruption);
        _ = LibC.Close(_descriptor);
    }

    private bool TryAdd(int descriptor, long token, uint flags)
    {
        Span<byte> wanted = stackalloc byte[EventBytes];
        BitConverter.TryWriteBytes(wanted, flags | EdgeTriggered);
        BitConverter.TryWriteBytes(wanted[^sizeof(long)..], token);
        return Control(_descriptor, AddOperation, descriptor, wanted) == 0;
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int epoll, int operation, int descriptor, Span<byte> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(int epoll, Span<byte> events, int countMax, int milliseconds);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateCounter(uint value, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    private static partial int AddToCounter(int counter, ulong value);
}
