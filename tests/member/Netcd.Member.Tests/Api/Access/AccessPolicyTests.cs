using Google.Protobuf.Reflection;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Access;

/// <summary>Every method in the service definitions has an access rule, and the rule is enforced.</summary>
public sealed class AccessPolicyTests
{
    /// <summary>Methods that everybody may call.</summary>
    private static readonly Rpc[] Open = [Rpc.Authenticate, Rpc.HealthCheck, Rpc.HealthList, Rpc.HealthWatch];

    /// <summary>A well-formed request that is valid enough to reach the check of the caller.</summary>
    private static readonly byte[] Key = [0x0A, 0x01, 0x61];

    public static TheoryData<string> Methods => [.. Enum.GetNames<Rpc>()];

    [Fact]
    public void The_list_of_methods_equals_the_service_definitions()
    {
        FileDescriptor[] files =
        [
            RpcReflection.Descriptor,
            Proto.Lock.LockReflection.Descriptor,
            Proto.Election.ElectionReflection.Descriptor,
            Proto.Health.HealthReflection.Descriptor,
            Proto.Insight.NetcdReflection.Descriptor,
        ];
        var defined = files.SelectMany(file => file.Services)
            .SelectMany(service => service.Methods.Select(method => (service.FullName, method.Name)));
        Assert.Equal(defined.Order(), Enum.GetValues<Rpc>().Select(RpcTraits.NameOf).Order());
    }

    [Fact]
    public async Task Every_method_has_a_handler()
    {
        using var api = await TestApi.StartAsync();
        Assert.All(Enum.GetValues<Rpc>(), rpc => Assert.True(
            api.Methods.Methods.Any(method => (method.Service, method.Name) == RpcTraits.NameOf(rpc)),
            $"Rpc.{rpc} has no handler: write a class that passes it to its base class, as HashKvMethod does"));
        Assert.Equal(Enum.GetValues<Rpc>().Length, api.Methods.Methods.Count);
    }

    [Fact]
    public void Only_the_necessary_methods_are_open_to_everybody() =>
        Assert.Equal(Open, Enum.GetValues<Rpc>().Where(rpc => AccessPolicy.Of(rpc) == AccessRule.Open));

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task Every_method_rejects_invalid_and_missing_tokens(string name)
    {
        var rpc = Enum.Parse<Rpc>(name);
        var (service, method) = RpcTraits.NameOf(rpc);
        if (Open.Contains(rpc) || service.StartsWith("v3", StringComparison.Ordinal))
        {
            return;
        }

        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var path = $"/{service}/{method}";
        var badToken = ErrorTable.For(Refusal.InvalidAuthToken);
        Assert.Equal(badToken, await AskAsync(api, path, ("token", "forged.1")));
        Assert.Equal(badToken, await AskAsync(api, path, ("authorization", "forged.1")));
        Assert.Equal(rpc == Rpc.AuthStatus ? Status.OK : ErrorTable.For(Refusal.UserEmpty), await AskAsync(api, path));
    }

    private static async Task<Status> AskAsync(TestApi api, string path, params (string, string)[] metadata)
    {
        var method = api.Methods.Methods.Single(one => one.Path == path);
        if (method.Unary is not null)
        {
            // A transaction needs permissions only if it uses a key, and adding a member needs an address.
            byte[] request = method.Name switch
            {
                "Txn" => [0x0A, 0x03, 0x1A, 0x01, 0x61],
                "MemberAdd" => [0x0A, 0x12, .. "http://127.0.0.1:1"u8],
                "Range" or "Put" or "DeleteRange" or "UserGet" => Key,
                _ => [],
            };
            return (await api.CallAsync(path, request, metadata)).Status;
        }

        var stream = api.Open(path, metadata);
        if (method.Name != "Watch")
        {
            stream.Send(method.Name == "RangeStream" ? Key : []);
            return await stream.End;
        }

        stream.Send(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = TestApi.Bytes("a") } });
        var response = await stream.NextAsync(WatchResponse.Parser);
        stream.Close();
        return Enum.GetValues<Refusal>().Where(one => one != Refusal.None).Select(ErrorTable.For)
            .First(status => ErrorTable.AsText(status) == response.CancelReason);
    }
}
