using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Tests.Calls;

/// <summary>A call that continues on another thread is checked and answered like one that does not wait.</summary>
public sealed class LateFaultTests
{
    private static readonly (string, string) FutureToken = ("token", "nobody.999999");

    [Fact]
    public async Task Odd_requests_that_wait_for_their_token_are_refused()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var list = api.CallAsync("/etcdserverpb.Auth/UserList", [0x10, 0x01], FutureToken);
        var observe = api.Open("/v3electionpb.Election/Observe", FutureToken);
        observe.Send([0x7B, 0x74]);

        await PassUntilAsync(api, Task.WhenAll(list, observe.End));
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), (await list).Status);
        Assert.NotEqual(StatusCode.Internal, (await observe.End).Code);
    }

    [Fact]
    public async Task A_deeply_nested_transaction_is_refused_before_it_waits_for_its_token()
    {
        using var api = await TestApi.StartAsync(quotaBytes: 64 * 1024 * 1024);
        await api.EnableAuthAsync();
        var call = await api.CallAsync("/etcdserverpb.KV/Txn", Samples.NestedTxn(100_000, innermost: []), FutureToken);
        Assert.Equal(ErrorTable.TooManyOperations, call.Status);
    }

    [Fact]
    public async Task A_call_that_throws_after_waiting_for_its_token_fails_alone()
    {
        using var api = await TestApi.StartAsync();
        await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = 5, TTL = 600 });
        await api.EnableAuthAsync();
        var put = api.CallAsync("/etcdserverpb.KV/Put", new PutRequest { Key = TestApi.Bytes("k") }, FutureToken);
        var stream = api.Open("/etcdserverpb.Lease/LeaseKeepAlive", FutureToken);
        stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), await api.LoginAsync("root"));
        api.Member.Proposing = _ => throw new InvalidOperationException("planted");
        api.Member.Renew = _ => throw new InvalidOperationException("planted");

        await PassUntilAsync(api, Task.WhenAll(put, stream.End));
        Assert.Equal(GrpcErrors.HandlerFailed, (await put).Status);
        Assert.Equal(GrpcErrors.HandlerFailed, await stream.End);
    }

    [Fact]
    public async Task A_call_that_throws_on_a_worker_or_after_a_read_index_fails_alone()
    {
        using var api = await TestApi.StartAsync();
        var revision = await api.PutAsync("k", "v");
        api.Member.Judges = true;
        api.Member.Proposing = _ => throw new InvalidOperationException("planted");

        Assert.Equal(GrpcErrors.HandlerFailed, (await api.KvAsync("Put", new PutRequest { Key = TestApi.Bytes("k") })).Status);
        Assert.Equal(
            GrpcErrors.HandlerFailed,
            (await api.AuthAsync("UserAdd", new AuthUserAddRequest { Name = "u", Password = "pw" })).Status);
        api.Member.Proposing = null;
        Assert.Equal(revision + 1, await api.PutAsync("k", "v"));
    }

    [Fact]
    public async Task A_read_keeps_its_token_if_authentication_is_turned_on_while_it_waits()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var root = await api.LoginAsync("root");
        var waiting = new List<IReadWaiter>();
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), root);
        (api.Member.MustWaitForReads, api.Member.Reading) = (true, waiting.Add);
        var read = api.CallAsync("/etcdserverpb.KV/Range", new RangeRequest { Key = TestApi.Bytes("k") }, ("token", root));
        await api.OkAsync("AuthEnable", new AuthEnableRequest());

        api.Member.Reading = null;
        api.Member.ReadIndex(Assert.Single(waiting));

        // Turning authentication off has ended the token. The caller must learn that, so that it logs in again.
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), (await read).Status);
    }

    [Fact]
    public async Task A_status_with_thousands_of_alarms_is_answered()
    {
        using var api = await TestApi.StartAsync();
        api.Member.Raised =
        [
            .. Enumerable.Range(1, 3000).Select(
                id => new Alarm(new Base.MemberId((ulong)id << 40), State.Machine.Requests.AlarmType.NoSpace)),
        ];
        var status = await api.MaintenanceAsync("Status", new StatusRequest());
        Assert.Equal(3000, status.As(StatusResponse.Parser).Errors.Count);
    }

    private static async Task PassUntilAsync(TestApi api, Task done)
    {
        while (!done.IsCompleted)
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(500));
            await Task.Delay(5);
        }
    }
}
