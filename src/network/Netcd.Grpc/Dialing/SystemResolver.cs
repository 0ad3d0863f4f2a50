using System.Net;
using System.Net.Sockets;
using Netcd.Native;
using Netcd.Native.Sockets;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Asks the system for addresses and names. The framework blocks a thread of the pool for each look-up, even after it
/// is canceled. A silent name server would then hold up every timer, also that of Raft's ticks.
/// </summary>
public static class SystemResolver
{
    private const int RunningMax = 256;

    private static readonly SharedLookups<IPAddress[]> Addresses = new(LookUp, RunningMax);
    private static readonly SharedLookups<string> Names =
        new(static address => Dns.GetHostEntry(address).HostName.TrimEnd('.'), RunningMax);

    /// <summary>Returns the addresses of a name, or the address itself. The caller must not change them.</summary>
    /// <exception cref="SocketException">The name is unknown, or no name server answered.</exception>
    public static Task<IPAddress[]> AddressesAsync(string host, CancellationToken cancellation) =>
        IPAddress.TryParse(host, out var address)
            ? Task.FromResult<IPAddress[]>([address])
            : Addresses.FindAsync(host, cancellation);

    /// <summary>Returns the name of an address, without a dot at its end.</summary>
    /// <exception cref="SocketException">It has no name, or no name server answered.</exception>
    public static Task<string> NameAsync(IPAddress address, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(address);
        return Names.FindAsync(address.ToString(), cancellation);
    }

    /// <summary>Returns the name of an address as a list. The system reports only one.</summary>
    /// <exception cref="SocketException">It has no name, or no name server answered.</exception>
    public static async Task<IReadOnlyList<string>> NamesAsync(IPAddress address, CancellationToken cancellation) =>
        [await NameAsync(address, cancellation)];

    // For the name of this machine, the framework adds the addresses of all its interfaces.
    private static IPAddress[] LookUp(string host) =>
        NativeCalls.AreOn && host.Equals(Dns.GetHostName(), StringComparison.OrdinalIgnoreCase)
            ? NameCalls.AddressesOf(host)
            : Dns.GetHostAddresses(host);
}
