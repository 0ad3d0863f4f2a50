using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.SlowRequests;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Tests.Calls;

/// <summary>The log gets only what etcd would write, and whatever etcd writes is applied as it applies it.</summary>
public sealed class LoggedRequestTests
{
    [Theory]
    [InlineData("KV/DeleteRange",           "0a01611200",               "0a0161")]
    [InlineData("KV/Txn",                   "12071a050a01611200",       "12051a030a0161")]
    [InlineData("KV/Put",                   "78011201760a0161",         "0a01611201767801")]
    [InlineData("Auth/RoleGrantPermission", "0a0172120312016112020802", "0a017212050802120161")]
    [InlineData("Auth/UserList",            "1001",                     "1001")]
    public async Task A_request_is_proposed_as_Go_would_encode_it(string method, string sent, string expected)
    {
        using var api = await TestApi.StartAsync();
        await api.OkAsync("RoleAdd", new AuthRoleAddRequest { Name = "r" });
        var logged = new List<string>();
        api.Member.Proposing = entry => logged.Add(Convert.ToHexStringLower(InternalRequestView.Parse(entry.Span).Message));

        Assert.Equal(Status.OK, (await api.CallAsync($"/etcdserverpb.{method}", Convert.FromHexString(sent))).Status);
        Assert.Equal([expected], logged);
    }

    [Fact]
    public async Task A_lease_gets_its_id_in_the_place_where_Go_puts_it()
    {
        using var api = await TestApi.StartAsync();
        byte[] logged = [];
        api.Member.Proposing = entry => logged = InternalRequestView.Parse(entry.Span).Message.ToArray();

        var answer = await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", Convert.FromHexString("78011000083c"));
        var expected = new LeaseGrantRequest { TTL = 60, ID = answer.As(LeaseGrantResponse.Parser).ID };
        Assert.Equal([.. expected.ToByteArray(), 0x78, 0x01], logged);
    }

    [Fact]
    public async Task Auth_requests_with_unknown_fields_of_any_type_are_applied()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var types = InternalRaftRequest.Descriptor.Fields.InFieldNumberOrder()
            .Where(field => field.FieldNumber is >= 1000 and < 1300);
        foreach (var type in types)
        {
            byte[] unknown =
            [
                .. Enumerable.Range(1, 5).Where(number => type.MessageType.FindFieldByNumber(number) is null)
                    .SelectMany(number => new byte[] { (byte)(number << 3), 1 }),
            ];
            var kind = (InternalRequestKind)type.FieldNumber;
            Assert.Equal(
                kind == InternalRequestKind.Authenticate ? Refusal.AuthFailed
                : kind == InternalRequestKind.AuthUserGet ? Refusal.UserNotFound
                : kind == InternalRequestKind.AuthStatus ? Refusal.None
                : Refusal.UserEmpty,
                await api.ApplyAsync(id => InternalRequestEncoder.Encode(kind, unknown, id, [], 0)));
        }
    }

    // etcd 3.7 takes such a field for an unknown one, and logs it.
    [Fact]
    public async Task Known_fields_with_another_wire_type_are_skipped_in_entries()
    {
        using var api = await TestApi.StartAsync();
        byte[] odd = [.. Enumerable.Range(1, 13).SelectMany(number => new byte[] { (byte)((number << 3) | 5), 1, 1, 1, 1 })];
        var key = Field(1, [(byte)'a']);
        byte[] txn = [.. Nested(1, Field(3, [1])), .. Field(2, Nested(2, key)), .. Field(2, Nested(1, key))];
        (InternalRequestKind Kind, byte[] Request)[] requests =
        [
            (InternalRequestKind.Put, key), (InternalRequestKind.DeleteRange, key),
            (InternalRequestKind.Txn, txn),
            (InternalRequestKind.Compaction, [0x08, 2]), (InternalRequestKind.Alarm, []),
            (InternalRequestKind.LeaseGrant, [0x08, 60, 0x10, 7]), (InternalRequestKind.LeaseRevoke, [0x08, 7]),
            (InternalRequestKind.AuthUserAdd, [.. key, .. Nested(3, [0x08, 1])]), (InternalRequestKind.AuthRoleAdd, key),
            (InternalRequestKind.AuthRoleGrantPermission, [.. key, .. Nested(2, Field(2, [1]))]),
        ];
        foreach (var (kind, request) in requests)
        {
            Assert.Equal(
                (kind, Refusal.None),
                (kind, await api.ApplyAsync(id => InternalRequestEncoder.Encode(kind, [.. request, .. odd], id, [], 0))));
        }

        Assert.Contains("key:\"a\"", RequestText.OfTxn(txn), StringComparison.Ordinal);
        Assert.Equal(4, Assert.Single((await api.GetAsync("a")).Kvs).ModRevision);

        static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), .. VarintOf(value.Length), .. value];

        static byte[] VarintOf(int value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), (byte)(value >> 7)];

        // Both the inner message and the one around it end with such fields.
        byte[] Nested(int number, byte[] inner) => [.. Field(number, [.. inner, .. odd]), .. odd];
    }

    [Theory]
    [InlineData("QR==",       true)]
    [InlineData("QUJD\r\nRA==", true)]
    [InlineData("QUJD RA==",  false)]
    [InlineData("QUJD\t",     false)]
    [InlineData("QQ",         false)]
    public async Task A_password_hash_is_valid_if_Go_can_decode_it(string hash, bool isValid)
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice");
        var request = new AuthUserChangePasswordRequest { Name = "alice", HashedPassword = hash };
        Assert.Equal(
            isValid ? Status.OK : ErrorTable.For(Refusal.NoPasswordUser),
            (await api.AuthAsync("UserChangePassword", request)).Status);
    }

    // A compaction may get into the log first. etcd members then refuse the transaction only if the read is nested.
    [Fact]
    public async Task A_read_at_a_revision_beside_a_write_is_nested_in_the_log_but_not_in_the_answer()
    {
        using var api = await TestApi.StartAsync();
        var revision = await api.PutAsync("a", "old");
        await api.PutAsync("a", "new");
        var old = new RequestOp { RequestRange = new RangeRequest { Key = TestApi.Bytes("a"), Revision = revision } };
        var current = new RequestOp { RequestRange = new RangeRequest { Key = TestApi.Bytes("a") } };
        var never = new Compare { Key = TestApi.Bytes("a"), Version = 99 };
        var put = new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes("b") } };
        var inner = new RequestOp { RequestTxn = new TxnRequest { Compare = { never }, Failure = { put } } };
        var logged = new TxnRequest();
        api.Member.Proposing = entry => logged = InternalRaftRequest.Parser.ParseFrom(entry.Span).Txn;

        var request = new TxnRequest { Success = { old, current, inner }, Failure = { old } };
        var answers = (await api.KvAsync("Txn", request)).As(TxnResponse.Parser).Responses;

        var nested = new RequestOp { RequestTxn = new TxnRequest { Success = { old }, Failure = { new RequestOp() } } };
        Assert.Equal(new TxnRequest { Success = { nested, current, inner }, Failure = { nested } }, logged);
        Assert.Equal(["old", "new"], answers.Take(2).Select(one => one.ResponseRange.Kvs[0].Value.ToStringUtf8()));
        Assert.NotNull(Assert.Single(answers[2].ResponseTxn.Responses).ResponsePut);

        // Clients cannot send this form.
        Assert.Equal(ErrorTable.For(Refusal.KeyNotFound), (await api.KvAsync("Txn", logged)).Status);
    }
}
