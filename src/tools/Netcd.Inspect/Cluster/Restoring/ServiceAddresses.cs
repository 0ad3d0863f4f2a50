using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Keeps two services from having the same cluster IP or node port.</summary>
internal static class ServiceAddresses
{
    // The largest range that an API server keeps in a bitmap has 2^20 addresses.
    private const int OffsetMax = 1 << 24;

    private static readonly string[] Ranges = ["servicenodeports", "serviceips", "secondaryserviceips"];

    /// <summary>Refuses services whose addresses belong to another one.</summary>
    public static async Task CheckAsync(LiveCluster live, List<RestoreStep> services, RestoreRules rules)
    {
        var users = new Dictionary<string, RegistryPlace>(StringComparer.Ordinal);
        await foreach (var key in live.ReadAlikeAsync(services[0].Item))
        {
            Add(SavedObject.At(key, services[0].Item.Prefix, live.Kinds));
        }

        foreach (var step in services)
        {
            if (Of(step.Item).FirstOrDefault(users.ContainsKey) is { } address)
            {
                step.Skip(RestoreOutcome.Refused, VisibleText.Of(
                    $"its IP or node port {address} now belongs to {users[address].Namespace}/{users[address].Name}. "
                    + $"Create it with a free address from the output of k8s export -n {step.Item.Place.Namespace} "
                    + $"--rev={rules.RevisionOf(step.Item)}, with the same source"));
            }
            else
            {
                Add(step.Item);
            }
        }

        void Add(SavedObject? service)
        {
            foreach (var address in service is null ? [] : Of(service))
            {
                users[address] = service!.Place; // It has addresses.
            }
        }
    }

    /// <summary>
    /// Sets the bits of the addresses in the API server's bitmaps, as it does when it creates a service. It repairs
    /// them itself only every three minutes, and could give an address away until then.
    /// </summary>
    public static async Task ReserveAsync(
        IRestoreTarget target, List<SavedObject> services, KindTable kinds, CancellationToken cancellation)
    {
        var addresses = services.SelectMany(Of).ToList();
        foreach (var range in Ranges)
        {
            var key = Encoding.UTF8.GetBytes($"{services[0].Prefix}/ranges/{range}");
            var isDone = false;
            while (!isDone)
            {
                isDone = await target.Reader.FindAsync(key, 0, cancellation) is not { } stored
                    || WithBits(stored, addresses, kinds) is not { } value
                    || await target.TryReplaceAsync(stored, value, cancellation);
            }
        }
    }

    private static IEnumerable<string> Of(SavedObject service)
    {
        var spec = service.Read()["spec"];
        return spec["clusterIPs"].Items.Append(spec["clusterIP"]).Append(spec["healthCheckNodePort"])
            .Concat(spec["ports"].Items.Select(port => port["nodePort"]))
            .Select(address => address.Text).Where(text => text is not ("" or "0" or "None"));
    }

    // Returns null if no bit is missing.
    private static byte[]? WithBits(StoredKey stored, List<string> addresses, KindTable kinds)
    {
        var read = ObjectReader.Read(stored.Value, kinds);
        var data = new ObjectPart(read?.Content)["data"].Text;
        var bytes = new byte[data.Length];
        if (read is not { IsKnownKind: true, Content: { } content }
            || !Convert.TryFromBase64String(data, bytes, out var length))
        {
            return null;
        }

        var range = new ObjectPart(content)["range"].Text;
        var before = Number(bytes.AsSpan(0, length));
        var after = addresses.Select(address => OffsetOf(address, range))
            .Where(offset => offset >= 0 && offset < OffsetMax)
            .Aggregate(before, (bits, offset) => bits | (BigInteger.One << (int)offset));
        content["data"] = Convert.ToBase64String(after.ToByteArray(isUnsigned: true, isBigEndian: true));
        return after == before ? null : ObjectWriter.Write(content, read.Encoding, kinds);
    }

    // Negative if the address is not in the range. The bits of a network begin after its own address.
    private static BigInteger OffsetOf(string address, string range)
    {
        if (int.TryParse(address, CultureInfo.InvariantCulture, out var port))
        {
            return range.Split('-') is [var low, var high]
                && int.TryParse(low, CultureInfo.InvariantCulture, out var first)
                && int.TryParse(high, CultureInfo.InvariantCulture, out var last) && port <= last ? port - first : -1;
        }

        return IPNetwork.TryParse(range, out var network) && IPAddress.TryParse(address, out var ip)
            && network.Contains(ip)
            ? Number(ip.GetAddressBytes()) - Number(network.BaseAddress.GetAddressBytes()) - 1
            : -1;
    }

    private static BigInteger Number(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
