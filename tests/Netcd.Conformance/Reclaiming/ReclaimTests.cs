using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Ctl;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.Conformance.Takeover;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Reclaiming;

/// <summary><c>etcdctl reclaim</c> on clusters that writes have driven into the NOSPACE alarm.</summary>
[StartsEarly]
public sealed class ReclaimTests
{
    private const string Root = "--user=root:secret";

    private static readonly string[] Flags = ["--quota-backend-bytes=8388608", "--bcrypt-cost=4"];

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3423)]
    public async Task A_cluster_full_of_old_revisions_accepts_writes_again_with_all_its_keys(ServerKind kind)
    {
        await using var cluster = await StartAsync(kind, 3);
        var client = cluster.Members[0].Client;
        await FillAsync(cluster, static _ => "/app/state/hot");
        var before = await client.EverythingAsync();

        var shown = (await ReclaimAsync(cluster)).Success;
        Assert.Contains("Old revisions take the most space.", shown, StringComparison.Ordinal);
        Assert.Contains("most rewritten  /app/state/hot", shown, StringComparison.Ordinal);
        Assert.Contains($"1. Compact at revision {before.Header.Revision},", shown, StringComparison.Ordinal);
        Assert.EndsWith("Nothing was changed: use --yes to carry out the plan.\n", shown, StringComparison.Ordinal);
        AssertStopped("kept-history", await ReclaimAsync(cluster, "--yes", "--defrag-only", "-w", "json"));
        await AssertAlarmAndHistoryAsync(cluster);

        var report = JsonNode.Parse((await ReclaimAsync(cluster, "--yes", "-w", "json")).Success)!;
        Assert.Equal(("done", before.Header.Revision), ((string?)report["status"], (long)report["result"]!["compactedAt"]!));
        Assert.Equal(3, report["result"]!["defragmented"]!.AsArray().Count);
        foreach (var member in cluster.Members)
        {
            Assert.Equal(before.Kvs, (await member.Client.EverythingAsync()).Kvs);
            Assert.InRange((await member.Client.StatusAsync()).DbSize, 1, 2_000_000);
        }

        await client.PutAsync("after", "yes");
        Assert.Contains("No step would gain space", (await ReclaimAsync(cluster, "--yes")).Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_store_full_of_live_keys_keeps_its_alarm_until_keys_are_deleted(ServerKind kind)
    {
        // Free pages may raise the alarm of Go's etcd while live keys take less than 90 % of the quota. So the first
        // 91 % are written under a higher one.
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3));
        for (var number = 0; number < 255; number++)
        {
            await cluster.Members[0].Client.PutAsync($"/app/blobs/early-{number}", new string('x', 30_000));
        }

        foreach (var member in cluster.Members)
        {
            await member.StopAsync();
            member.OwnFlags = Flags;
            await member.StartAsync();
        }

        await cluster.WaitHealthyAsync();
        var client = cluster.Members[0].Client;
        await RaiseAlarmAsync(cluster, static number => $"/app/blobs/{number}");
        var before = await client.EverythingAsync();

        var refused = await ReclaimAsync(cluster, "--yes");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("Live keys fill the store.", refused.Output, StringComparison.Ordinal);
        Assert.Contains("Most space is taken by /app/blobs/", refused.Output, StringComparison.Ordinal);

        // Without the scan, only the sizes after the steps show it.
        AssertStopped("live-keys", await ReclaimAsync(cluster, "--yes", "--scan-timeout=0", "-w", "json"));
        Assert.NotEmpty((await client.AlarmAsync(new AlarmRequest())).Alarms);
        Assert.Equal(before.Kvs, (await client.EverythingAsync()).Kvs);

        await cluster.Ctl().OkAsync("del", "--prefix", "/app/blobs/");
        Assert.Contains("accepts writes again", (await ReclaimAsync(cluster, "--yes")).Success, StringComparison.Ordinal);
        await client.PutAsync("after", "yes");
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Nothing_changes_while_one_of_three_members_is_stopped(ServerKind kind)
    {
        await using var cluster = await StartAsync(kind, 3);
        await FillAsync(cluster, static _ => "hot");
        await cluster.Members[2].StopAsync();
        await cluster.LeaderAsync();
        var refused = await ReclaimAsync(cluster, "--yes", "-w", "json");
        AssertStopped("member-down", refused);
        Assert.Matches("add one that does to --endpoints.*If writes cannot wait.*alarm disarm", refused.Output);
        await AssertAlarmAndHistoryAsync(cluster);

        await cluster.Members[2].StartAsync();
        await cluster.LeaderAsync();
        Assert.Contains("accepts writes again", (await ReclaimAsync(cluster, "--yes")).Success, StringComparison.Ordinal);
        await cluster.Members[2].Client.PutAsync("after", "yes");
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_full_learner_keeps_the_alarm_raised(ServerKind kind)
    {
        await using var cluster = await StartAsync(kind, 1);
        await MemberSteps.JoinAsync(cluster, cluster.Members[0], kind, isLearner: true);
        await FillAsync(cluster, static _ => "hot");
        await EnableAuthAsync(cluster);
        var result = await ReclaimAsync(cluster, Root, "--yes", "-w", "json");
        AssertStopped("full-learner", result);
        var done = JsonNode.Parse(result.Output)!["result"]!;
        Assert.Equal(cluster.Members[0].Name, (string?)Assert.Single(done["defragmented"]!.AsArray()));
        Assert.NotEmpty(done["noSpaceAlarms"]!.AsArray());
    }

    [Theory]
    [InlineData(ServerKind.Netcd, true)]
    [InlineData(ServerKind.Go, true)]
    [InlineData(ServerKind.Go3516, false)]
    [InlineData(ServerKind.Go3423, false)]
    public async Task With_users_only_root_reclaims(ServerKind kind, bool withMutualTls)
    {
        await using var cluster = await StartAsync(kind, 3, withMutualTls);
        await FillAsync(cluster, static _ => "hot");
        await EnableAuthAsync(cluster);
        var refused = await ReclaimAsync(cluster, "--user=alice:secret", "--yes", "-w", "json");
        AssertStopped("denied", refused);
        Assert.Equal("refused", (string?)JsonNode.Parse(refused.Output)!["status"]);

        var done = (await ReclaimAsync(cluster, Root, "--yes")).Success;
        Assert.Contains("Done: compacted at revision", done, StringComparison.Ordinal);
        Assert.Contains("MB left below its quota.", done, StringComparison.Ordinal);
        await cluster.Ctl().OkAsync(Root, "put", "after", "yes");
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_proxy_is_named_as_such_and_ignored_beside_a_member(ServerKind kind)
    {
        await using var cluster = await StartAsync(kind, 1);
        await using var proxy = await GrpcProxy.StartAsync(kind, cluster.Members[0].ClientUrl);
        var endpoint = $"--endpoints={proxy.ClientUrl}";
        var refused = await CtlTool.Netcd.RunAsync([endpoint, .. Etcdctl.Patience, "reclaim", "-w", "json"]);
        AssertStopped("no-member-list", refused);
        Assert.Contains("it is a proxy", refused.Output, StringComparison.Ordinal);
        var shown = await CtlTool.Netcd.RunAsync([endpoint, .. ArgumentsOf(cluster)]);
        Assert.Contains("No alarm is raised.", shown.Success, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_advertised_address_is_no_lost_quorum()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, 2);
        var hidden = cluster.Members[1];
        await hidden.StopAsync();
        hidden.OwnFlags = [$"--advertise-client-urls=http://127.0.0.1:{FreePorts.Take()}"];
        await hidden.StartAsync();
        await cluster.WaitHealthyAsync();
        await FillAsync(cluster, static _ => "hot");
        AssertStopped("unreachable", await ReclaimAsync(cluster, "--yes", "-w", "json"));
        var done = await ReclaimAsync(cluster, "--yes", $"--endpoints={hidden.ClientUrl}");
        Assert.Contains("accepts writes again", done.Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("2000h")]
    public async Task A_time_limit_that_no_timer_takes_is_refused(string limit)
    {
        var result = await CtlTool.Netcd.RunAsync(
            [$"--endpoints=127.0.0.1:{FreePorts.Take()}", $"--command-timeout={limit}", "reclaim"]);
        Assert.Equal(128, result.ExitCode);
        Assert.Contains("--command-timeout must be above 0", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task At_a_terminal_only_yes_carries_out_the_plan()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, 1);
        await FillAsync(cluster, static _ => "hot");
        string[] command = [CtlTool.Netcd.Path(), .. ArgumentsOf(cluster)];
        await Terminal.RunAsync(command, null, "expect [y/N] ", "send \\n", "expect Nothing was changed");
        await AssertAlarmAndHistoryAsync(cluster);
        await Terminal.RunAsync(command, null, "expect [y/N] ", "send y\\n", "expect accepts writes again");
        await cluster.Members[0].Client.PutAsync("after", "yes");
    }

    private static Task<EtcdCluster> StartAsync(ServerKind kind, int size, bool tls = false) =>
        EtcdCluster.StartAsync(ClusterOptions.Of(kind, size) with { Flags = Flags, Tls = tls });

    private static string[] ArgumentsOf(EtcdCluster cluster) =>
        [$"--endpoints={cluster.Members[0].ClientUrl}", .. cluster.ClientFlags, .. Etcdctl.Patience, "reclaim"];

    private static Task<ProcessResult> ReclaimAsync(EtcdCluster cluster, params string[] flags) =>
        CtlTool.Netcd.RunAsync([.. ArgumentsOf(cluster), .. flags]);

    private static async Task FillAsync(EtcdCluster cluster, Func<int, string> keyOf)
    {
        var client = cluster.Members[0].Client;
        await client.PutAsync("/config/a", "1");
        await client.PutAsync("/config/b", "2");
        await RaiseAlarmAsync(cluster, keyOf);
    }

    private static async Task RaiseAlarmAsync(EtcdCluster cluster, Func<int, string> keyOf)
    {
        var client = cluster.Members[0].Client;
        var refusal = await Assert.ThrowsAsync<GrpcException>(async () =>
        {
            for (var number = 0; number < 1000; number++)
            {
                await client.PutAsync(keyOf(number), new string('x', 30_000));
            }
        });
        Assert.Contains("database space exceeded", refusal.Message, StringComparison.Ordinal);
        await Eventually.UntilAsync("a member has not written its file", async () =>
            (await Task.WhenAll(cluster.Members.Select(static member => member.Client.StatusAsync())))
            .All(static status => status.DbSize > 7_600_000 && status.Errors.Count > 0));
    }

    private static async Task EnableAuthAsync(EtcdCluster cluster)
    {
        var etcdctl = cluster.Ctl(cluster.Members[0]);
        await etcdctl.OkAsync("user", "add", "root:secret");
        await etcdctl.OkAsync("user", "add", "alice:secret");
        await etcdctl.OkAsync("role", "add", "root");
        await etcdctl.OkAsync("user", "grant-role", "root", "root");
        await etcdctl.OkAsync("auth", "enable");
    }

    private static void AssertStopped(string obstacle, ProcessResult result) => Assert.True(
        result.ExitCode == 1 && (string?)JsonNode.Parse(result.Output)!["obstacle"]?["kind"] == obstacle,
        result.Output + result.Error);

    private static async Task AssertAlarmAndHistoryAsync(EtcdCluster cluster)
    {
        Assert.NotEmpty((await cluster.Members[0].Client.AlarmAsync(new AlarmRequest())).Alarms);
        Assert.Single((await cluster.Members[0].Client.EverythingAsync(revision: 2)).Kvs);
    }
}
