using System.Globalization;
using System.Net;
using System.Numerics;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Tour;

/// <summary>
/// A range of node ports or service addresses. The API server marks each allocated one with a bit. The bits form one
/// big-endian number, whose bit 0 stands for the lowest port or the first usable address.
/// </summary>
public sealed record AllocatedRange(string Range, long Taken, IReadOnlyList<string> First)
{
    private const int FirstMax = 8;

    /// <param name="allocation">An object of the kind RangeAllocation.</param>
    public static AllocatedRange? Read(ObjectPart allocation)
    {
        var range = allocation["range"].Text;
        var data = new byte[allocation["data"].Text.Length];
        if (!Convert.TryFromBase64String(allocation["data"].Text, data, out var length))
        {
            return null;
        }

        var taken = 0L;
        var first = new List<string>();
        for (var index = 0; index < length; index++)
        {
            var bits = data[length - 1 - index];
            taken += BitOperations.PopCount(bits);
            for (var bit = 0; bit < 8 && first.Count < FirstMax; bit++)
            {
                if ((bits >> bit & 1) != 0)
                {
                    first.Add(Item(range, (index * 8) + bit));
                }
            }
        }

        return new AllocatedRange(range, taken, first);
    }

    private static string Item(string range, int offset)
    {
        if (IPNetwork.TryParse(range, out var network))
        {
            // The network's own address is never allocated.
            var address = new BigInteger(network.BaseAddress.GetAddressBytes(), isUnsigned: true, isBigEndian: true);
            var bytes = new byte[network.BaseAddress.GetAddressBytes().Length];
            var sum = (address + offset + 1).ToByteArray(isUnsigned: true, isBigEndian: true);
            if (sum.Length <= bytes.Length)
            {
                sum.CopyTo(bytes, bytes.Length - sum.Length);
                return new IPAddress(bytes).ToString();
            }
        }

        return int.TryParse(range.Split('-')[0], CultureInfo.InvariantCulture, out var port)
            ? $"{port + offset}"
            : $"+{offset}";
    }
}
