using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Netcd.Native.Sockets;

/// <summary>Looks up names with libc's getaddrinfo. The layouts are those of Linux on x64 and arm64.</summary>
public static unsafe partial class NameCalls
{
    private const int Inet = 2;
    private const int Inet6 = 10;
    private const int StreamSocket = 1;

    /// <summary>Returns the addresses of a name. It blocks until they are known.</summary>
    /// <exception cref="SocketException">The name is unknown, or no name server answered.</exception>
    public static IPAddress[] AddressesOf(string name)
    {
        var wanted = new AddressInfo { SocketType = StreamSocket };
        if (GetAddressInfo(name, 0, &wanted, out var first) != 0)
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        var addresses = new List<IPAddress>();
        for (var entry = first; entry is not null; entry = entry->Next)
        {
            // sockaddr_in has the address at 4. sockaddr_in6 has it at 8, and the zone after it.
            var socket = entry->Address;
            if (entry->Family is Inet or Inet6)
            {
                addresses.Add(entry->Family == Inet
                    ? new IPAddress(new ReadOnlySpan<byte>(socket + 4, 4))
                    : new IPAddress(new ReadOnlySpan<byte>(socket + 8, 16), *(uint*)(socket + 24)));
            }
        }

        FreeAddressInfo(first);
        return [.. addresses];
    }

    [LibraryImport("libc", EntryPoint = "getaddrinfo", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetAddressInfo(string name, nint service, AddressInfo* wanted, out AddressInfo* first);

    [LibraryImport("libc", EntryPoint = "freeaddrinfo")]
    private static partial void FreeAddressInfo(AddressInfo* first);

    [StructLayout(LayoutKind.Explicit, Size = 48)]
    private struct AddressInfo
    {
        [FieldOffset(4)]
        public int Family;

        [FieldOffset(8)]
        public int SocketType;

        [FieldOffset(24)]
        public byte* Address;

        [FieldOffset(40)]
        public AddressInfo* Next;
    }
}
