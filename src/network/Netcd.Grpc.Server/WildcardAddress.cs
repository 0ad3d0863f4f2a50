using System.Net;
using System.Net.Sockets;

namespace Netcd.Grpc.Server;

/// <summary>
/// In a listen address, <c>0.0.0.0</c>, <c>[::]</c> and a missing host all mean every IPv4 and IPv6 address of the
/// machine, as in Go's net.Listen.
/// </summary>
public static class WildcardAddress
{
    /// <summary>
    /// Returns the address to bind. A socket for <see cref="IPAddress.IPv6Any"/> must also accept IPv4.
    /// </summary>
    public static IPAddress Widen(IPAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        address = Plain(address);
        return !IsAny(address) ? address
            : Socket.OSSupportsIPv6 ? IPAddress.IPv6Any
            : IPAddress.Any;
    }

    /// <summary>Whether the address means all addresses.</summary>
    public static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>
    /// Converts an IPv4 address that an IPv6 socket reports as <c>::ffff:10.0.0.1</c> to its IPv4 form.
    /// </summary>
    public static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <inheritdoc cref="Plain(IPAddress)"/>
    public static EndPoint? Plain(EndPoint? remote) =>
        remote is IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped
            ? new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port)
            : remote;
}
