using Google.Protobuf;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Calls;

/// <summary>Nothing is proposed for a client that has given up.</summary>
public sealed class AbandonedCallTests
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
}
