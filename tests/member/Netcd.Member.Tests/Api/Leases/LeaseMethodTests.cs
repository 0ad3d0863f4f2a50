using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.Peers;

namespace Netcd.Api.Tests.Leases;

public sealed class LeaseMethodTests
{
    private const string KeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";

    [Theory]
    [InlineData("own", StatusCode.OK)]
    [InlineData("foreign", StatusCode.PermissionDenied)]
    public async Task Keys_of_a_lease_that_only_the_leader_knows_need_permission_too(string key, StatusCode expected)
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice", new Proto.Auth.Permission { Key = TestApi.Bytes("own") });
        await api.EnableAuthAsync();
        var token = await api.LoginAsync("alice");
        api.Member.TimesAtLeader = new PeerLeaseTimes(Refusal.None, 9, 10, [TestApi.Bytes(key).Memory]);

        var answer = await api.CallAsync(
            "/etcdserverpb.Lease/LeaseTimeToLive",
            new LeaseTimeToLiveRequest { ID = 7, Keys = true },
            ("token", token));

        Assert.Equal(expected, answer.Status.Code);
    }

    [Fact]
    public async Task A_grant_without_an_ID_gets_one_and_a_short_TTL_is_raised()
    {
        using var api = await TestApi.StartAsync();
        var result = await LeaseAsync(api, "LeaseGrant", new LeaseGrantRequest { TTL = 1 });
        var response = result.As(LeaseGrantResponse.Parser);
        Assert.True(response.ID > 0);
        Assert.Equal((2L, 1L), (response.TTL, response.Header.Revision));
    }

    [Fact]
    public async Task A_grant_with_an_existing_ID_or_a_TTL_over_the_limit_is_rejected()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, -5);
        Assert.Equal(
            ErrorTable.For(Refusal.LeaseExists),
            (await LeaseAsync(api, "LeaseGrant", new LeaseGrantRequest { ID = -5, TTL = 10 })).Status);
        Assert.Equal(
            ErrorTable.For(Refusal.LeaseTtlTooLarge),
            (await LeaseAsync(api, "LeaseGrant", new LeaseGrantRequest { TTL = 9_000_000_001 })).Status);
    }

    [Fact]
    public async Task Revoking_deletes_the_keys_and_fails_for_an_unknown_lease()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 5);
        await api.PutAsync("a", "1", lease: 5);
        var response = (await LeaseAsync(api, "LeaseRevoke", new LeaseRevokeRequest { ID = 5 }))
            .As(LeaseRevokeResponse.Parser);
        Assert.Equal(3, response.Header.Revision);
        Assert.Empty((await api.GetAsync("a")).Kvs);
        Assert.Equal(
            ErrorTable.For(Refusal.LeaseNotFound),
            (await LeaseAsync(api, "LeaseRevoke", new LeaseRevokeRequest { ID = 5 })).Status);
    }

    [Fact]
    public async Task Time_to_live_returns_seconds_and_keys_and_minus_one_for_an_unknown_lease()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 5, ttl: 100);
        await api.PutAsync("a", "1", lease: 5);
        var request = new LeaseTimeToLiveRequest { ID = 5, Keys = true };
        var response = (await LeaseAsync(api, "LeaseTimeToLive", request)).As(LeaseTimeToLiveResponse.Parser);
        Assert.Equal((5L, 100L, "a"), (response.ID, response.GrantedTTL, Assert.Single(response.Keys).ToStringUtf8()));
        Assert.InRange(response.TTL, 99, 100);
        request.Keys = false;
        Assert.Empty(
            (await LeaseAsync(api, "LeaseTimeToLive", request)).As(LeaseTimeToLiveResponse.Parser).Keys);
        request.ID = 6;
        response = (await LeaseAsync(api, "LeaseTimeToLive", request)).As(LeaseTimeToLiveResponse.Parser);
        Assert.Equal((6L, -1L, 0L), (response.ID, response.TTL, response.GrantedTTL));
    }

    [Fact]
    public async Task Time_to_live_fails_without_a_leader()
    {
        using var api = await TestApi.StartAsync();
        api.Member.RenewalRefusal = Refusal.NoLeader;
        Assert.Equal(
            ErrorTable.For(Refusal.NoLeader),
            (await LeaseAsync(api, "LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 5 })).Status);
    }

    [Fact]
    public async Task Leases_are_listed_in_the_order_of_expiry()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1, ttl: 300);
        await GrantAsync(api, 2, ttl: 100);
        await GrantAsync(api, 3, ttl: 200);
        var response = (await LeaseAsync(api, "LeaseLeases", new LeaseLeasesRequest())).As(LeaseLeasesResponse.Parser);
        Assert.Equal([2L, 3L, 1L], response.Leases.Select(lease => lease.ID));
    }

    [Fact]
    public async Task Keep_alives_are_answered_in_order_and_with_zero_for_an_unknown_lease()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 5, ttl: 60);
        var stream = api.Open(KeepAlive);
        stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        stream.Send(new LeaseKeepAliveRequest { ID = 6 });
        stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        var answers = new List<(long, long)>();
        for (var i = 0; i < 3; i++)
        {
            var response = await stream.NextAsync(LeaseKeepAliveResponse.Parser);
            Assert.Equal(api.Member.Id.Value, response.Header.MemberId);
            answers.Add((response.ID, response.TTL));
        }

        Assert.Equal([(5, 60), (6, 0), (5, 60)], answers);
        stream.HalfClose();
        Assert.Equal(Status.OK, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task Keep_alives_wait_for_a_client_that_does_not_read()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 5, ttl: 60);
        var stream = api.Open(KeepAlive);
        stream.Room(1);
        for (var i = 0; i < 20; i++)
        {
            stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        }

        stream.HalfClose();
        await stream.NextAsync(LeaseKeepAliveResponse.Parser);
        Assert.False(stream.HasMessage);
        stream.Room(int.MaxValue);
        for (var i = 1; i < 20; i++)
        {
            await stream.NextAsync(LeaseKeepAliveResponse.Parser);
        }

        Assert.Equal(Status.OK, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Theory]
    [InlineData(Refusal.NotPrimaryLessor)]
    [InlineData(Refusal.NoLeader)]
    [InlineData(Refusal.Timeout)]
    public async Task A_keep_alive_stream_ends_with_the_error_of_a_failed_renewal(Refusal refusal)
    {
        using var api = await TestApi.StartAsync();
        api.Member.RenewalRefusal = refusal;
        var stream = api.Open(KeepAlive);
        stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        Assert.Equal(ErrorTable.For(refusal), await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task Renewals_that_complete_out_of_order_are_answered_in_order()
    {
        using var api = await TestApi.StartAsync();
        var first = new TaskCompletionSource();
        var second = new TaskCompletionSource();
        api.Member.Renew = async lease =>
        {
            await (lease == new LeaseId(1) ? first : second).Task;
            return new PeerLeaseRenewal(Refusal.None, lease.Value * 10);
        };
        var stream = api.Open(KeepAlive);
        stream.Send(new LeaseKeepAliveRequest { ID = 1 });
        stream.Send(new LeaseKeepAliveRequest { ID = 2 });
        stream.HalfClose();
        second.SetResult();
        Assert.False(stream.HasMessage);
        first.SetResult();
        Assert.Equal(10, (await stream.NextAsync(LeaseKeepAliveResponse.Parser)).TTL);
        Assert.Equal(20, (await stream.NextAsync(LeaseKeepAliveResponse.Parser)).TTL);
        Assert.Equal(Status.OK, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task A_slow_member_can_renew_many_leases_although_the_client_repeats_its_requests()
    {
        const int Leases = 20_000;
        const int Rounds = 3;
        using var api = await TestApi.StartAsync();
        var isReached = new TaskCompletionSource();
        api.Member.Renew = async lease =>
        {
            await isReached.Task;
            return new PeerLeaseRenewal(Refusal.None, 60);
        };
        var stream = api.Open(KeepAlive);
        for (var i = 0; i < Leases * Rounds; i++)
        {
            stream.Send(new LeaseKeepAliveRequest { ID = (i % Leases) + 1 });
        }

        Assert.False(stream.HasEnded);
        isReached.SetResult();
        var answers = new int[Leases + 1];
        for (var i = 0; i < Leases * Rounds; i++)
        {
            answers[(await stream.NextAsync(LeaseKeepAliveResponse.Parser)).ID]++;
        }

        Assert.All(answers.Skip(1), count => Assert.Equal(Rounds, count));
        stream.Close();
    }

    private static async Task GrantAsync(TestApi api, long id, long ttl = 60) =>
        (await LeaseAsync(api, "LeaseGrant", new LeaseGrantRequest { ID = id, TTL = ttl }))
            .As(LeaseGrantResponse.Parser);

    private static Task<CallResult> LeaseAsync(TestApi api, string name, Google.Protobuf.IMessage request) =>
        api.CallAsync($"/etcdserverpb.Lease/{name}", request);
}
