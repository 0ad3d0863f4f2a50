using Google.Protobuf;
using Netcd.Base;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using static Netcd.Conformance.Infrastructure.V3Client;

namespace Netcd.Conformance.Wire;

/// <summary>
/// Sends each request to both members of a cluster, in rounds: first any requests, many at once; then, while nothing
/// changes, reads whose answers must be equal.
/// </summary>
internal sealed class WireRun(ManagedMember go, ManagedMember netcd, ulong seed)
{
    private const int WritesInRound = 300;
    private const int ReadsInRound = 100;
    private const int AtOnce = 32;
    private const int MalformedPercent = 3;

    // The refusals that depend on the request alone.
    private static readonly string[] Invalid =
    [
        "Internal: ", "InvalidArgument: etcdserver: key is not provided", "InvalidArgument: etcdserver: duplicate key",
        "InvalidArgument: etcdserver: value is provided", "InvalidArgument: etcdserver: lease is provided",
    ];

    private readonly Prng _prng = new(seed);
    private readonly OddEncoder _encoder = new(new Prng(seed + 1));
    private readonly WireRequests _requests = new(new Prng(seed + 2));
    private Task _lastChange = Task.CompletedTask;
    private string? _root;
    private string? _alice;

    public int Requests { get; private set; }

    public HashSet<string> Methods { get; } = new(StringComparer.Ordinal);

    private GrpcChannel Go => go.Client.Channel;

    private GrpcChannel Netcd => netcd.Client.Channel;

    public async Task PrepareAsync()
    {
        await PlainAsync("UserAdd", new AuthUserAddRequest { Name = "root", Password = "pw" });
        await PlainAsync("UserAdd", new AuthUserAddRequest { Name = "alice", Password = "pw" });
        await PlainAsync("UserGrantRole", new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await PlainAsync("Put", new PutRequest { Key = Bytes($"{WireRequests.Election}/1") });
    }

    public async Task RunRoundAsync(bool hasAuth, bool hasAlarm)
    {
        await SwitchAuthAsync(hasAuth);
        await SwitchAlarmAsync(hasAlarm, AlarmRequest.Types.AlarmAction.Activate);
        var status = (StatusResponse)await PlainAsync("Status", new StatusRequest());
        _requests.Keys.Revision = status.Header.Revision;

        // A token names the entry of its login. These wait for entries that the round itself will write.
        var writing = ForEachAsync(
            WritesInRound, _requests.Any, () => $"nobody.{status.RaftIndex + (ulong)_prng.Next(200)}", WriteAsync);
        while (!writing.IsCompleted)
        {
            await Task.Delay(50);
            await PlainAsync("Alarm", new AlarmRequest());
        }

        await writing;
        await SwitchAlarmAsync(hasAlarm, AlarmRequest.Types.AlarmAction.Deactivate);
        await AssertEqualAsync();
        await ForEachAsync(ReadsInRound, _requests.Read, () => "nobody.1", ReadAsync);
    }

    private async Task ForEachAsync(
        int count, Func<(string, IMessage)> next, Func<string> badToken, Func<WireCall, bool, Task> send)
    {
        var calls = Enumerable.Range(0, count).Select(_ =>
        {
            var (method, request) = next();
            var token = _prng.Next(20) switch { < 9 => _root, < 17 => _alice, < 18 => null, _ => badToken() };
            byte[] end = _prng.Percent(MalformedPercent) ? _encoder.BrokenEnd() : [];
            return (Call: Odd(method, request, token, end), _encoder.HasEmptyRangeEnd);
        }).ToList();
        await Parallel.ForEachAsync(
            calls, new ParallelOptions { MaxDegreeOfParallelism = AtOnce },
            async (one, _) => await send(one.Call, one.HasEmptyRangeEnd));
    }

    private WireCall Odd(string method, IMessage request, string? token, params byte[] end)
    {
        Requests++;
        Methods.Add(method);
        return WireCall.Plain(method, request, token) with { Bytes = [.. _encoder.Encode(request), .. end] };
    }

    private async Task WriteAsync(WireCall call, bool hasEmptyRangeEnd)
    {
        var (ours, expected) = call.Request is MemberRemoveRequest or MemberUpdateRequest
            ? await AskInTurnAsync(call)
            : await AskBothAsync(call);
        Assert.False(Transient.IsSaidIn(ours + expected), Difference(call, expected, ours));
        Assert.False(
            (ours + expected).Contains("DeadlineExceeded: ", StringComparison.Ordinal), Difference(call, expected, ours));
        if (call.Method.Name == "RangeStream")
        {
            // etcd 3.5 does not have it.
            Assert.DoesNotContain(Grpc.GrpcErrors.HandlerFailed.Message, ours, StringComparison.Ordinal);
        }
        else if (Invalid.Any(text => ours.StartsWith(text, StringComparison.Ordinal)
            || expected.StartsWith(text, StringComparison.Ordinal)))
        {
            Assert.True(ours == expected, Difference(call, expected, ours));
        }
    }

    private async Task ReadAsync(WireCall call, bool hasEmptyRangeEnd)
    {
        var (ours, expected) = await AskBothAsync(call);
        if (ours != expected && hasEmptyRangeEnd && call.Request is RangeRequest or TxnRequest)
        {
            // In a read that does not go through the log, Go takes this for "no upper bound", past any permission.
            expected = await (call with { Bytes = call.Request.ToByteArray() }).AskAsync(Go);
        }

        if (call.Request is AuthStatusRequest && (call.Token is null || call.Token == _alice))
        {
            // As in etcd 3.7, everybody gets the answer that root gets.
            expected = await (call with { Token = _root }).AskAsync(Go);
        }

        Assert.True(ours == expected, Difference(call, expected, ours));
    }

    private async Task<(string Ours, string Expected)> AskBothAsync(WireCall call)
    {
        var asking = call.AskAsync(Go);
        return (await call.AskAsync(Netcd), await asking);
    }

    // A Go leader drops a change of membership without an answer until it has applied the one before.
    private async Task<(string Ours, string Expected)> AskInTurnAsync(WireCall call)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastChange, turn.Task);
        try
        {
            return (await AskAsync(Netcd), await AskAsync(Go));
        }
        finally
        {
            turn.SetResult();
        }

        async Task<string> AskAsync(GrpcChannel member)
        {
            await WireCall.Plain("Alarm", new AlarmRequest(), _root).SendAsync(Go);
            return await call.AskAsync(member);
        }
    }

    private async Task AssertEqualAsync()
    {
        // A member that has not applied the last change of a user or role gets "revision of auth store is old".
        await PlainAsync("Alarm", new AlarmRequest());

        // Hashes need a revision after the compacted one. A linearizable read makes each member apply it.
        var put = (PutResponse)await PlainAsync("Put", new PutRequest { Key = Bytes("!round") });
        var all = ByteString.CopyFrom(0);
        List<(string, IMessage)> reads =
        [
            ("Range", new RangeRequest { Key = all, RangeEnd = all }),
            ("HashKV", new HashKVRequest { Revision = put.Header.Revision }),
            ("AuthStatus", new AuthStatusRequest()),
            ("Alarm", new AlarmRequest()),
            ("LeaseLeases", new LeaseLeasesRequest()),
            .. WireRequests.Users.Select(name => ("UserGet", (IMessage)new AuthUserGetRequest { Name = name })),
            .. WireRequests.Roles.Select(name => ("RoleGet", (IMessage)new AuthRoleGetRequest { Role = name })),
        ];
        foreach (var (method, request) in reads)
        {
            await ReadAsync(WireCall.Plain(method, request, _root), hasEmptyRangeEnd: false);
        }

        var hash = (HashKVResponse)await PlainAsync("HashKV", new HashKVRequest());
        _requests.Keys.CompactRevision = Math.Max(0, hash.CompactRevision);
    }

    private async Task SwitchAuthAsync(bool isOn)
    {
        if (isOn != _root is not null)
        {
            var call = isOn
                ? Odd("AuthEnable", new AuthEnableRequest(), null)
                : Odd("AuthDisable", new AuthDisableRequest(), _root);
            await SwitchAsync(call, tokenAfter: null);
            (_root, _alice) = (null, null);

            // A member that does not know of the change yet ignores tokens, or refuses them.
            await ReadAsync(WireCall.Plain("Range", new RangeRequest { Key = Bytes("!") }, null), hasEmptyRangeEnd: false);
        }

        if (isOn)
        {
            // The other member may have to wait for the login when it first sees the token.
            (_root, _alice) = (await LoginAsync("root"), await LoginAsync("alice"));
        }
    }

    private async Task SwitchAlarmAsync(bool hasAlarm, AlarmRequest.Types.AlarmAction action)
    {
        if (hasAlarm)
        {
            var request = new AlarmRequest { Action = action, MemberID = 77, Alarm = AlarmType.Nospace };
            await SwitchAsync(Odd("Alarm", request, _root), tokenAfter: _root);
        }
    }

    // One member makes the change. The other gets the request too, so that their entries can be compared.
    private async Task SwitchAsync(WireCall call, string? tokenAfter)
    {
        var (first, second) = _prng.Percent(50) ? (Go, Netcd) : (Netcd, Go);
        await call.SendAsync(first);
        await (call with { Token = tokenAfter }).AskAsync(second);
    }

    private async Task<string> LoginAsync(string name)
    {
        var call = Odd("Authenticate", new AuthenticateRequest { Name = name, Password = "pw" }, null);
        return Assert.IsType<AuthenticateResponse>(await call.SendAsync(_prng.Percent(50) ? Go : Netcd)).Token;
    }

    private async Task<IMessage> PlainAsync(string method, IMessage request) =>
        await WireCall.Plain(method, request, _root).SendAsync(Netcd) ?? throw new InvalidDataException(method);

    private string Difference(WireCall call, string expected, string ours) =>
        $"seed {seed}, about request {Requests}: {call}\nGo:    {expected}\nnetcd: {ours}";
}
