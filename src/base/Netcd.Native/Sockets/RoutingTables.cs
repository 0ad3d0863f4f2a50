using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Native.Sockets;

/// <summary>
/// Reads the kernel's routes and addresses with rtnetlink(7). The framework cannot open such a socket, and /proc does
/// not show a route's source address.
/// </summary>
public static partial class RoutingTables
{
    private const int FamilyNetlink = 16;
    private const int RawAndCloseOnExec = 3 | 0x80000;
    private const ushort GetAddresses = 22;
    private const ushort GetRoutes = 26;
    private const ushort RequestOfAll = 0x301;
    private const ushort TypeError = 2;
    private const ushort TypeDone = 3;
    private const int HeaderBytes = 16;

    // The kernel's packets are no longer than this.
    private const int PacketBytesMax = 32 * 1024;

    /// <summary>Returns each route as a struct rtmsg with its attributes.</summary>
    /// <exception cref="Win32Exception">The system refuses.</exception>
    public static IEnumerable<byte[]> Routes() => Dump(GetRoutes);

    /// <summary>Returns each address as a struct ifaddrmsg with its attributes.</summary>
    /// <exception cref="Win32Exception">The system refuses.</exception>
    public static IEnumerable<byte[]> Addresses() => Dump(GetAddresses);

    private static IEnumerable<byte[]> Dump(ushort question)
    {
        var socket = Open(FamilyNetlink, RawAndCloseOnExec, 0);
        using var owner = socket >= 0 ? new SafeFileHandle(socket, ownsHandle: true) : throw new Win32Exception();

        // struct nlmsghdr: length, type, flags, sequence, sender. The family after it is 0, which means all.
        var request = new byte[HeaderBytes + 4];
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request.AsSpan(4), question);
        MemoryMarshal.Write(request.AsSpan(6), RequestOfAll);
        Checked(SocketCalls.Send(socket, request));

        // The kernel makes each packet during the call before, so there is no need to wait.
        var packet = new byte[PacketBytesMax];
        while (true)
        {
            var end = Checked(SocketCalls.Receive(socket, packet));
            for (int at = 0, length; at < end; at += (length + 3) & ~3)
            {
                length = BitConverter.ToInt32(packet, at);
                switch (BitConverter.ToUInt16(packet, at + 4))
                {
                    case TypeDone:
                        yield break;
                    case TypeError:
                        throw new Win32Exception(-BitConverter.ToInt32(packet, at + HeaderBytes));
                    default:
                        yield return packet[(at + HeaderBytes)..(at + length)];
                        break;
                }
            }
        }
    }

    private static int Checked(int count) => count > 0 ? count : throw new Win32Exception(-count);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int Open(int family, int type, int protocol);
}
