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
    // DnsClient waits seconds for a name server that is down, which the system notices at once. So after this time,
    // the system is asked too.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(100);

    // As in Go, the servers are asked in their order, and the first answer decides.
    private static readonly Lazy<LookupClient> NameServers = new(static () => new LookupClient(new LookupClientOptions
    {
        UseRandomNameServer = false, UseCache = false, ContinueOnDnsError = false, ContinueOnEmptyResponse = false,
    }));

    public static async Task<IReadOnlyList<string>> FindAsync(IPAddress address, CancellationToken cancellation) =>
        await InFileAsync("/etc/hosts", address, cancellation) is { Count: > 0 } names
            ? names
            : await FirstAsync(InDnsAsync(address, cancellation), () => OfSystemAsync(address, cancellation));

    /// <summary>Returns the first of the two answers that has a name.</summary>
    internal static async Task<IReadOnlyList<string>> FirstAsync(
        Task<IReadOnlyList<string>> inDns, Func<Task<IReadOnlyList<string>>> ofSystem)
    {
        await ((Task)inDns).WaitAsync(HeadStart).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (inDns.IsCompleted && await inDns is { Count: > 0 } all)
        {
            return all;
        }

        await foreach (var answer in Task.WhenEach(inDns, ofSystem()))
        {
            if (await answer is { Count: > 0 } names)
            {
                return names;
            }
        }

        return [];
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
