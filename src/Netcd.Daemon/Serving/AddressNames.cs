using System.Net;
using System.Net.Sockets;
using DnsClient;
using Netcd.Grpc.Dialing;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Looks up all names of an address, for example those of a pod behind two services. The framework returns only one of
/// them.
/// </summary>
internal static class AddressNames
{
    private static readonly Lazy<LookupClient> NameServers = new(static () => new LookupClient());

    public static async Task<IReadOnlyList<string>> FindAsync(IPAddress address, CancellationToken cancellation)
    {
        var names = await InFileAsync("/etc/hosts", address, cancellation);
        names = names.Count > 0 ? names : await InDnsAsync(address, cancellation);
        return names.Count > 0 ? names : await OfSystemAsync(address, cancellation);
    }

    /// <summary>Returns the names of an address in a hosts file, from all its lines.</summary>
    internal static async Task<IReadOnlyList<string>> InFileAsync(
        string file, IPAddress address, CancellationToken cancellation)
    {
        var names = new List<string>();
        try
        {
            foreach (var line in await File.ReadAllLinesAsync(file, cancellation))
            {
                var words = line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
                if (words.Length > 1 && IPAddress.TryParse(words[0], out var listed) && listed.Equals(address))
                {
                    names.AddRange(words[1..]);
                }
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // Small container images have no hosts file.
        }

        return names;
    }

    private static async Task<IReadOnlyList<string>> InDnsAsync(IPAddress address, CancellationToken cancellation)
    {
        try
        {
            var answer = await NameServers.Value.QueryReverseAsync(address, cancellation);
            return [.. answer.Answers.PtrRecords().Select(static record => record.PtrDomainName.Value.TrimEnd('.'))];
        }
        catch (Exception problem) when (problem is DnsResponseException or InvalidOperationException)
        {
            // No name server answered, or none is configured.
            return [];
        }
    }

    private static async Task<IReadOnlyList<string>> OfSystemAsync(IPAddress address, CancellationToken cancellation)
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
}
