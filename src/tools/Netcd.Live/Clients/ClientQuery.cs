using Google.Protobuf;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Proto.Insight;

namespace Netcd.Live.Clients;

/// <summary>A question to members of netcd about their clients. It leaves out the connections that ask it.</summary>
/// <param name="Sample">How long the members count.</param>
/// <param name="Limit">The most clients of each member; 0 for as many as a member gives.</param>
/// <param name="Order">Which clients come first.</param>
public sealed record ClientQuery(TimeSpan Sample, int Limit, ClientsRequest.Types.Order Order)
{
    private const string Method = "/netcdpb.Insight/Clients";

    public static readonly TimeSpan SampleMax = TimeSpan.FromMinutes(1);

    // One for the whole process, whose other connections to a member may ask too.
    private static readonly ulong Asker = (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    /// <summary>The orders by the names that users give them.</summary>
    public static IReadOnlyDictionary<string, ClientsRequest.Types.Order> Orders { get; } =
        Enum.GetValues<ClientsRequest.Types.Order>()
            .ToDictionary(static one => $"{one}".ToLowerInvariant(), StringComparer.Ordinal);

    /// <summary>Returns what a client is sorted by, largest first.</summary>
    public (double, double) Rank(SeenClient client) => (
        Order switch
        {
            ClientsRequest.Types.Order.Writes => client.Writes,
            ClientsRequest.Types.Order.Bytes => client.ReceivedBytes + client.SentBytes,
            ClientsRequest.Types.Order.Watchers => client.Watchers,
            ClientsRequest.Types.Order.Lag => client.Lag,
            _ => client.Requests,
        },
        client.ReceivedBytes + client.SentBytes);

    /// <summary>Asks one member, and throws the client's errors.</summary>
    internal async Task<MemberClients> AskAsync(EtcdClient client, string endpoint, CancellationToken cancellation)
    {
        var request = new ClientsRequest
        {
            SampleMillis = Math.Max(1, (long)Sample.TotalMilliseconds),
            Limit = Limit,
            Order = Order,
            Asker = Asker,
        };
        var response = ClientsResponse.Parser.ParseFrom(
            await client.CallAsync(Method, request.ToByteArray(), isRepeatable: true, cancellation));
        var seconds = Math.Max(1, response.SampleMicros) / 1e6;
        return new MemberClients(EndpointText.WithoutCredentials(endpoint))
        {
            MemberId = response.Header?.MemberId ?? 0,
            Name = response.MemberName,
            Seconds = seconds,
            Clients = [.. response.Clients.Select(one => Read(one, seconds))],
            More = response.More,
            Uncounted = response.UncountedConnections,
        };
    }

    private static SeenClient Read(ClientUsage client, double seconds) => new()
    {
        Address = client.Address,
        Certificate = client.Certificate,
        User = client.User,
        Agent = client.Agent,
        ClosedConnections = client.ClosedConnections,
        AgeSeconds = client.AgeMillis / 1e3,
        Requests = Math.Round(client.Requests / seconds, 2),
        Writes = Math.Round(client.Writes / seconds, 2),
        ReceivedBytes = Math.Round(client.ReceivedBytes / seconds),
        SentBytes = Math.Round(client.SentBytes / seconds),
        Watchers = client.Watchers,
        SlowWatchers = client.SlowWatchers,
        Lag = client.Lag,
    };
}
