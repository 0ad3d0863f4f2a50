using Google.Protobuf;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Wire;

public sealed class CanonicalFormTests
{
    [Theory]
    [InlineData("empty range_end",     "DeleteRangeRequest", "0a01611200",             "0a0161")]
    [InlineData("emptied range_end",   "DeleteRangeRequest", "1201620a01611200",       "0a0161")]
    [InlineData("unknown fields last", "DeleteRangeRequest", "78010a01617b7470021807", "0a0161180178017b747002")]
    [InlineData("short negative enum", "AlarmRequest",       "08ffffffff0f",           "08ffffffffffffffffff01")]
    [InlineData("zero in a oneof",     "Compare",            "3a016130001000",         "3000")]
    [InlineData("oneof not merged",    "RequestOp",          "12030a01611203120162",   "1203120162")]
    [InlineData("message merged", "AuthRoleGrantPermissionRequest", "120312016112020802", "12050802120161")]
    [InlineData("packed past its end", "WatchCreateRequest", "2a0181002800",           "2a020100")]
    public void Requests_are_rewritten_as_Go_would_encode_them(string what, string type, string odd, string expected)
    {
        var shape = (MessageShape)typeof(RequestShapes).GetField(type)!.GetValue(null)!; // The table names fields.
        var message = Convert.FromHexString(odd);
        Assert.True(WireCheck.Of(shape, message) is { Problem: null, IsCanonical: false }, what);
        Assert.Equal(expected, Convert.ToHexStringLower(CanonicalForm.Of(shape, message, keepsUnknown: true)));
    }

    [Fact]
    public void Every_encoding_of_a_request_becomes_the_same_and_only_that_one_passes_unchanged()
    {
        var random = new Prng(20261226);
        var encoder = new OddEncoder(random);
        var unchanged = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var (shape, request) = Sample(random);
            var plain = request.ToByteArray();
            var odd = encoder.Encode(request);
            var verdict = WireCheck.Of(shape, odd);
            Assert.Null(verdict.Problem);
            Assert.Equal(plain, verdict.IsCanonical ? odd : CanonicalForm.Of(shape, odd, keepsUnknown: false).ToArray());
            unchanged += verdict.IsCanonical ? 1 : 0;

            var kept = CanonicalForm.Of(shape, odd, keepsUnknown: true).ToArray();
            Assert.Equal(kept, CanonicalForm.Of(shape, kept, keepsUnknown: true).ToArray());
            Assert.Equal(plain, CanonicalForm.Of(shape, kept, keepsUnknown: false).ToArray());
        }

        Assert.InRange(unchanged, 2_000, 15_000);
    }

    [Fact]
    public void The_check_of_usual_requests_agrees_with_the_full_one_on_any_bytes()
    {
        var random = new Prng(63);
        var encoder = new OddEncoder(random);
        var usual = 0;
        for (var i = 0; i < 200_000; i++)
        {
            var (shape, request) = Sample(random);
            List<byte> bytes = [.. random.Percent(80) ? request.ToByteArray() : encoder.Encode(request)];
            for (var damages = random.Next(3); damages > 0 && bytes.Count > 0; damages--)
            {
                var at = random.Next(bytes.Count);
                byte[] others = [(byte)random.Next(256), 0, 1, 2, 0x80, 0xFF, (byte)(bytes[at] ^ (1 << random.Next(8)))];
                bytes.RemoveRange(at, random.Percent(10) ? bytes.Count - at : random.Next(2));
                bytes.InsertRange(at, Enumerable.Repeat(others[random.Next(others.Length)], random.Percent(5) ? random.Next(11) : 1));
            }

            Assert.Equal(WireCheck.InFull(shape, [.. bytes]), WireCheck.Of(shape, [.. bytes]));
            usual += UsualRequest.DepthOf(shape, [.. bytes]) == UsualRequest.Unusual ? 0 : 1;
        }

        Assert.InRange(usual, 10_000, 150_000);
    }

    [Fact]
    public void Transactions_have_their_depth_on_both_sides_of_the_limit_for_usual_ones()
    {
        var request = new TxnRequest();
        for (var depth = 0; depth <= 14; depth += 2, request = new() { Success = { new RequestOp { RequestTxn = request } } })
        {
            Assert.Equal(new WireVerdict(null, depth, IsCanonical: true), WireCheck.Of(RequestShapes.TxnRequest, request.ToByteArray()));
        }
    }

    // An API server's write must not pay for a copy.
    [Fact]
    public void A_usual_transaction_needs_no_rewriting()
    {
        var key = ByteString.CopyFromUtf8("/registry/pods/a");
        var request = new TxnRequest
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 } },
            Success = { new RequestOp { RequestPut = new() { Key = key, Value = key, Lease = -1, PrevKv = true } } },
            Failure = { new RequestOp { RequestRange = new() { Key = key } }, new RequestOp { RequestTxn = new() } },
        };
        Assert.True(WireCheck.Of(RequestShapes.TxnRequest, request.ToByteArray()).IsCanonical);
    }

    private static (MessageShape Shape, IMessage Request) Sample(Prng random) => random.Next(6) switch
    {
        0 => (RequestShapes.PutRequest, Samples.Put(random)),
        1 => (RequestShapes.RangeRequest, Samples.Range(random)),
        2 => (RequestShapes.WatchRequest, Samples.Watch(random)),
        3 => (RequestShapes.AuthRoleGrantPermissionRequest, new AuthRoleGrantPermissionRequest
        {
            Name = "role",
            Perm = new Permission
            {
                PermType = (Permission.Types.Type)random.Next(-1, 3), Key = Samples.Bytes(random, 3),
                RangeEnd = Samples.Bytes(random, 3),
            },
        }),
        4 => (RequestShapes.MemberUpdateRequest,
            new MemberUpdateRequest { ID = random.NextUInt64(), PeerURLs = { "a", "", "b" } }),
        _ => (RequestShapes.TxnRequest, Samples.Txn(random, 2)),
    };
}
