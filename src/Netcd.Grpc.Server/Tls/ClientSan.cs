using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Base.GoSyntax;
using Netcd.Grpc.Dialing;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// Checks that a client's certificate is valid for the address from which it connects. etcd requires this of its peers
/// (<c>client/pkg/transport/listener_tls.go</c>). Addresses are compared directly, and names are resolved through DNS
/// in both directions.
/// </summary>
/// <param name="namesOf">Looks up the names of an address; null uses the one name that the system returns.</param>
internal sealed class ClientSan(Func<IPAddress, CancellationToken, Task<IReadOnlyList<string>>>? namesOf)
{
    /// <summary>Returns the reason why the certificate is not valid for the address; null if it is.</summary>
    public async Task<string?> RefuseAsync(
        X509Certificate2 certificate, EndPoint? remote, CancellationToken cancellation)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        var dnsNames = names?.EnumerateDnsNames().ToArray() ?? [];
        var addresses = names?.EnumerateIPAddresses().ToArray() ?? [];
        if (remote is not IPEndPoint { Address: var address } || (dnsNames.Length == 0 && addresses.Length == 0))
        {
            return null;
        }

        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        if (addresses.Contains(address))
        {
            return null;
        }

        if (dnsNames.Length == 0)
        {
            return $"x509: certificate is valid for {string.Join<IPAddress>(", ", addresses)}, not {address}";
        }

        return await IsNamedAsync(address, dnsNames, cancellation)
            ? null
            : $"tls: \"{address}\" does not match any of DNSNames [{string.Join(' ', dnsNames.Select(GoText.Quote))}]";
    }

    private async Task<bool> IsNamedAsync(
        IPAddress address, string[] dnsNames, CancellationToken cancellation)
    {
        var found = await (namesOf ?? ReverseAsync)(address, cancellation);
        foreach (var name in dnsNames)
        {
            var isWildcard = name.StartsWith("*.", StringComparison.Ordinal);
            if (found.Any(one => isWildcard ? one.EndsWith(name[1..], StringComparison.Ordinal) : one == name))
            {
                return true;
            }

            if (!isWildcard && (await ForwardAsync(name, cancellation)).Contains(address))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<IReadOnlyList<string>> ReverseAsync(IPAddress address, CancellationToken cancellation)
    {
        try
        {
            return [await SystemResolver.NameAsync(address, cancellation)];
        }
        catch (SocketException)
        {
            return [];
        }
    }

    private static async Task<IPAddress[]> ForwardAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return await SystemResolver.AddressesAsync(name, cancellation);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
