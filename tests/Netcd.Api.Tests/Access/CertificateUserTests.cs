using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.Server;

namespace Netcd.Api.Tests.Access;

public sealed class CertificateUserTests
{
    [Theory]
    [InlineData("mine",  true,  Refusal.None)]
    [InlineData("other", true,  Refusal.PermissionDenied)]
    [InlineData("mine",  false, Refusal.UserEmpty)]
    public async Task A_write_that_is_admitted_before_auth_is_on_is_judged_in_the_name_of_its_certificate(
        string key, bool trustsCertificates, Refusal expected)
    {
        using var api = await TestApi.StartAsync(options => options with { ClientCertAuth = trustsCertificates });
        await api.AddUserAsync("app", new Permission { PermType = Permission.Types.Type.Write, Key = TestApi.Bytes("mine") });
        await api.OkAsync("UserAdd", new AuthUserAddRequest { Name = "root", Password = "pw" });
        await api.OkAsync("UserGrantRole", new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        var before = api.Member.Auth;
        await api.OkAsync("AuthEnable", new AuthEnableRequest());
        api.Member.OldAuth = before;
        using var secret = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=app", secret, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Assert.True(api.Methods.TryGet("/etcdserverpb.KV/Put"u8, out var method));
        var call = new TestCall { Peer = new PeerIdentity(null, certificate, "app") };

        call.Run(method, new PutRequest { Key = TestApi.Bytes(key) }.ToByteArray(), new TestMetadata([]));

        Assert.Equal(expected == Refusal.None ? Status.OK : ErrorTable.For(expected), (await call.Result).Status);
    }
}
