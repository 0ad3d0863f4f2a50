using Netcd.Grpc;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Watch;

/// <summary>The IDs and headers in the responses that the proxy makes itself.</summary>
public sealed class WatchAnswerTests
{
    private const string Duplicate = "mvcc: duplicate watch ID provided on the WatchStream";

    [Fact]
    public async Task A_half_closed_call_keeps_its_watches()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        stream.Create("k");
        stream.HalfClose();
        await stream.SeesAsync(1);
        var revision = await proxy.PutAsync("k");
        await stream.SeesAsync(2);
        Assert.Equal([revision], stream.Revisions(0));
        Assert.Null(stream.Output.End);
    }

    [Fact]
    public async Task Requested_IDs_are_used_duplicates_refused_and_taken_ones_skipped_in_the_order_of_the_requests()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        foreach (var (i, id) in new long[] { 77, 77, 1, 0, 0, 2, -5 }.Index())
        {
            stream.Create($"k{i}", id);
        }

        stream.Cancel(77);
        stream.Create("again", 77);
        await stream.SeesAsync(9);
        Assert.Equal(
            [(77L, ""), (-1, Duplicate), (1, ""), (0, ""), (2, ""), (-1, Duplicate), (-5, ""), (77, ""), (77, "")],
            stream.Seen.Select(static one => (one.WatchId, one.CancelReason)));

        await proxy.PutAsync("k0");
        var revision = await proxy.PutAsync("again");
        await stream.SeesAsync(10);
        Assert.Equal([revision], stream.Revisions(77));
    }

    [Fact]
    public async Task A_compacted_watcher_keeps_its_ID_until_it_is_canceled()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.PutAsync("a");
        await proxy.Client.Kv.CompactAsync(await proxy.PutAsync("a"));
        var stream = proxy.Open();
        stream.Create("a", id: 5, start: 1);
        await stream.SeesAsync(2);
        stream.Create("a", id: 5);
        stream.Cancel(5);
        stream.Create("a", id: 5);
        await stream.SeesAsync(4);
        Assert.Equal([(-1L, true), (5, false)], stream.Seen[2..].Select(static one => (one.WatchId, one.Canceled)));
    }

    [Fact]
    public async Task Every_response_has_the_members_header()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.PutAsync("a");
        var header = (await proxy.Client.Kv.PutAsync("a", "")).Header;
        await proxy.Client.Kv.CompactAsync(header.Revision);
        var stream = proxy.Open();
        stream.Create("a");
        stream.Create("a", id: 1, start: header.Revision + 1); // Joins the first one.
        stream.Create("a", id: 1);
        stream.Create("a", start: -1);
        stream.Create("b", end: "a");
        stream.Create("c", id: 2);
        stream.Cancel(2);
        stream.Cancel(1);
        stream.RequestProgress();
        await stream.SeesAsync(9);
        Assert.Equal([header], stream.Seen.Select(static one => one.Header).Distinct());

        stream.Create("a", start: 1);
        await stream.SeesAsync(11);
        Assert.All(stream.Seen, one => Assert.Equal(header.ClusterId, one.Header.ClusterId));
    }

    [Fact]
    public async Task The_refusal_of_a_caller_without_a_user_has_the_cluster_ID()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.Client.Auth.UserAddAsync("root", "pw");
        await proxy.Client.Auth.UserGrantRoleAsync("root", "root");
        var header = (await proxy.Client.Kv.PutAsync("a", "")).Header;
        await proxy.Client.Auth.EnableAsync();
        var stream = proxy.Open();
        stream.Create("a");
        await stream.SeesAsync(1);
        Assert.Equal((true, header.ClusterId), (stream.Seen[0].Canceled, stream.Seen[0].Header.ClusterId));
    }

    [Fact]
    public async Task A_stream_that_requires_a_leader_gets_answers_to_progress_requests()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await using var probe = new LeaderProbe(proxy.Client, TimeProvider.System);
        probe.EndWhenLost(new Support.RecordedOutput().Call(), CancellationToken.None);
        var stream = proxy.Open(requiresLeader: true);
        await stream.CreateAsync("a");
        await stream.CreateAsync("b");
        stream.RequestProgress();
        await stream.SeesAsync(3);
        Assert.Equal(-1, stream.Seen[2].WatchId);
    }

    [Fact]
    public async Task An_invalid_request_ends_the_call()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        stream.Send([0x0a, 0x05]);
        await Eventually.TrueAsync(() => stream.Output.End is not null);
        Assert.Equal(StatusCode.Internal, stream.Output.End?.Code);
    }
}
