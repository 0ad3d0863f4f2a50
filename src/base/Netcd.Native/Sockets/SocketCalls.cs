using System.Runtime.InteropServices;

namespace Netcd.Native.Sockets;

/// <summary>
/// recv(2) and send(2) on a connected socket. They never wait. The caller keeps the descriptor open during a call.
/// </summary>
public static unsafe partial class SocketCalls
{
    /// <summary>The result of a call that would have had to wait.</summary>
    public const int WouldWait = -Errno.TryAgain;

    private const int DoNotWait = 0x40;
    private const int NoSignal = 0x4000;

    /// <summary>Returns the number of bytes received, 0 at the end of the stream, or the negated errno.</summary>
    public static int Receive(int socket, Span<byte> buffer) =>
        Result(Receive(socket, buffer, (nuint)buffer.Length, DoNotWait));

    /// <summary>Returns the number of bytes that the system has accepted, or the negated errno.</summary>
    public static int Send(int socket, ReadOnlySpan<byte> bytes) =>
        Result(Send(socket, bytes, (nuint)bytes.Length, DoNotWait | NoSignal));

    /// <summary>Does the same for three parts, which then fill the packets as if they were one.</summary>
    public static int Send(int socket, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, ReadOnlySpan<byte> third)
    {
        fixed (byte* a = first, b = second, c = third)
        {
            // Three of struct iovec, and struct msghdr without an address and without control messages.
            var parts = stackalloc nint[] { (nint)a, first.Length, (nint)b, second.Length, (nint)c, third.Length };
            var message = stackalloc nint[] { 0, 0, (nint)parts, 3, 0, 0, 0 };
            return Result(SendMessage(socket, message, DoNotWait | NoSignal));
        }
    }

    // A call that does not wait cannot be interrupted by a signal.
    private static int Result(nint count) => count >= 0 ? (int)count : -Marshal.GetLastPInvokeError();

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static partial nint Receive(int socket, Span<byte> buffer, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(int socket, ReadOnlySpan<byte> bytes, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint SendMessage(int socket, nint* message, int flags);
}
