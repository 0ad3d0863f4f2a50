using System.Net;
using Netcd.Base;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Networks of name constraints. Like Go, it compares an address only with the nearest network before it. That differs
/// from comparing it with all of them if a CA wrote host bits into a network, as in 10.1.2.3/8.
/// </summary>
internal sealed class NetworkSet
{
    private static readonly KeyComparer Order = KeyComparer.Instance;

    private static readonly Comparer<(byte[] Address, byte[] Mask)> ByAddress = Comparer<(byte[], byte[])>.Create(
        static (left, right) => Order.Compare(left.Item1, right.Item1));

    // For IPv4 and IPv6: the networks by address, without those that lie within the one before.
    private readonly List<(byte[] Address, byte[] Mask)> _short = [];
    private readonly List<(byte[] Address, byte[] Mask)> _long = [];

    public NetworkSet(IEnumerable<(byte[] Address, byte[] Mask)> networks)
    {
        foreach (var network in networks.Order(ByAddress).ThenBy(static one => one.Mask, Order))
        {
            var list = ListOf(network.Address);
            byte[] last = [.. network.Address.Zip(network.Mask, static (part, mask) => (byte)(part | ~mask))];
            if (list.Count == 0 || !Covers(list[^1], network.Address) || !Covers(list[^1], last))
            {
                list.Add(network);
            }
        }
    }

    /// <summary>Returns the network that covers an address, as text; null if none does.</summary>
    public string? Find(IPAddress address)
    {
        var bytes = address.GetAddressBytes();
        var list = ListOf(bytes);
        var place = list.BinarySearch((bytes, []), ByAddress);
        var nearest = place >= 0 ? place : Math.Max(~place - 1, 0);
        return nearest < list.Count && Covers(list[nearest], bytes)
            ? $"{new IPAddress(list[nearest].Address)}/{list[nearest].Mask.Sum(static part => byte.PopCount(part))}"
            : null;
    }

    // An IPv4 address in the form of IPv6 belongs only to networks in that form.
    private static bool Covers((byte[] Address, byte[] Mask) network, byte[] address)
    {
        var (first, wanted) = (Unmapped(network.Address), Unmapped(address));
        return first.Length == wanted.Length && network.Mask[^first.Length..]
            .Select((mask, i) => (first[i] ^ wanted[i]) & mask)
            .All(static difference => difference == 0);
    }

    private static byte[] Unmapped(byte[] address) => NameSyntax.Unmapped(new IPAddress(address)).GetAddressBytes();

    private List<(byte[] Address, byte[] Mask)> ListOf(byte[] address) => address.Length == 4 ? _short : _long;
}
