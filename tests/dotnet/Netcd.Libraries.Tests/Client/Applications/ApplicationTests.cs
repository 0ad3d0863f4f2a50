using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Proto.EtcdServer;
using Netcd.Testing;
using Netcd.TestKit;
using NSubstitute;

namespace Netcd.Client.Tests.Applications;

/// <summary>The client among the parts of an application: container, mocks, tracing and health checks.</summary>
public sealed class ApplicationTests
{
    [Fact]
    public async Task A_mock_answers_reads_locks_and_transactions()
    {
        var client = Substitute.For<IEtcdClient>();
        client.Kv.GetStringAsync("greeting").Returns("hello");
        client.Kv.TxnAsync(Arg.Any<TxnRequest>()).Returns(new TxnResponse { Succeeded = true });

        await using (await client.LockAsync("jobs"))
        {
            Assert.Equal("hello", await client.Kv.GetStringAsync("greeting"));
            Assert.True((await client.Kv.Txn().Then(Op.Delete("a")).CommitAsync()).Succeeded);
            await Stm.RunAsync(client, stm => Task.Run(() => stm.Put("b", "v")));
        }

        await client.Kv.Received(1).TxnAsync(Arg.Is<TxnRequest>(one => one.Success[0].RequestPut != null));
    }

    [Theory]
    [InlineData(typeof(EtcdClient), "CallAsync OpenStreamAsync")]
    [InlineData(typeof(KvClient), "Txn")]
    [InlineData(typeof(LeaseClient), "")]
    [InlineData(typeof(WatchClient), "")]
    [InlineData(typeof(ClusterClient), "")]
    [InlineData(typeof(MaintenanceClient), "")]
    [InlineData(typeof(AuthClient), "")]
    public void The_interface_has_the_calls_of_its_class(Type type, string others) => Assert.Equal(
        others,
        string.Join(' ', type.GetMethods().Where(one => one.DeclaringType == type).Select(one => one.Name)
            .Except(type.GetInterfaces().SelectMany(one => one.GetMethods()).Select(one => one.Name)).Order()));

    [Fact]
    public async Task A_container_disposes_the_client_on_a_thread_whose_context_is_blocked()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Members = 3 });
        var services = new ServiceCollection().AddEtcdClient(string.Join(',', cluster.Endpoints))
            .AddKeyedEtcdClient("other", _ => new() { Endpoints = cluster.Endpoints }).BuildServiceProvider();
        var client = services.GetRequiredService<IEtcdClient>();
        Assert.Same(services.GetRequiredService<EtcdClient>(), client);
        Assert.Same(services.GetRequiredKeyedService<EtcdClient>("other"), services.GetRequiredKeyedService<IEtcdClient>("other"));
        var watcher = await Task.Factory.StartNew(
            () =>
            {
                SynchronizationContext.SetSynchronizationContext(Substitute.For<SynchronizationContext>());
                client.LockAsync("jobs").GetAwaiter().GetResult();
                var opened = client.Watch.OpenAsync("k").GetAwaiter().GetResult();
                services.Dispose();
                return opened;
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(TestTimeout.Token());
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await watcher.ReadAllAsync().FirstAsync());
    }

    [Fact]
    public async Task Text_calls_tell_missing_from_empty_and_refuse_other_bytes()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var kv = cluster.Client.InNamespace("app/").Kv;
        await kv.Txn().Then(Op.Put("t/empty", ""), Op.Put("t/ü", "\uFEFF€"), Op.Put("u", new byte[] { 0xff })).CommitAsync();
        Assert.Equal((null, ""), (await kv.GetStringAsync("t/none"), await kv.GetStringAsync("t/empty")));
        Assert.Equal(new Dictionary<string, string> { ["t/empty"] = "", ["t/ü"] = "\uFEFF€" }, await kv.GetStringsAsync("t/"));
        Assert.Contains("\"u\"", (await Assert.ThrowsAsync<FormatException>(() => kv.GetStringAsync("u"))).Message);
        await Assert.ThrowsAsync<FormatException>(() => kv.GetStringsAsync(""));
    }

    [Fact]
    public async Task Spans_follow_the_conventions_for_databases_and_have_no_data()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var parent = new Activity("request").Start();
        var spans = new ConcurrentQueue<string>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == EtcdTelemetry.Name,
            Sample = (ref creation) => creation.Parent.TraceId == parent.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = span => spans.Enqueue(
                $"{span.Kind} {span.DisplayName} {span.Status} {span.StatusDescription} {string.Concat(span.TagObjects)}"),
        };
        ActivitySource.AddActivityListener(listener);
        await cluster.Client.Kv.PutAsync("secret", "secret");
        await Assert.ThrowsAsync<EtcdException>(() => cluster.Client.Kv.GetAsync("secret", new GetOptions { Revision = 99 }));
        await Assert.ThrowsAsync<EtcdException>(() => cluster.Client.WithTimeout(TimeSpan.Zero).Kv.DeleteAsync("secret"));

        string Tags(string name) =>
            $"[db.system.name, etcd][db.operation.name, {name}][server.address, 127.0.0.1][server.port, {new Uri(cluster.Endpoints[0]).Port}]";
        Assert.Equal(
            [
                $"Client Put Unset  {Tags("Put")}",
                $"Client Range Error {EtcdErrors.FutureRevision} {Tags("Range")}[db.response.status_code, OutOfRange][error.type, OutOfRange]",
                $"Client DeleteRange Error  {Tags("DeleteRange")}[db.response.status_code, DeadlineExceeded][error.type, DeadlineExceeded]",
            ],
            spans);
        Assert.Same(parent, Activity.Current);
    }

    [Fact]
    public async Task One_silent_endpoint_does_not_fail_the_health_check()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var silent = new FakeMember(FakeConduct.GoesSilent);
        await using var client = new EtcdClient(silent.Endpoint, cluster.Endpoints[0]);
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal(HealthStatus.Healthy, (await new EtcdHealthCheck(client).CheckHealthAsync(new())).Status);
        }
    }

    [Fact]
    public async Task Health_follows_the_alarms_and_the_quorum_also_for_a_user_without_rights()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Members = 3 });
        var auth = cluster.Client.Auth;
        await auth.UserAddAsync("root", "secret");
        await auth.UserGrantRoleAsync("root", "root");
        await auth.UserAddAsync("shop", "secret");
        await auth.EnableAsync();
        EtcdClient As(string user) => new($"{string.Join(',', cluster.Endpoints)};Username={user};Password=secret;DialTimeout=60");
        await using EtcdClient root = As("root"), shop = As("shop");
        await Task.WhenAll(root.LogInAsync(), shop.LogInAsync());
        async Task<HealthStatus> CheckAsync(IEtcdClient client) => (await new EtcdHealthCheck(client).CheckHealthAsync(new())).Status;

        Assert.Equal(HealthStatus.Healthy, await CheckAsync(shop));
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(cluster.Client));
        await root.Maintenance.AlarmAsync(new() { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 1, Alarm = AlarmType.Nospace });
        await Eventually.EqualAsync(HealthStatus.Degraded, async () => await CheckAsync(root));
        await Eventually.EqualAsync(HealthStatus.Degraded, async () => await CheckAsync(shop));
        await root.Maintenance.AlarmDisarmAsync();
        await cluster.Members[0].StopAsync();
        await Eventually.EqualAsync(HealthStatus.Healthy, async () => await CheckAsync(shop));
        await cluster.Members[1].StopAsync();
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(shop));
    }
}
