using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Access;

/// <summary>Calls with a certificate that are admitted while auth is off, and carried out when it is on.</summary>
public sealed class CertificateUserTests
{
    [Theory]
    [InlineData("mine",  true,  Refusal.None)]
    [InlineData("other", true,  Refusal.PermissionDenied)]
    [InlineData("mine",  false, Refusal.UserEmpty)]
    public async Task A_put_is_judged_in_the_name_of_its_certificate(string key, bool isTrusted, Refusal expected)
    {
        using var api = await StartLaggingAsync(isTrusted);

        Assert.Equal(StatusOf(expected), await CallAsync(api, "app", "Put", new PutRequest { Key = TestApi.Bytes(key) }));
    }

    // With a name in the entry, an etcd member would leave out the forbidden read and carry out the put.
    [Theory]
    [InlineData("mine",  Refusal.None)]
    [InlineData("other", Refusal.UserEmpty)]
    public async Task A_transaction_names_its_user_only_if_all_its_steps_are_allowed(string read, Refusal expected)
    {
        using var api = await StartLaggingAsync(trustsCertificates: true);
        var request = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes("mine") } },
                new RequestOp { RequestRange = new RangeRequest { Key = TestApi.Bytes(read) } },
            },
        };

        Assert.Equal(StatusOf(expected), await CallAsync(api, "app", "Txn", request));
    }

    [Fact]
    public async Task Callers_that_take_turns_keep_their_own_names()
    {
        using var api = await StartLaggingAsync(trustsCertificates: true);
        var put = new PutRequest { Key = TestApi.Bytes("other") };

        await Task.WhenAll(Enumerable.Range(0, 200).Select(number => Task.Run(async () => Assert.Equal(
            StatusOf(number % 2 == 0 ? Refusal.None : Refusal.PermissionDenied),
            await CallAsync(api, number % 2 == 0 ? "root" : "app", "Put", put)))));
    }

    [Fact]
    public async Task A_read_is_admitted_with_the_name_of_its_certificate()
    {
        using var api = await StartLaggingAsync(trustsCertificates: true);
        var gate = new CallerGate(api.Member, tokens: null!, trustsCertificates: true); // No call has a token.

        Assert.Null(gate.Admit(AccessRule.User, new Credentials(null, "app"), out var caller));

        api.Member.OldAuth = null;
        Assert.Null(new ReadGate(api.Member).Check(caller, "mine"u8, [], out _));
        Assert.Equal(StatusOf(Refusal.PermissionDenied), new ReadGate(api.Member).Check(caller, "other"u8, [], out _));
    }

    private static Status StatusOf(Refusal refusal) => refusal == Refusal.None ? Status.OK : ErrorTable.For(refusal);

    // Auth is on, but the API still sees the state before that.
    private static async Task<TestApi> StartLaggingAsync(bool trustsCertificates)
    {
        var api = await TestApi.StartAsync(options => options with { ClientCertAuth = trustsCertificates });
        await api.AddUserAsync(
            "app", new Permission { PermType = Permission.Types.Type.Readwrite, Key = TestApi.Bytes("mine") });
        await api.OkAsync("UserAdd", new AuthUserAddRequest { Name = "root", Password = "pw" });
        await api.OkAsync("UserGrantRole", new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        var before = api.Member.Auth;
        await api.OkAsync("AuthEnable", new AuthEnableRequest());
        api.Member.OldAuth = before;
        return api;
    }

    private static async Task<Status> CallAsync(TestApi api, string user, string name, IMessage request)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest($"CN={user}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Assert.True(api.Methods.TryGet($"/etcdserverpb.KV/{name}", out var method));
        var call = new TestCall { Peer = new PeerIdentity(null, certificate, user) };
        call.Run(method, request.ToByteArray(), new TestMetadata([]));
        return (await call.Result).Status;
    }
}
