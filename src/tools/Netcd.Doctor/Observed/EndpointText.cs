using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Doctor.Observed;

/// <summary>Compares and cleans endpoints as text.</summary>
public static class EndpointText
{
    /// <summary>Returns the host and the port, so that spellings of one endpoint are equal.</summary>
    public static string Address(string endpoint)
    {
        if (IsSocket(endpoint))
        {
            return endpoint;
        }

        var address = GoUrl.Split(WithoutCredentials(endpoint).Trim()).Address.ToLowerInvariant();
        return address.StartsWith("localhost:", StringComparison.Ordinal) ? "127.0.0.1" + address[9..] : address;
    }

    public static bool IsSocket(string endpoint) =>
        endpoint.StartsWith("unix", StringComparison.Ordinal) && endpoint.Contains(":/", StringComparison.Ordinal);

    /// <summary>Whether others advertise each of a member's client URLs too, as behind a load balancer.</summary>
    public static bool SharesUrls(ListedMember member, IReadOnlyList<ListedMember> list) => member.ClientUrls.Count > 0
        && member.ClientUrls.All(url => list.Any(other => other.Id != member.Id
            && other.ClientUrls.Any(shared => Address(shared) == Address(url))));

    /// <summary>Returns the host, with the brackets of an IPv6 address.</summary>
    public static string Host(string endpoint) =>
        IsSocket(endpoint) ? endpoint[..endpoint.LastIndexOf(':')] : GoUrl.Split(Address(endpoint)).Host;

    /// <inheritdoc cref="EndpointSecrets.Remove"/>
    public static string WithoutCredentials(string url) => EndpointSecrets.Remove(url);
}
