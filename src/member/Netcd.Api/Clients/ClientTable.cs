using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using Netcd.Api.Watch;
using Netcd.Grpc.Counting;
using Netcd.Grpc.Server.Usage;
using Netcd.Proto.Insight;
using Netcd.Store.Watch.Events;
using Order = Netcd.Proto.Insight.ClientsRequest.Types.Order;

namespace Netcd.Api.Clients;

/// <summary>Joins the counts of connections with their watchers, and picks the first in a request's order.</summary>
internal sealed class ClientTable
{
    private const int RowsMax = 10_000;

    // A name may be as long as a certificate or a key.
    private const int NameLengthMax = 256;

    private readonly ClientsRequest _request;
    private readonly TimeProvider _time;
    private readonly Dictionary<object, (long Watchers, long Slow, long Lag)> _watchers = [];

    public ClientTable(ClientsRequest request, IEnumerable<StreamLag> streams, TimeProvider time)
    {
        (_request, _time) = (request, time);
        foreach (var stream in streams)
        {
            if (stream.Sink is ApiWatchCall call)
            {
                ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_watchers, call.Usage, out _);
                sum.Watchers += stream.Watchers;
                sum.Slow += stream.SlowWatchers;
                sum.Lag = Math.Max(sum.Lag, stream.Revisions);
            }
        }
    }

    /// <summary>A Unix socket has no address.</summary>
    public static string AddressOf(EndPoint? address) => address is IPEndPoint ? $"{address}" : "local";

    public ClientsResponse Respond(IEnumerable<(ConnectionUsage Connection, UsageCounts Counts)> connections)
    {
        List<Row> rows = [];
        Dictionary<(string Host, string Certificate, string User), int> closed = [];
        foreach (var (connection, counts) in connections)
        {
            if (_request.Asker != 0 && connection.Asker == _request.Asker)
            {
                continue;
            }

            if (!connection.IsClosed)
            {
                rows.Add(new Row(connection, counts, 0, _watchers.GetValueOrDefault(connection)));
                continue;
            }

            var group = (HostOf(connection), connection.Certificate, UserOf(connection));
            if (closed.TryGetValue(group, out var at))
            {
                rows[at] = rows[at] with { Counts = rows[at].Counts.Plus(counts), Closed = rows[at].Closed + 1 };
            }
            else
            {
                closed[group] = rows.Count;
                rows.Add(new Row(connection, counts, 1, default));
            }
        }

        var limit = _request.Limit is 0 or > RowsMax ? RowsMax : (int)_request.Limit;
        var response = new ClientsResponse { More = Math.Max(0, rows.Count - limit) };
        response.Clients.AddRange(rows.OrderByDescending(Rank).Take(limit).Select(Describe));
        return response;
    }

    private static string HostOf(ConnectionUsage connection) =>
        connection.Address is IPEndPoint address ? $"{address.Address}" : AddressOf(null);

    private static string UserOf(ConnectionUsage connection) => Encoding.UTF8.GetString(connection.User ?? []);

    // Encoding replaces half of a surrogate pair.
    private static string Short(string name) => name.Length <= NameLengthMax
        ? name
        : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name[..NameLengthMax])) + "...";

    private (long, long, long) Rank(Row row)
    {
        var bytes = row.Counts.ReceivedBytes + row.Counts.SentBytes;
        return _request.Order switch
        {
            Order.Writes => (row.Counts.Writes, row.Counts.Requests, bytes),
            Order.Bytes => (bytes, row.Counts.Requests, 0),
            Order.Watchers => (row.Watch.Watchers, row.Watch.Lag, bytes),
            Order.Lag => (row.Watch.Lag, row.Watch.Watchers, bytes),
            _ => (row.Counts.Requests, bytes, row.Watch.Watchers),
        };
    }

    private ClientUsage Describe(Row row) => new()
    {
        Address = row.Closed > 0 ? HostOf(row.Connection) : AddressOf(row.Connection.Address),
        Certificate = Short(row.Connection.Certificate),
        User = Short(UserOf(row.Connection)),
        Agent = row.Connection.Agent ?? "",
        ClosedConnections = row.Closed,
        AgeMillis = row.Closed > 0 ? 0 : (long)_time.GetElapsedTime(row.Connection.OpenedAt).TotalMilliseconds,
        Requests = row.Counts.Requests,
        Writes = row.Counts.Writes,
        ReceivedBytes = row.Counts.ReceivedBytes,
        SentBytes = row.Counts.SentBytes,
        Watchers = row.Watch.Watchers,
        SlowWatchers = row.Watch.Slow,
        Lag = row.Watch.Lag,
    };

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Row(
        ConnectionUsage Connection, UsageCounts Counts, long Closed, (long Watchers, long Slow, long Lag) Watch);
}
