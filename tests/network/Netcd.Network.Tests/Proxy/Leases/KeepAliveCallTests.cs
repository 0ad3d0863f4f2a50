using Google.Protobuf;
using Netcd.Base.Buffers;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Leases;
using Netcd.Proxy.Tests.Support;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Leases;

public sealed class KeepAliveCallTests
{
    [Fact]
    public async Task A_lease_expires_if_the_client_stops_renewing_it_and_keeps_its_stream()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = (await cluster.Client.Leases.GrantAsync(2)).ID;
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(cluster.Client, new Output().Call(), TimeProvider.System, over);
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        await Eventually.EqualAsync(0, async () => (await cluster.Client.Leases.LeasesAsync()).Leases.Count);
        call.OnClosed(StreamCloseReason.Canceled);
    }

    [Fact]
    public async Task A_lease_expires_if_the_client_neither_reads_nor_sends()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = (await cluster.Client.Leases.GrantAsync(2)).ID;
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(cluster.Client, new RecordedOutput { Room = 0 }.Call(), TimeProvider.System, over);
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        await Eventually.EqualAsync(0, async () => (await cluster.Client.Leases.LeasesAsync()).Leases.Count);
        call.OnClosed(StreamCloseReason.Canceled);
    }

    [Fact]
    public async Task The_call_waits_for_the_next_renewal_of_a_lease_of_a_year()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = (await cluster.Client.Leases.GrantAsync(365 * 24 * 3600)).ID;
        var (output, time) = (new Output(), new CountingTime());
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints });
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(client, output.Call(), time, over);
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        await Eventually.EqualAsync(1, () => output.Answers);
        await Eventually.MatchesAsync(() => time.Timers, seen => seen > 0);
        call.OnClosed(StreamCloseReason.Canceled);
    }

    // With this TTL, an answer that waited for the next regular renewal would take hours.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_half_closed_call_gets_all_answers_and_then_OK(int earlierRequests)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = (await cluster.Client.Leases.GrantAsync(24 * 3600)).ID;
        await using var other = cluster.Client.Leases.KeepAlive(lease);
        await other.ReadAllAsync().FirstAsync();
        var output = new Output();
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(cluster.Client, output.Call(), TimeProvider.System, over);
        for (var i = 0; i < earlierRequests; i++)
        {
            call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
            await Eventually.EqualAsync(i + 1, () => output.Answers);
        }

        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        call.OnMessage(new LeaseKeepAliveRequest { ID = 5 }.ToByteArray());
        call.OnHalfClose();
        await Eventually.EqualAsync(StatusCode.OK, () => output.End?.Code);
        Assert.Equal(earlierRequests + 2, output.Answers);
        call.OnClosed(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task A_half_closed_call_ends_only_when_a_slow_client_has_its_answers()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var output = new RecordedOutput { Room = 1 };
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(cluster.Client, output.Call(), TimeProvider.System, over);
        call.OnMessage(new LeaseKeepAliveRequest { ID = 5 }.ToByteArray());
        call.OnMessage(new LeaseKeepAliveRequest { ID = 5 }.ToByteArray());
        call.OnHalfClose();
        await Eventually.EqualAsync(1, () => output.Taken.Count);
        await Eventually.TrueAsync(() => output.Refusals > 0);
        Assert.Null(output.End);

        // The answer is kept: waiting for room must not cause calls at the members.
        await cluster.Members[0].StopAsync();
        output.Room = 1;
        call.OnWritable();
        await Eventually.EqualAsync(StatusCode.OK, () => output.End?.Code);
        Assert.Equal(2, output.Taken.Count);
        call.OnClosed(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task A_renewal_that_is_older_than_the_request_shortens_the_TTL_in_its_answer()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = (await cluster.Client.Leases.GrantAsync(300)).ID;
        var (output, time) = (new Output(), new ManualTime());
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, Time = time });
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(client, output.Call(), time, over);

        // The proxy stands still in its first answer, while the next renewal is answered and ages. No other follows.
        using var gate = new SemaphoreSlim(0);
        output.Writing = () => gate.Wait(TestTimeout.Token());
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        await Eventually.EqualAsync(1, () => output.Answers);
        await using var other = client.Leases.KeepAlive(lease);
        time.Advance(TimeSpan.FromSeconds(1));
        await other.ReadAllAsync(TestTimeout.Token()).FirstAsync();
        await cluster.Members[0].StopAsync();
        time.Advance(TimeSpan.FromSeconds(70));
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease }.ToByteArray());
        gate.Release(2);
        await Eventually.MatchesAsync(() => output.LastTtl, ttl => ttl is 229 or 230);
        call.OnClosed(StreamCloseReason.Canceled);
    }

    [Fact]
    public async Task Answers_for_living_and_missing_leases_have_the_cluster_ID()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = await cluster.Client.Leases.GrantAsync(60);

        // The header is field 1 of every response.
        var output = new RecordedOutput();
        using var over = new CancellationTokenSource();
        var call = new KeepAliveCall(cluster.Client, output.Call(), TimeProvider.System, over);
        call.OnMessage(new LeaseKeepAliveRequest { ID = lease.ID }.ToByteArray());
        call.OnMessage(new LeaseKeepAliveRequest { ID = 5 }.ToByteArray());
        await Eventually.EqualAsync(2, () => output.Taken.Count);
        Assert.All(output.Taken, answer => Assert.Equal(lease.Header.ClusterId, answer.Header.ClusterId));
        call.OnClosed(StreamCloseReason.Canceled);
    }

    [Fact]
    public async Task Closing_the_call_does_not_end_its_leases_on_the_socket_thread()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var over = new CancellationTokenSource();
        using var isClosing = new ThreadLocal<bool>();
        var wasInline = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        over.Token.Register(() => wasInline.SetResult(isClosing.Value));
        var call = new KeepAliveCall(cluster.Client, new Output().Call(), TimeProvider.System, over);
        isClosing.Value = true;
        call.OnClosed(StreamCloseReason.Canceled);
        isClosing.Value = false;
        Assert.False(await wasInline.Task);
    }

    [Fact]
    public async Task Streams_that_need_a_leader_are_served_again_after_an_election_while_auth_is_on()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(
            new() { Members = 2, Flags = ["--heartbeat-interval=20", "--election-timeout=200"] });
        await cluster.Client.Auth.UserAddAsync("root", "pw");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();
        await using var client = new EtcdClient(cluster.Members[0].Endpoint);
        await using var probe = new LeaderProbe(client, TimeProvider.System);
        await cluster.Members[1].StopAsync();
        await Eventually.TrueAsync(IsRefused);
        await cluster.Members[1].StartAsync();
        await Eventually.TrueAsync(() => !IsRefused());

        bool IsRefused()
        {
            var output = new Output();
            probe.EndWhenLost(output.Call(), new CancellationToken(true));
            return output.IsEnded;
        }
    }

    private sealed class Output : StreamOut
    {
        private int _answers;

        public int Answers => Volatile.Read(ref _answers);

        public Status? End { get; private set; }

        public bool IsEnded => End is not null;

        public CallOutput Call() =>
            new(this, new ProxyMethodCounters(new CallCounters(), "etcdserverpb.Lease", "LeaseKeepAlive", "bidi_stream"));

        public Action? Writing { get; set; }

        public long LastTtl { get; private set; }

        public override bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
        {
            LastTtl = LeaseKeepAliveResponse.Parser.ParseFrom(head).TTL;
            Interlocked.Increment(ref _answers);
            Writing?.Invoke();
            return true;
        }

        public override void Finish(Status status) => End ??= status;
    }
}
