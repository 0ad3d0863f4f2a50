using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Metrics;

public sealed class ApiMetricsTests
{
    [Fact]
    public async Task Calls_are_counted_by_method_and_code()
    {
        using var api = await TestApi.StartAsync();
        await api.GetAsync("a");
        await api.KvAsync("Range", new RangeRequest());
        var (_, headers, page) = await api.WebAsync("/metrics");
        Assert.Equal(
            "text/plain; version=0.0.4; charset=utf-8; escaping=underscores", headers.ContentType.ToString());
        const string Range = "grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";
        AssertLine(page, $"grpc_server_started_total{{{Range} 2");
        AssertLine(page, $"grpc_server_handled_total{{grpc_code=\"OK\",{Range} 1");
        AssertLine(page, $"grpc_server_handled_total{{grpc_code=\"InvalidArgument\",{Range} 1");
        AssertLine(page, $"grpc_server_handled_total{{grpc_code=\"DataLoss\",{Range} 0");
        AssertLine(page, "etcd_server_has_leader 1");
        AssertLine(page, "etcd_server_quota_backend_bytes 2.147483648e+09");
        AssertLine(page, $"etcd_server_version{{server_version=\"{TestApi.ServerVersion}\"}} 1");
    }

    [Fact]
    public async Task The_page_has_every_metric_of_etcd_3_7_with_its_type()
    {
        using var api = await TestApi.StartAsync(options => options with { Features = [new("Gate", "BETA", true)] });
        await api.WebAsync("/livez");
        await api.GetAsync("a");
        var page = (await api.WebAsync("/metrics")).Body;

        // docs/guides/monitoring.md lists those of Go's runtime that .NET has no counterpart for. The daemon adds the known peers.
        var missing = Etcd37Records.Lines("metrics/3.7.1.txt")
            .Where(line => !line.StartsWith("go_", StringComparison.Ordinal) && line != "etcd_network_known_peers gauge")
            .Where(line => !page.Contains($"# TYPE {line}\n", StringComparison.Ordinal));
        Assert.True(!missing.Any(), string.Join(", ", missing));
    }

    [Fact]
    public async Task Requests_are_timed_by_type_and_success()
    {
        using var api = await TestApi.StartAsync();

        // The timestamp 0 means none.
        api.Time.Advance(TimeSpan.FromMilliseconds(1));
        await api.PutAsync("a", "1");
        await api.KvAsync("Put", new PutRequest { Key = TestApi.Bytes("a"), Lease = 1 });
        await api.KvAsync("Txn", new TxnRequest());
        await api.KvAsync("Range", new RangeRequest { Key = TestApi.Bytes("a"), Revision = 99 });
        api.Member.MustWaitForReads = true;
        api.Member.Reading = waiter =>
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(3));
            waiter.Ready();
        };
        await api.GetAsync("a");
        api.Member.ReadIndexRefusal = Refusal.LeaderChanged;
        await api.KvAsync("Range", new RangeRequest { Key = TestApi.Bytes("a") });

        // The applier notes a time after the answer, and before the next entry.
        await api.OkAsync("UserList", new AuthUserListRequest());
        var page = (await api.WebAsync("/metrics")).Body;
        const string Name = "etcd_server_request_duration_seconds";
        AssertLine(page, $"{Name}_count{{success=\"true\",type=\"Put\"}} 2");
        AssertLine(page, $"{Name}_count{{success=\"true\",type=\"ReadonlyTxn\"}} 1");
        AssertLine(page, $"{Name}_count{{success=\"false\",type=\"Range\"}} 2");
        AssertLine(page, $"{Name}_bucket{{success=\"true\",type=\"Range\",le=\"0.002\"}} 0");
        AssertLine(page, $"{Name}_bucket{{success=\"true\",type=\"Range\",le=\"0.004\"}} 1");
        AssertLine(page, $"{Name}_bucket{{success=\"true\",type=\"Range\",le=\"8.192\"}} 1");
    }

    [Fact]
    public async Task Responses_of_watches_are_timed()
    {
        using var api = await TestApi.StartAsync();
        var stream = api.Watch();
        for (var i = 0; i < 2; i++)
        {
            stream.Send(new WatchRequest { CreateRequest = new() { Key = TestApi.Bytes("a"), ProgressNotify = true } });
            await stream.NextAsync(WatchResponse.Parser);
        }

        await api.PutAsync("a", "1");
        await stream.NextAsync(WatchResponse.Parser);
        await stream.NextAsync(WatchResponse.Parser);
        var times = api.Member.Watchers.Times;
        Assert.True(SpinWait.SpinUntil(
            () =>
            {
                api.Time.Advance(TimeSpan.FromSeconds(5));
                return !times.ProgressSeconds.IsEmpty && !times.EventSeconds.IsEmpty;
            },
            TimeSpan.FromMinutes(3)));

        var page = (await api.WebAsync("/metrics")).Body;
        const string Loop = "etcd_debugging_server_watch_send_loop_";
        AssertLine(page, $"{Loop}watch_stream_duration_seconds_count 2");
        AssertLine(page, $"{Loop}watch_stream_duration_per_event_seconds_count 2");
        AssertLine(page, $"{Loop}control_stream_duration_seconds_count 2");
    }

    private static void AssertLine(string page, string line) =>
        Assert.Contains($"{line}\n", page, StringComparison.Ordinal);
}
