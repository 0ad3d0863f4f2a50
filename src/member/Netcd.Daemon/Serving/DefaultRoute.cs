using System.ComponentModel;
using System.Net;
using Netcd.Native.Sockets;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Finds this machine's address on the default route. It makes the same choice as etcd, because the address becomes
/// part of the member's id. Source: etcd's pkg/netutil/routes_linux.go.
/// </summary>
internal static class DefaultRoute
{
    private const byte Version4 = 2;
    private const byte Version6 = 10;
    private const byte MainTable = 254;

    // struct rtmsg starts with the family and the length of the destination's prefix, and has the table at offset 4.
    private const int RouteBytes = 12;
    private const ushort RouteInterface = 4;
    private const ushort RouteSource = 7;

    // struct ifaddrmsg starts with the family, and has the interface at offset 4. On a point-to-point link, the first
    // attribute is the address of the other end.
    private const int AddressBytes = 8;
    private const ushort AddressOfLink = 1;
    private const ushort AddressLocal = 2;

    /// <summary>Returns null if there is no default route with an address.</summary>
    /// <exception cref="Win32Exception">The system does not show its routes.</exception>
    public static IPAddress? FindAddress() => AddressOf(RoutingTables.Routes(), RoutingTables.Addresses());

    /// <summary>
    /// Returns the source of the last default route, or else the first address of its interface. IPv4 comes first.
    /// </summary>
    internal static IPAddress? AddressOf(IEnumerable<byte[]> routes, IEnumerable<byte[]> addresses)
    {
        var defaults = routes.Where(static route => route is [_, 0, _, _, MainTable, ..]).ToList();
        foreach (var family in new[] { Version4, Version6 })
        {
            if (defaults.FindLast(route => route[0] == family) is not { } route
                || Attribute(route, RouteBytes, RouteInterface) is not { } link)
            {
                continue;
            }

            var found = Attribute(route, RouteBytes, RouteSource)
                ?? addresses.Where(one => one[0] == family && one.AsSpan(4, 4).SequenceEqual(link))
                    .Select(static one =>
                        Attribute(one, AddressBytes, AddressLocal) ?? Attribute(one, AddressBytes, AddressOfLink))
                    .FirstOrDefault();
            if (found is not null)
            {
                return new IPAddress(found);
            }
        }

        return null;
    }

    // An attribute has two bytes each for its length and its type, then its value, padded to four bytes.
    private static byte[]? Attribute(byte[] message, int at, ushort type)
    {
        while (at + 4 <= message.Length && BitConverter.ToUInt16(message, at) is >= 4 and var length)
        {
            if (BitConverter.ToUInt16(message, at + 2) == type)
            {
                return message[(at + 4)..(at + length)];
            }

            at += (length + 3) & ~3;
        }

        return null;
    }
}
