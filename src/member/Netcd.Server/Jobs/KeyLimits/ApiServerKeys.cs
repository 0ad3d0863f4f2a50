using System.Net;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// The keys with which an API server of Kubernetes announces itself. Without them, the Service "kubernetes" has no
/// address, and no pod reaches the API: not even the controllers that would delete a flood of objects.
/// </summary>
internal static class ApiServerKeys
{
    /// <summary>
    /// Any <c>--etcd-prefix</c> may come before the folder. So the name counts too, or a namespace that is called like
    /// one of the folders would have no limits.
    /// </summary>
    public static bool Contains(ReadOnlySpan<byte> key)
    {
        var length = key.LastIndexOf((byte)'/') + 1;
        var folder = key[..length];
        var name = key[length..];
        return name.StartsWith("apiserver-"u8)
                ? folder.EndsWith("/leases/kube-system/"u8) || folder.EndsWith("/peerserverleases/"u8)
            : name.SequenceEqual("kubernetes"u8)
                ? folder.EndsWith("/services/specs/default/"u8) || folder.EndsWith("/services/endpoints/default/"u8)
                    || folder.EndsWith("/endpointslices/default/"u8) || folder.EndsWith("/servicecidrs/"u8)
            : folder.EndsWith("/masterleases/"u8) ? AddressOf(name) is not null

            // The Service has the first address of its network, whose size the key does not tell.
            : folder.EndsWith("/ipaddresses/"u8) && AddressOf(name)?.GetAddressBytes()[^1] % 16 == 1;
    }

    // A lone number would count as an address too.
    private static IPAddress? AddressOf(ReadOnlySpan<byte> name) =>
        (name.Count((byte)'.') == 3 || name.Contains((byte)':')) && IPAddress.TryParse(name, out var address)
            ? address
            : null;
}
