using System.Text;
using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;
using static Netcd.Api.Tests.Support.TestApi;

namespace Netcd.Api.Tests.KeyLimits;

public sealed class KeyLimitTests
{
    [Fact]
    public async Task Only_new_keys_under_a_full_prefix_are_refused_and_they_never_reach_the_log()
    {
        using var api = await StartFullAsync();
        var index = api.Member.AppliedIndex;
        Assert.Equal(
            new Status(
                StatusCode.ResourceExhausted,
                "netcd: too many keys under \"/a/\": it has 2, this request would add 1, and --key-limits allows 2"),
            (await api.KvAsync("Put", Put("/a/3").RequestPut)).Status);
        Assert.Equal(index, api.Member.LastEntry.Index);

        await api.PutAsync("/a/1", "updated");
        await api.PutAsync("/b/1", "elsewhere");
        Assert.Equal(Status.OK, (await api.KvAsync("DeleteRange", Delete("/a/2").RequestDeleteRange)).Status);
        await api.PutAsync("/a/3", "fits");
        Assert.Equal(StatusCode.ResourceExhausted, (await api.KvAsync("Put", Put("/a/2").RequestPut)).Status.Code);
        Assert.Empty(api.Member.Alarms);
    }

    [Fact]
    public async Task Entries_of_other_members_are_applied_above_the_limit_and_then_keys_can_be_updated_but_not_replaced()
    {
        using var api = await StartFullAsync();
        await ApplyPutAsync(api, "/a/3");
        await api.PutAsync("/a/3", "updated");
        var replacement = new TxnRequest { Success = { Delete("/a/3"), Put("/a/4") } };
        Assert.Contains("it has 3, this request would add 1,", (await api.KvAsync("Txn", replacement)).Status.Message, StringComparison.Ordinal);
        replacement.Success.Add(Delete("/a/2"));
        Assert.Equal(Status.OK, (await api.KvAsync("Txn", replacement)).Status);
    }

    [Theory]
    [InlineData("/registry/masterleases/10.0.0.1", true)]
    [InlineData("/clusters/a/masterleases/fd00::1", true)]
    [InlineData("/registry/peerserverleases/apiserver-abc", true)]
    [InlineData("/registry/leases/kube-system/apiserver-abc", true)]
    [InlineData("/registry/services/specs/default/kubernetes", true)]
    [InlineData("/registry/services/endpoints/default/kubernetes", true)]
    [InlineData("/kubernetes.io/endpointslices/default/kubernetes", true)]
    [InlineData("/registry/servicecidrs/kubernetes", true)]
    [InlineData("/registry/ipaddresses/10.96.0.1", true)]
    [InlineData("/registry/ipaddresses/fd00::1", true)]
    [InlineData("/registry/ipaddresses/10.96.0.2", false)]
    [InlineData("/registry/configmaps/masterleases/report", false)]
    [InlineData("/registry/configmaps/masterleases/17", false)]
    [InlineData("/registry/leases/shop/apiserver-abc", false)]
    [InlineData("/registry/endpointslices/shop/kubernetes", false)]
    public async Task An_API_server_can_announce_itself_under_a_full_prefix(string key, bool passes)
    {
        using var api = await StartAsync(Source("/ 0"));
        var create = new TxnRequest { Compare = { Modified(key, 0) }, Success = { Put(key) } };
        Assert.Equal(passes ? StatusCode.OK : StatusCode.ResourceExhausted, (await api.KvAsync("Txn", create)).Status.Code);
        create = new TxnRequest { Success = { Put(key), Put("/beside") } };
        Assert.Equal(StatusCode.ResourceExhausted, (await api.KvAsync("Txn", create)).Status.Code);
    }

    [Fact]
    public async Task An_update_of_a_deleted_object_gets_its_conflict_and_not_the_limit()
    {
        using var api = await StartFullAsync();
        var update = new TxnRequest { Compare = { Modified("/a/9", 5) }, Success = { Put("/a/9") } };
        Assert.False((await api.KvAsync("Txn", update)).As(TxnResponse.Parser).Succeeded);
        var kept = new PutRequest { Key = Bytes("/a/9"), IgnoreValue = true };
        Assert.Equal(ErrorTable.For(Refusal.KeyNotFound), (await api.KvAsync("Put", kept)).Status);
    }

    // The twin has no limits, and shows what each transaction does.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_transaction_is_refused_exactly_if_it_would_grow_a_prefix_beyond_its_limit(ulong seed)
    {
        var prng = new Prng(seed);
        (string Prefix, int Max)[] limits = [("/", 7), ("/a/", 3), ("/b/", 3), ("/c/", 1)];
        using var api = await StartAsync(Source("/ 7\n/*/ 3\n/c/ 1\n/d/ 1 warn"));
        using var twin = await TestApi.StartAsync();
        string Key() => $"/{(char)('a' + prng.Next(4))}/{prng.Next(6)}";
        RequestOp Operation(int depth) => prng.Next(12) switch
        {
            0 => Delete(Key()),
            1 => Delete(Key(), Key()),
            2 when depth < 2 => new RequestOp { RequestTxn = Txn(depth + 1) },
            _ => Put(Key()),
        };
        TxnRequest Txn(int depth) => new()
        {
            Compare = { Modified(Key(), 0) },
            Success = { Enumerable.Range(0, prng.Next(4)).Select(_ => Operation(depth)) },
            Failure = { Enumerable.Range(0, prng.Next(4)).Select(_ => Operation(depth)) },
        };

        var refused = 0;
        for (var round = 0; round < 400; round++)
        {
            var (txn, before) = (Txn(0), await KeysAsync(api));
            var free = (await twin.KvAsync("Txn", txn)).Status;
            var after = await KeysAsync(twin);
            var exceeded = limits.Where(limit => Count(after, limit.Prefix) > Math.Max(limit.Max, Count(before, limit.Prefix))).ToList();
            var status = (await api.KvAsync("Txn", txn)).Status;
            if (exceeded.Count == 0)
            {
                Assert.Equal(free, status);
                continue;
            }

            refused++;
            Assert.Contains(exceeded, limit => status.Message.Contains($"under \"{limit.Prefix}\": it has {Count(before, limit.Prefix)},", StringComparison.Ordinal));
            Assert.Equal(before, await KeysAsync(api));
            await twin.KvAsync("DeleteRange", Delete("/", "0").RequestDeleteRange);
            await twin.KvAsync("Txn", new TxnRequest { Success = { before.Select(Put) } });
        }

        Assert.InRange(refused, 40, 360);

        static int Count(string[] keys, string prefix) => keys.Count(key => key.StartsWith(prefix, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_key_that_is_deleted_twice_or_put_back_makes_no_room()
    {
        using var api = await StartFullAsync();
        TxnRequest[] requests =
        [
            new() { Success = { Delete("/a/1"), Delete("/a/0", "/a/2"), Put("/a/3"), Put("/a/4") } },
            new() { Success = { Delete("/a/2", "\0"), Put("/a/2"), Put("/a/3") } },
        ];
        foreach (var request in requests)
        {
            Assert.Contains("would add 1,", (await api.KvAsync("Txn", request)).Status.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Transactions_that_delete_the_same_key_share_the_room_that_it_leaves()
    {
        using var api = await StartFullAsync();
        var calls = Enumerable.Range(10, 50).Select(number => api.KvAsync("Txn", new TxnRequest { Success = { Delete("/a/1"), Put($"/a/{number}") } })).ToList();
        await Eventually.TrueAsync(() =>
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(5));
            return calls.TrueForAll(call => call.IsCompleted);
        });

        Assert.Equal((49, 2), ((await Task.WhenAll(calls)).Count(result => result.Status.Code == StatusCode.ResourceExhausted), api.Member.Store.KeyCount));
    }

    [Fact]
    public async Task A_transaction_with_more_puts_than_the_quick_check_takes_is_counted_too()
    {
        using var api = await StartAsync(Source("/a/ 2000"));
        static TxnRequest Large(int first) => new()
        {
            Success =
            {
                Enumerable.Range(first, 30).Select(part => new RequestOp
                {
                    RequestTxn = new TxnRequest { Success = { Enumerable.Range(0, 50).Select(key => Put($"/a/{part}-{key}")) } },
                }),
            },
        };
        Assert.Equal(Status.OK, (await api.KvAsync("Txn", Large(0))).Status);
        Assert.Contains("it has 1500, this request would add 550,", (await api.KvAsync("Txn", Large(11))).Status.Message, StringComparison.Ordinal);
        Assert.Equal(Status.OK, (await api.KvAsync("Txn", Large(10))).Status);
    }

    [Fact]
    public async Task A_key_with_more_limited_prefixes_than_the_quick_check_takes_counts_for_each()
    {
        const string Folder = "/a/b/c/d/e/f/g/h/i/j/";
        using var api = await StartAsync(Source(string.Concat(Enumerable.Range(1, Folder.Length).Select(length => $"{Folder[..length]} {30 - length}\n"))));
        await api.KvAsync("Txn", new TxnRequest { Success = { Enumerable.Range(0, 9).Select(key => Put($"{Folder}{key}")) } });
        Assert.Contains($"under \"{Folder}\": it has 9,", (await api.KvAsync("Put", Put($"{Folder}x").RequestPut)).Status.Message, StringComparison.Ordinal);
        await api.PutAsync("/a/b/c/d/e/f/g/h/x", "v");
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1500)]
    public async Task Writers_at_the_same_time_get_exactly_the_room_that_there_is(int limit)
    {
        using var api = await StartAsync(Source($"/a/ {limit}"));
        await api.PutAsync("/a/old", "v");
        var calls = Enumerable.Range(0, limit + 100)
            .SelectMany(number => new[] { api.KvAsync("Put", Put("/a/old").RequestPut), api.KvAsync("Put", Put($"/a/{number}").RequestPut) }).ToList();
        await Eventually.TrueAsync(() =>
        {
            api.Time.Advance(TimeSpan.FromMilliseconds(5));
            return calls.TrueForAll(call => call.IsCompleted);
        });

        var codes = (await Task.WhenAll(calls)).Select(result => result.Status.Code).ToList();
        Assert.All(codes.Where((_, place) => place % 2 == 0), code => Assert.Equal(StatusCode.OK, code));
        Assert.Equal(101, codes.Count(code => code == StatusCode.ResourceExhausted));
        Assert.Equal(limit, api.Member.Store.KeyCount);
    }

    [Fact]
    public async Task A_member_that_lags_takes_no_update_for_a_new_key_and_one_that_is_cut_off_decides_nothing()
    {
        using var api = await StartFullAsync();
        var reading = new TaskCompletionSource<IReadWaiter>();
        api.Member.Reading = reading.SetResult;
        var update = api.KvAsync("Put", Put("/a/3").RequestPut);
        var waiter = await reading.Task;
        await ApplyPutAsync(api, "/a/3");
        waiter.Ready();
        Assert.Equal(Status.OK, (await update).Status);

        api.Member.ReadIndexRefusal = Refusal.Timeout;
        Assert.Equal(ErrorTable.For(Refusal.Timeout), (await api.KvAsync("Put", Put("/a/4").RequestPut)).Status);
    }

    [Fact]
    public async Task A_user_without_permission_learns_nothing_from_a_limit()
    {
        using var api = await StartFullAsync();
        await api.AddUserAsync("alice", new Permission { Key = Bytes("own"), PermType = Permission.Types.Type.Readwrite });
        await api.EnableAuthAsync();
        var token = ("token", await api.LoginAsync("alice"));
        var denied = ErrorTable.For(Refusal.PermissionDenied);
        Assert.Equal(denied, (await api.CallAsync("/etcdserverpb.KV/Put", Put("/a/3").RequestPut, token)).Status);
        Assert.Equal(denied, (await api.CallAsync("/etcdserverpb.KV/Txn", new TxnRequest { Success = { Put("/a/3") } }, token)).Status);
    }

    [Fact]
    public async Task A_write_whose_result_is_unknown_keeps_its_room_until_a_later_read_index()
    {
        using var api = await TestApi.StartAsync();
        var limiter = new KeyLimiter(api.Member.Store, Source("/a/ 1"));
        var (first, second) = (Put("/a/1").RequestPut.ToByteArray(), Put("/a/2").RequestPut.ToByteArray());
        Assert.True(limiter.TryAdmit(InternalRequestKind.Put, first, out var reservation));
        var early = limiter.Doubts;
        Assert.True(limiter.Decide(InternalRequestKind.Put, second, early).MustWait);

        ((IProposalWaiter)reservation!).Refused(Refusal.Timeout);
        Assert.False(limiter.TryAdmit(InternalRequestKind.Put, second, out _));
        Assert.True(limiter.Decide(InternalRequestKind.Put, second, early).MustWait);
        Assert.NotNull(limiter.Decide(InternalRequestKind.Put, second, limiter.Doubts).Reservation);
    }

    [Fact]
    public async Task Puts_that_pass_without_a_look_at_their_keys_count_for_every_prefix()
    {
        using var api = await TestApi.StartAsync();
        var source = Source("/*/ 3000");
        var limiter = new KeyLimiter(api.Member.Store, source);
        List<KeyReservation> Admit(int most) => [.. Enumerable.Range(0, most)
            .Select(number => limiter.TryAdmit(InternalRequestKind.Put, Put($"/a/new-{number}").RequestPut.ToByteArray(), out var room) ? room : null)
            .OfType<KeyReservation>()];
        await api.PutAsync("/a/before", "v");
        var sorted = Admit(500);
        limiter.Survey(1, default);
        await api.PutAsync("/a/after", "v");

        var all = sorted.Concat(Admit(5000)).ToList();
        Assert.Equal((2998, 2998 - 500 - 1024), (all.Count, limiter.Accounts.Unsorted.Reserved));
        Assert.True(limiter.Decide(InternalRequestKind.Put, Put("/a/last").RequestPut.ToByteArray(), 0).MustWait);
        all.ForEach(static room => room.Release());
        source.Rules = Source("/*/ 3").Rules;
        Assert.Single(Admit(5));
    }

    [Fact]
    public async Task Made_up_prefixes_take_limited_memory_and_do_not_displace_a_reservation()
    {
        using var api = await TestApi.StartAsync();
        var limiter = new KeyLimiter(api.Member.Store, Source("/*/ 1\n/idle/ 1"));
        bool Admits(string key, out KeyReservation? room) => limiter.TryAdmit(InternalRequestKind.Put, Put(key).RequestPut.ToByteArray(), out room);
        Assert.True(Admits("/a/1", out _));
        Assert.True(Admits("/idle/1", out var ended));
        ended!.Release();
        for (var number = 0; number < 5000; number++)
        {
            Assert.True(Admits($"/{number}{new string('x', 2000)}/k", out var room));
            room!.Release();
        }

        Assert.InRange(limiter.Accounts.Bytes, 1, 5 << 20);
        Assert.Equal((false, true, false), (Admits("/a/2", out _), Admits("/idle/1", out _), Admits("/idle/2", out _)));
    }

    [Fact]
    public async Task A_remembered_count_notices_the_keys_of_other_members_and_new_rules()
    {
        var source = Source("/a/ 1100");
        using var api = await StartAsync(source);
        await api.PutAsync("/a/first", "v");
        await Task.WhenAll(Enumerable.Range(1, 1099).Select(number => ApplyPutAsync(api, $"/a/{number}")));
        Assert.Equal(StatusCode.ResourceExhausted, (await api.KvAsync("Put", Put("/a/last").RequestPut)).Status.Code);
        source.Rules = Source("/a/ 1101").Rules;
        await api.PutAsync("/a/last", "v");
    }

    [Fact]
    public async Task The_metrics_have_the_rules_and_the_ten_fullest_prefixes_of_each()
    {
        using var api = await StartAsync(Source("/r/{kind}/ 12\n/r/{kind}/*/ 1 warn\n/r/k0/ none\n/empty/ 5"));
        for (var kind = 0; kind <= 12; kind++)
        {
            var folder = kind == 12 ? "a.io/reports" : $"k{kind}";
            await api.KvAsync("Txn", new TxnRequest { Success = { Enumerable.Range(0, kind == 0 ? 30 : kind).Select(key => Put($"/r/{folder}/{(kind == 12 ? "shop/" : "")}{key}")) } });
        }

        await api.KvAsync("Put", Put("/r/a.io/reports/more").RequestPut);
        string[] expected =
        [
            """netcd_key_limit{action="none",rule="/r/k0/"} -1""",
            """netcd_key_limit{action="refuse",rule="/empty/"} 5""",
            """netcd_key_limit{action="refuse",rule="/r/{kind}/"} 12""",
            """netcd_key_limit{action="warn",rule="/r/{kind}/*/"} 1""",
            """netcd_key_limit_keys{prefix="/empty/",rule="/empty/"} 0""",
            """netcd_key_limit_keys{prefix="/r/a.io/reports/",rule="/r/{kind}/"} 12""",
            """netcd_key_limit_keys{prefix="/r/a.io/reports/shop/",rule="/r/{kind}/*/"} 12""",
            .. Enumerable.Range(3, 9).Select(kind => $$"""netcd_key_limit_keys{prefix="/r/k{{kind}}/",rule="/r/{kind}/"} {{kind}}"""),
            """netcd_key_limit_refusals_total{rule="/empty/"} 0""",
            """netcd_key_limit_refusals_total{rule="/r/{kind}/"} 1""",
            "netcd_key_limits_file_bad 0",
        ];
        await Eventually.EqualAsync(string.Join('\n', expected.Order(StringComparer.Ordinal)), async () =>
        {
            api.Time.Advance(TimeSpan.FromSeconds(3));
            var lines = (await api.WebAsync("/metrics")).Body.Split('\n');
            return string.Join('\n', lines.Where(line => line.StartsWith("netcd_key_limit", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        });
    }

    private static KeyLimitSource Source(string rules) => new(KeyLimitFile.Parse(Encoding.UTF8.GetBytes(rules)));

    private static Task<TestApi> StartAsync(KeyLimitSource source) => TestApi.StartAsync(options => options with { KeyLimits = source });

    private static async Task<TestApi> StartFullAsync()
    {
        var api = await StartAsync(Source("/a/ 2"));
        await api.PutAsync("/a/1", "v");
        await api.PutAsync("/a/2", "v");
        return api;
    }

    private static async Task ApplyPutAsync(TestApi api, string key) => Assert.Equal(
        Refusal.None, await api.ApplyAsync(id => InternalRequestEncoder.Encode(InternalRequestKind.Put, Put(key).RequestPut.ToByteArray(), id, [], 0)));

    private static async Task<string[]> KeysAsync(TestApi api) =>
        [.. (await api.RangeAsync(new RangeRequest { Key = Bytes("/"), RangeEnd = Bytes("0") })).Kvs.Select(one => one.Key.ToStringUtf8())];

    private static RequestOp Put(string key) => new() { RequestPut = new PutRequest { Key = Bytes(key), Value = Bytes("v") } };

    private static RequestOp Delete(string key, string end = "") =>
        new() { RequestDeleteRange = new DeleteRangeRequest { Key = Bytes(key), RangeEnd = Bytes(end) } };

    private static Compare Modified(string key, long revision) =>
        new() { Key = Bytes(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };
}
