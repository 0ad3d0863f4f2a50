using Google.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;
using Netcd.Proxy.Leasing;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Leasing;

/// <summary>A leasing proxy in front of a real member whose answers get lost.</summary>
public sealed class LeasingKeyValuesTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");
    private static readonly RangeRequest Get = new() { Key = Key };
    private static readonly ForwardedCaller Nobody = ForwardedCaller.Nobody;

    [Fact]
    public async Task Owned_keys_are_not_served_after_auth_was_enabled_at_a_member()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var proxy = new LeasingKeyValues(
            cluster.Client, new Members(cluster.Client), "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        await proxy.RangeAsync(Get, Nobody, default);
        Assert.NotNull(await cluster.Client.Kv.GetStringAsync("owners/k"));
        await cluster.Client.Auth.UserAddAsync("root", "pw");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();
        await Eventually.EqualAsync(
            EtcdErrors.UserEmpty,
            async () => (await Record.ExceptionAsync(() => proxy.RangeAsync(Get, Nobody, default)))?.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_can_be_written_after_the_answer_to_its_acquisition_was_lost(bool isCanceled)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var members = new Members(cluster.Client);
        await using var proxy = new LeasingKeyValues(cluster.Client, members, "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        using var stop = new CancellationTokenSource();
        members.Next = async (request, cancellation) =>
        {
            var response = await cluster.Client.Kv.TxnAsync(request, cancellation);
            if (!isCanceled)
            {
                throw new EtcdException(StatusCode.Unavailable, "lost");
            }

            await stop.CancelAsync();
            cancellation.ThrowIfCancellationRequested();
            return response;
        };
        await ((Task)proxy.RangeAsync(Get, Nobody, stop.Token)).ContinueWith(static _ => { }, TaskScheduler.Default);

        await PutAsync(proxy, "2").WaitAsync(TimeSpan.FromSeconds(50));
        Assert.Equal("2", await ValueAsync(proxy));
    }

    [Theory]
    [InlineData(EtcdErrors.NoSpace)]
    [InlineData("grpc: received message larger than max")]
    public async Task A_key_can_be_written_after_its_acquisition_was_applied_and_then_failed(string text)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var members = new Members(cluster.Client);
        await using var proxy = new LeasingKeyValues(cluster.Client, members, "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        members.Next = async (request, cancellation) =>
        {
            await cluster.Client.Kv.TxnAsync(request, cancellation);
            throw new EtcdException(StatusCode.ResourceExhausted, text);
        };
        await Assert.ThrowsAsync<EtcdException>(() => ValueAsync(proxy));

        await PutAsync(proxy, "2").WaitAsync(TimeSpan.FromSeconds(50));
        Assert.Equal("2", await ValueAsync(proxy));
        Assert.Empty((await cluster.Client.Kv.GetAsync("owners/k")).Kvs);
    }

    [Fact]
    public async Task Short_transactions_are_answered_from_memory_with_the_cluster_ID_and_long_ones_by_a_member()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var members = new Members(cluster.Client);
        await using var proxy = new LeasingKeyValues(cluster.Client, members, "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        await ValueAsync(proxy);
        var id = (await cluster.Client.Kv.GetAsync("k")).Header.ClusterId;
        members.Next = static (_, _) => throw new EtcdException(StatusCode.Unavailable, "asked");
        var request = new TxnRequest();
        request.Success.AddRange(Enumerable.Repeat(new RequestOp { RequestRange = Get }, ProxyLimits.LeasedTxnOperationsMax));
        Assert.Equal(id, (await proxy.RangeAsync(Get, Nobody, CancellationToken.None)).Header.ClusterId);
        Assert.Equal(id, (await proxy.TxnAsync(request, Nobody, CancellationToken.None)).Header.ClusterId);

        request.Success.Add(new RequestOp { RequestRange = Get });
        await Assert.ThrowsAsync<EtcdException>(() => proxy.TxnAsync(request, Nobody, CancellationToken.None));
    }

    [Fact]
    public async Task Without_space_and_a_session_puts_fail_and_range_deletions_work()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(
            new EtcdTestClusterOptions { Flags = ["--quota-backend-bytes=500000"] });
        var client = cluster.Client;
        await using var proxy = new LeasingKeyValues(client, new Members(client), "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("big", new string('x', 600_000)));
        await Assert.ThrowsAsync<EtcdException>(() => ValueAsync(proxy));

        // Only a proxy without a session reads a new key without trying to acquire it.
        var other = 0;
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(() => proxy.RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8($"o{other++}") }, Nobody, default)) is null);

        var limit = TimeSpan.FromSeconds(50);
        var problem = await Assert.ThrowsAsync<EtcdException>(() => PutAsync(proxy, "2").WaitAsync(limit));
        Assert.Equal(EtcdErrors.NoSpace, problem.Description);
        var all = new DeleteRangeRequest { Key = Key, RangeEnd = ByteString.CopyFromUtf8("l") };
        Assert.Equal(1, (await proxy.DeleteRangeAsync(all, Nobody, CancellationToken.None).WaitAsync(limit)).Deleted);
    }

    [Fact]
    public async Task An_owned_key_does_not_stop_the_progress_answers_of_the_shared_stream()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var client = cluster.Client;
        await using var proxy = new LeasingKeyValues(client, new Members(client), "owners/", TimeProvider.System);
        await PutAsync(proxy, "1");
        await ValueAsync(proxy);

        // The owner key's watch begins in the background. Once it has, there is a stream to ask on.
        await Eventually.MatchesAsync(async () => await Record.ExceptionAsync(() => client.Watch.RequestProgressAsync()), seen => seen is null);
        await using var watcher = await client.Watch.OpenAsync("other");
        await client.Watch.RequestProgressAsync();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(50));
        Assert.Empty((await watcher.ReadAllAsync(limit.Token).FirstAsync(limit.Token)).Events);
    }

    [Fact]
    public async Task A_write_that_arrives_after_its_timeout_does_not_leave_an_old_value_in_the_proxy()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var members = new Members(cluster.Client);
        var time = new ManualTime();
        await using var proxy = new LeasingKeyValues(cluster.Client, members, "owners/", time);
        await PutAsync(proxy, "old");
        await ValueAsync(proxy);
        TxnRequest? late = null;
        members.Next = (request, _) =>
        {
            late = request;
            throw new EtcdException(StatusCode.Unavailable, "timed out");
        };
        await Assert.ThrowsAsync<EtcdException>(() => PutAsync(proxy, "late"));
        time.Advance(TimeSpan.FromSeconds(3));
        await ValueAsync(proxy);

        // Whether it takes effect depends on whether the proxy owns the key again. The proxy must agree either way.
        var applied = (await cluster.Client.Kv.TxnAsync(late!)).Succeeded;
        Assert.Equal(applied ? "late" : "old", await ValueAsync(proxy));
    }

    private static Task<PutResponse> PutAsync(LeasingKeyValues proxy, string value) =>
        proxy.PutAsync(new PutRequest { Key = Key, Value = ByteString.CopyFromUtf8(value) }, Nobody, CancellationToken.None);

    private static async Task<string> ValueAsync(LeasingKeyValues proxy) =>
        (await proxy.RangeAsync(Get, Nobody, CancellationToken.None)).Kvs[0].Value.ToStringUtf8();

    private sealed class Members(EtcdClient client) : IKeyValues
    {
        /// <summary>Handles the next transaction instead of the member.</summary>
        public Func<TxnRequest, CancellationToken, Task<TxnResponse>>? Next { get; set; }

        public Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation)
        {
            var next = Next;
            Next = null;
            return next is null ? client.Kv.TxnAsync(request, cancellation) : next(request, cancellation);
        }

        public Task<RangeResponse> RangeAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
            client.Kv.RangeAsync(request, cancellation);

        public Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
            client.Kv.PutAsync(request, cancellation);

        public Task<DeleteRangeResponse> DeleteRangeAsync(
            DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
            client.Kv.DeleteRangeAsync(request, cancellation);

        public Task<CompactionResponse> CompactAsync(
            CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
            client.Kv.CompactAsync(request, cancellation);
    }
}
