using System.Net;
using DnsClient;
using Netcd.Client.Endpoints;
using SrvRecord = DnsClient.Protocol.SrvRecord;

namespace Netcd.Client;

/// <summary>
/// Looks up DNS SRV records, in which clusters can list their members and endpoints. .NET has no method for this. Uses
/// the name servers, the search list and <c>ndots</c> of /etc/resolv.conf in the same way as Go's resolver.
/// </summary>
/// <example>
/// <code>
/// var records = await new ServiceRecords().LookUpAsync("_etcd-client._tcp.example.org");
/// var options = new EtcdClientOptions { Endpoints = [.. records.Select(one => $"http://{one.Host}:{one.Port}")] };
/// </code>
/// </example>
public sealed class ServiceRecords
{
    private readonly ResolverSettings _settings;

    /// <summary>Uses the system's name servers and search list.</summary>
    public ServiceRecords()
        : this(ResolverSettings.OfSystem())
    {
    }

    /// <param name="nameServers">Name servers to use instead of the system's. No search list applies.</param>
    public ServiceRecords(params IPEndPoint[] nameServers)
        : this(nameServers is [] ? ResolverSettings.OfSystem() : new ResolverSettings { Servers = [.. nameServers] })
    {
    }

    internal ServiceRecords(ResolverSettings settings) => _settings = settings;

    /// <summary>Returns the records of a name, the preferred ones first.</summary>
    /// <exception cref="ServiceRecordException">The name has no SRV records, or no name server answered.</exception>
    public async Task<IReadOnlyList<ServiceRecord>> LookUpAsync(
        string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var failure = new ServiceRecordException($"lookup {name}: no such host");
        foreach (var candidate in _settings.CandidatesOf(name))
        {
            try
            {
                if (Parse(candidate) is { } full)
                {
                    return await AskAsync(name, full, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (ServiceRecordException problem)
            {
                failure = problem;
            }
        }

        throw failure;
    }

    // Returns null for a name that cannot exist, for example one that is too long with a domain of the search list.
    private static DnsString? Parse(string name)
    {
        try
        {
            return DnsString.Parse(name);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    // Asks the servers in their order. The first one that has records, or denies that there are any, decides.
    private async Task<IReadOnlyList<ServiceRecord>> AskAsync(
        string name, DnsString full, CancellationToken cancellationToken)
    {
        ServiceRecordException? failure = null;
        foreach (var server in Enumerable.Repeat(_settings.Servers, _settings.Attempts).SelectMany(static all => all))
        {
            // The client repeats a truncated query over TCP, where an answer has at most 64 KiB.
            var client = new LookupClient(new LookupClientOptions(server)
            {
                UseCache = false, Timeout = _settings.Timeout, Retries = 0, ThrowDnsErrors = false,
            });
            IDnsQueryResponse answer;
            try
            {
                answer = await client.QueryAsync(new DnsQuestion(full, QueryType.SRV), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (DnsResponseException problem)
            {
                cancellationToken.ThrowIfCancellationRequested();
                failure = new ServiceRecordException($"lookup {name}: {problem.Message}", problem);
                continue;
            }

            if (answer.Header.ResponseCode
                is not (DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain))
            {
                failure = new ServiceRecordException($"lookup {name} on {server}: server misbehaving");
                continue;
            }

            ServiceRecord[] records =
            [
                .. answer.Answers.OfType<SrvRecord>()
                    .OrderBy(record => record.Priority).ThenByDescending(record => record.Weight)
                    .Select(record => new ServiceRecord(
                        record.Target.Value.TrimEnd('.'), record.Port, record.Priority, record.Weight)),
            ];
            return records.Length > 0
                ? records
                : throw new ServiceRecordException($"lookup {name} on {server}: no such host");
        }

        throw failure!; // Not null: there is at least one server and one attempt.
    }
}
