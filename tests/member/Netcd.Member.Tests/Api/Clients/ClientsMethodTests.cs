using System.Net;
using Netcd.Api.Clients;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Grpc.Counting;
using Netcd.Grpc.Server.Usage;
using Netcd.Proto.Insight;
using Netcd.TestKit;
using Order = Netcd.Proto.Insight.ClientsRequest.Types.Order;

namespace Netcd.Api.Tests.Clients;

public sealed class ClientsMethodTests
{
    private const string Path = "/netcdpb.Insight/Clients";

    private readonly OpenConnections _connections = new();

    [Fact]
    public void A_sample_counts_only_its_own_time_and_adds_up_closed_connections_by_host_and_name()
    {
        var (old, gone) = (Open("10.0.0.1:1", "old", requests: 1000), Open("10.0.0.2:1", "job", requests: 1000));
        _connections.Remove(Open("10.0.0.3:1", "before", requests: 1000));
        using var sample = _connections.TryBeginSample()!;
        old.CountRequest();
        gone.CountRequest();
        _connections.Remove(gone);
        _connections.Remove(Open("10.0.0.2:2", "job", requests: 4));
        _connections.Remove(Open("10.0.0.2:3", "other", requests: 3));
        Open("[::1]:4", "new", requests: 2);
        Open("10.0.0.9:1", "asks", requests: 9).Asker = 7;

        Assert.Equal(
            [("10.0.0.2", "job", 2L, 5L), ("10.0.0.2", "other", 1, 3), ("[::1]:4", "new", 0, 2), ("10.0.0.1:1", "old", 0, 1)],
            Respond(new ClientsRequest { Asker = 7 }, sample).Clients.Select(one => (one.Address, one.Certificate, one.ClosedConnections, one.Requests)));
    }

    [Theory]
    [InlineData(Order.Requests, "reads")]
    [InlineData(Order.Writes,   "writes")]
    [InlineData(Order.Bytes,    "lists")]
    public void The_limit_keeps_the_first_in_the_order(Order order, string first)
    {
        using var sample = _connections.TryBeginSample()!;
        Open("10.0.0.1:1", "lists", requests: 1).CountSent(1 << 20);
        Open("10.0.0.1:2", "reads", requests: 9);
        Open("10.0.0.1:3", "writes", requests: 1).CountWrite();
        var response = Respond(new ClientsRequest { Limit = 1, Order = order }, sample);
        Assert.Equal((first, 2L), (Assert.Single(response.Clients).Certificate, response.More));
    }

    [Fact]
    public void A_sample_counts_a_limited_number_of_new_connections_and_a_response_has_a_limit_too()
    {
        using var sample = _connections.TryBeginSample()!;
        for (var i = 0; i < ConnectionSample.SampledOpeningsMax + 5; i++)
        {
            Open("10.0.0.1:1", new string('n', i == 0 ? 5000 : 1), requests: i == 0 ? 1 : 0);
        }

        var response = Respond(new ClientsRequest(), sample);
        Assert.Equal((10_000, ConnectionSample.SampledOpeningsMax - 10_000L, 5L), (response.Clients.Count, response.More, sample.Uncounted));
        Assert.Equal(new string('n', 256) + "...", response.Clients[0].Certificate);
    }

    [Theory]
    [InlineData(0,      0,  0)]
    [InlineData(60_001, 0,  0)]
    [InlineData(1,      -1, 0)]
    [InlineData(1,      0,  99)]
    public async Task Invalid_requests_are_refused(long milliseconds, long limit, int order)
    {
        using var api = await TestApi.StartAsync();
        var result = await api.CallAsync(Path, new ClientsRequest { SampleMillis = milliseconds, Limit = limit, Order = (Order)order });
        Assert.Equal(StatusCode.InvalidArgument, result.Status.Code);
    }

    [Fact]
    public async Task Too_many_samples_at_once_are_refused_until_one_has_ended()
    {
        using var api = await TestApi.StartAsync(options => options with { Connections = _connections });
        var samples = Enumerable.Range(0, OpenConnections.SamplesMax).Select(_ => _connections.TryBeginSample()!).ToList();
        var request = new ClientsRequest { SampleMillis = 1 };
        Assert.Equal(ErrorTable.For(Refusal.TooManyRequests), (await api.CallAsync(Path, request)).Status);

        samples[0].Dispose();
        var call = api.CallAsync(Path, request);
        await Eventually.TrueAsync(() =>
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(1));
            return call.IsCompleted;
        });
        Assert.Equal(Status.OK, (await call).Status);
        Assert.NotNull(_connections.TryBeginSample());
    }

    private static ClientsResponse Respond(ClientsRequest request, ConnectionSample sample) =>
        new ClientTable(request, [], TimeProvider.System).Respond(sample.End());

    private ConnectionUsage Open(string address, string name, int requests)
    {
        var connection = new ConnectionUsage { Address = IPEndPoint.Parse(address), Certificate = name };
        _connections.Add(connection);
        for (var i = 0; i < requests; i++)
        {
            connection.CountRequest();
        }

        return connection;
    }
}
