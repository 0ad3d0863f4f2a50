using System.Globalization;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Limits;

/// <summary>
/// Budgets for the garbage that the whole server makes for one request of a single client, from the socket to the disk
/// and back. They leave room for the timers, which make garbage too.
/// </summary>
public sealed class AllocationBudgetTests(ITestOutputHelper output)
{
    private const int Requests = 1000;
    private const int Watchers = 100;

    private static readonly string Value = new('v', 256);

    [Theory]
    [InlineData("range",       100)]
    [InlineData("put",         2200)]
    [InlineData("transaction", 2400)]
    [InlineData("event",       50)]
    public async Task The_server_keeps_its_budget_of_bytes_for_each(string operation, int budgetBytes)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        using var watch = client.Watch();
        await using var answers = watch.ReadAllAsync().GetAsyncEnumerator();
        var watchers = operation == "event" ? Watchers : 0;
        for (var i = 0; i < watchers; i++)
        {
            await watch.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = V3Client.Bytes("a") } });
            Assert.True(await answers.MoveNextAsync() && answers.Current.Created);
        }

        await client.PutAsync("b", Value);

        // The measurement varies by about 100 KB, which is the whole budget of a thousand ranges.
        var rounds = operation switch { "range" => 10 * Requests, "event" => Requests / 4, _ => Requests };

        // The lowest of some runs counts, because pools grow now and then. The page of metrics makes garbage too.
        var (run, page) = (double.MaxValue, double.MaxValue);
        for (var i = 0; i < 4; i++)
        {
            var start = await AllocatedAsync(server);
            var before = await AllocatedAsync(server);
            await RunAsync(rounds);
            run = Math.Min(run, await AllocatedAsync(server) - before);
            page = Math.Min(page, before - start);
        }

        var bytes = (run - page) / rounds / Math.Max(1, watchers);
        output.WriteLine($"{operation}: {bytes:f0} bytes");
        Assert.True(bytes <= budgetBytes, $"{operation}: {bytes:f0} bytes, budget {budgetBytes}");

        async Task RunAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                await CallAsync(client, operation);
                for (var left = watchers; left > 0; left--)
                {
                    Assert.True(await answers.MoveNextAsync() && answers.Current.Events.Count == 1);
                }
            }
        }
    }

    private static Task CallAsync(V3Client client, string operation)
    {
        var key = V3Client.Bytes("b");
        return operation switch
        {
            "range" => client.RangeAsync(new RangeRequest { Key = key }),
            "transaction" => client.TxnAsync(new TxnRequest
            {
                Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, Result = Compare.Types.CompareResult.Greater } },
                Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = V3Client.Bytes(Value) } } },
                Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
            }),
            _ => client.PutAsync("a", Value),
        };
    }

    private static async Task<double> AllocatedAsync(EtcdServer server)
    {
        const string Name = "go_memstats_alloc_bytes_total ";
        using var http = new HttpClient();
        var page = await http.GetStringAsync(new Uri($"{server.ClientUrl}/metrics"));
        var line = page.Split('\n').Single(line => line.StartsWith(Name, StringComparison.Ordinal));
        return double.Parse(line[Name.Length..], CultureInfo.InvariantCulture);
    }
}
