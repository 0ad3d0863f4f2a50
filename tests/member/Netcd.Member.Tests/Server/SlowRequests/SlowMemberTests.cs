using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.SlowRequests;

public sealed class SlowMemberTests
{
    [Fact]
    public async Task A_large_transaction_shows_the_steps_that_took_long()
    {
        var log = new LogLines();
        var time = new SteppingTime();
        using var member = await TestMember.StartAsync(change: options => options with { Log = log, Time = time });
        time.StepBy(TimeSpan.FromMilliseconds(60));
        await member.AskAsync(InternalRequestKind.Txn, Messages.Of(
            (2, Messages.Operation(1, Messages.Of((1, "a"), (2, "b")))),
            (2, Messages.Operation(2, Messages.Put("key", "secret"))),
            (2, Messages.Operation(3, Messages.Of((1, "a"), (2, "b"))))));

        // The line is logged after the answer is sent, so wait for another request.
        await member.PutAsync("next", "v");
        var fields = Of(log, "transaction");
        Assert.Contains("read_only:false; response_revision:2; number_of_response:3; ", (string)fields["detail"]!, StringComparison.Ordinal);
        var steps = string.Join('\n', (IEnumerable<string>)fields["steps"]!);
        Assert.Contains("'compare'", steps, StringComparison.Ordinal);
        Assert.Contains("'check requests'", steps, StringComparison.Ordinal);
        Assert.Contains(
            "'range keys from bolt db' {req_type:range; range_begin:a; range_end:b; }", steps, StringComparison.Ordinal);
        Assert.Contains(
            "'store kv pair into bolt db' {req_type:put; key:key; req_size:", steps, StringComparison.Ordinal);
        Assert.Contains(
            "'delete keys' {req_type:delete_range; range_begin:a; range_end:b; }", steps, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", steps, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_physical_compaction_shows_how_long_it_took()
    {
        var log = new LogLines();
        var time = new SteppingTime();
        using var member = await TestMember.StartAsync(change: options => options with { Log = log, Time = time });
        await member.PutAsync("k", "1");
        await member.PutAsync("k", "2");
        time.StepBy(TimeSpan.FromMilliseconds(60));
        await member.AskAsync(InternalRequestKind.Compaction, [0x08, 2, 0x10, 1]);
        await member.PutAsync("next", "v");
        var fields = Of(log, "compact");
        Assert.StartsWith("{revision:2; response_revision:3; }", (string)fields["detail"]!, StringComparison.Ordinal);
    }

    // This member proposes such requests itself, so it can also measure how long they take.
    [Fact]
    public async Task A_slow_version_2_request_is_logged()
    {
        var log = new LogLines();
        var time = new SteppingTime();
        using var member = await TestMember.StartAsync(change: options => options with { Log = log, Time = time });
        time.StepBy(TimeSpan.FromMilliseconds(160));
        var waiter = new ReplyWaiter();
        var id = member.Member.NextRequestId();
        member.Member.Propose(id, new V2Request(id, "QGET", "/", default).Encode(), waiter);
        Assert.Equal(Refusal.None, (await waiter.Result).Refusal);

        await member.PutAsync("next", "v");
        Assert.Contains("Method:\"QGET\"", SlowRequest(log), StringComparison.Ordinal);
    }

    private static string SlowRequest(LogLines log) => (string)log.All
        .First(line => line.Message == "apply request took too long"
            && line.Fields["request"] is string request
            && request.Contains("Method", StringComparison.Ordinal))
        .Fields["request"]!; // The line was found by this field.

    private static Dictionary<string, object?> Of(LogLines log, string operation) => log.All
        .First(line => line.Message.EndsWith("] " + operation, StringComparison.Ordinal)).Fields;
}
