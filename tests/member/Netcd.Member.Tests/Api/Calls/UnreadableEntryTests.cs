using Google.Protobuf.Reflection;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Tests.Calls;

/// <summary>The log gets no entry that would end a member which runs etcd 3.7.</summary>
public sealed class UnreadableEntryTests
{
    private static readonly byte[] Latin1 = [(byte)'j', 0xF6];

    private static readonly Status NotUtf8 =
        new(StatusCode.Internal, "grpc: error unmarshalling request: string field contains invalid UTF-8");

    [Fact]
    public async Task Every_string_of_every_request_is_refused_if_it_is_not_UTF8_except_passwords()
    {
        using var api = await TestApi.StartAsync();
        api.Member.Proposing = entry => Assert.Equal(-1, entry.Span.IndexOf(Latin1));
        List<string> accepted = [];
        foreach (var method in RpcReflection.Descriptor.Services.SelectMany(service => service.Methods))
        {
            foreach (var field in method.InputType.Fields.InFieldNumberOrder().Where(field => field.FieldType == FieldType.String))
            {
                var answer = await api.CallAsync($"/{method.Service.FullName}/{method.Name}", Field(field.FieldNumber, Latin1));
                if (answer.Status != NotUtf8)
                {
                    accepted.Add($"{method.Name}.{field.Name}");
                }
            }
        }

        // The log has only a hash of a password, and never a new user's hash from the client.
        Assert.Equal(
            ["Authenticate.password", "UserAdd.hashedPassword", "UserAdd.password", "UserChangePassword.password"],
            accepted.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_old_user_and_role_work_and_can_be_deleted_unless_a_member_runs_etcd_3_7()
    {
        using var api = await TestApi.StartAsync();
        var name = Field(1, Latin1);
        byte[] login = [.. name, .. Field(2, Latin1)];
        byte[] grant = [.. name, .. Field(2, "root"u8.ToArray())];
        foreach (var kind in new[] { InternalRequestKind.AuthUserAdd, InternalRequestKind.AuthRoleAdd })
        {
            Assert.Equal(Refusal.None, await api.ApplyAsync(id => InternalRequestEncoder.Encode(kind, name, id, [], 0)));
        }

        Assert.Equal(Status.OK, await AuthAsync("UserChangePassword", login));
        Assert.Equal(Status.OK, await AuthAsync("UserGrantRole", grant));
        Assert.Equal(NotUtf8, await AuthAsync("UserGrantRole", [.. Field(1, "root"u8.ToArray()), .. Field(2, Latin1)]));
        await api.EnableAuthAsync();
        var root = await api.LoginAsync("root");
        var token = (await api.CallAsync("/etcdserverpb.Auth/Authenticate", login)).As(AuthenticateResponse.Parser).Token;
        Assert.Equal(Status.OK, await PutAsync());

        // Strangers cannot put the name into the log, and do not learn that it exists.
        api.Member.Proposing = _ => Assert.Fail("nothing may be proposed");
        Assert.Equal(NotUtf8, await AuthAsync("UserDelete", name));
        Assert.Equal(NotUtf8, await AuthAsync("Authenticate", name));

        api.Member.HasStrictMember = true;
        Assert.Equal(NotUtf8, await PutAsync());
        Assert.Equal(NotUtf8, await AuthAsync("Authenticate", login));
        Assert.Equal(NotUtf8, await AuthAsync("UserDelete", name, ("token", root)));

        (api.Member.HasStrictMember, api.Member.Proposing) = (false, null);
        Assert.Equal(Status.OK, await AuthAsync("UserDelete", name, ("token", root)));
        Assert.Equal(Status.OK, await AuthAsync("RoleDelete", name, ("token", root)));
        Assert.Equal(NotUtf8, await AuthAsync("RoleDelete", name, ("token", root)));

        async Task<Status> AuthAsync(string method, byte[] request, params (string, string)[] metadata) =>
            (await api.CallAsync($"/etcdserverpb.Auth/{method}", request, metadata)).Status;

        async Task<Status> PutAsync() => (await api.CallAsync("/etcdserverpb.KV/Put", Field(1, [1]), ("token", token))).Status;
    }

    [Theory]
    [InlineData("78ffffffffffffffffff01", true,  "a number of 64 bits")]
    [InlineData("78ffffffffffffffffff02", false, "a number of 65 bits")]
    [InlineData("7a80808080808080808002", false, "a length of 65 bits")]
    [InlineData("f880808080808080800200", false, "a tag of 65 bits")]
    [InlineData("f8ffffff0f00",           true,  "the highest field number")]
    [InlineData("808080801000",           false, "the next one")]
    [InlineData("f8808080802000",         false, "a field number of more than 32 bits")]
    [InlineData("7b0b0c7c",               true,  "nested groups")]
    [InlineData("7b0b7c0c",               false, "groups that end in the wrong order")]
    [InlineData("7b00007c",               false, "field 0 in a group")]
    [InlineData("7b8080808010007c",       true,  "a higher field number in a group")]
    public async Task An_unknown_field_gets_into_the_log_only_if_etcd_3_7_can_read_it(string hex, bool isReadable, string what)
    {
        using var api = await TestApi.StartAsync();
        byte[] keyed = [.. Field(1, [1]), .. Convert.FromHexString(hex)];
        var expected = (what, isReadable ? Status.OK : ErrorTable.InvalidWireFormat);

        Assert.Equal(expected, (what, (await api.CallAsync("/etcdserverpb.KV/Put", keyed)).Status));
        Assert.Equal(expected, (what, (await api.CallAsync("/etcdserverpb.KV/Txn", Field(2, Field(2, keyed)))).Status));
        Assert.Equal(Status.OK, (await api.CallAsync("/etcdserverpb.KV/Range", keyed)).Status);
    }

    [Theory]
    [InlineData(10_000, true)]
    [InlineData(10_002, false)]
    public async Task Groups_may_be_nested_only_as_deeply_as_in_etcd_3_7(int depth, bool isReadable)
    {
        using var api = await TestApi.StartAsync();
        byte[] put = [.. Field(1, [1]), .. Enumerable.Repeat((byte)0x7B, depth), .. Enumerable.Repeat((byte)0x7C, depth)];
        Assert.Equal(isReadable ? Status.OK : ErrorTable.InvalidWireFormat, (await api.CallAsync("/etcdserverpb.KV/Put", put)).Status);
    }

    private static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];
}
