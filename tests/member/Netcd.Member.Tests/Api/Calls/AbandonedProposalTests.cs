using Google.Protobuf;
using Netcd.Api.Inner;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Calls;

/// <summary>Nothing is proposed for a client that has given up.</summary>
public sealed class AbandonedProposalTests
{
    [Theory]
    [InlineData("KV/Put")]
    [InlineData("Cluster/MemberAdd")]
    public async Task The_request_of_an_abandoned_call_does_not_reach_the_log(string name)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("fence", "v");
        IMessage request = name == "KV/Put"
            ? new PutRequest { Key = TestApi.Bytes("k") }
            : new MemberAddRequest { PeerURLs = { "http://127.0.0.1:9" }, IsLearner = true };
        Assert.True(api.Methods.TryGet(TestApi.Bytes($"/etcdserverpb.{name}").Span, out var method));
        var call = new TestCall { IsOver = true };

        call.Run(method, request.ToByteArray(), new TestMetadata([]));

        Assert.Equal(StatusCode.DeadlineExceeded, (await call.Result).Status.Code);
        await api.PutAsync("fence", "v");
        Assert.Empty((await api.GetAsync("k")).Kvs);
        Assert.Single(api.Member.Members);
    }

    [Fact]
    public async Task The_write_of_a_lock_or_an_election_is_not_proposed_after_its_caller_has_left()
    {
        using var api = await TestApi.StartAsync();
        Assert.True(api.Methods.TryGet("/etcdserverpb.KV/Put"u8, out var method));
        var call = new InnerCall(new CancellationToken(canceled: true));

        call.Invoke(
            method,
            new CallHead(method, 0, new TestMetadata([]), PeerIdentity.Unknown),
            new PutRequest { Key = TestApi.Bytes("k") }.ToByteArray());

        await Assert.ThrowsAsync<InnerCallException>(() => call.Answer);
        Assert.Empty((await api.GetAsync("k")).Kvs);
    }
}
