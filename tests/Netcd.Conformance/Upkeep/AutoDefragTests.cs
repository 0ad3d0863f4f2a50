using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Upkeep;

/// <summary>With <c>--auto-defrag</c>, files shrink by themselves. The simulator tries the rule under faults.</summary>
public sealed class AutoDefragTests
{
    private const long FilledBytes = 12 << 20;
    private const string Finished = "finished defragmenting directory";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly string[] Rule = ["--auto-defrag", "--auto-defrag-free-megabytes=4", "--auto-defrag-interval=20s"];

    [Fact]
    public async Task Members_shrink_one_at_a_time_and_the_leader_last_and_Go_etcd_reads_the_files()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(ServerKind.Netcd, 4) with { Tls = true, Flags = [ClusterOptions.SteadyLeader] });
        var (members, absent) = (cluster.Members.SkipLast(1).ToList(), cluster.Members[^1]);
        await RestartWithRuleAsync(cluster, members);
        var leader = members[0];
        await cluster.MoveLeaderAsync(leader);

        // The leader yields only to followers that have applied the compaction. The absent member holds all back until they have.
        await absent.StopAsync();
        await FillAndEmptyAsync(leader.Client, members.Select(member => member.Client));
        await Task.WhenAll(members.Select(member => member.Server.WaitForLogAsync("a member does not answer", Limit)));
        await absent.StartAsync();
        foreach (var member in members)
        {
            await member.Server.WaitForLogAsync(Finished, Limit);
            Assert.InRange((await member.Client.StatusAsync()).DbSize, 1, FilledBytes / 3);
        }

        var turns = members
            .Select(member => (Member: member, From: TimeOf(member, "starting auto defragmentation"), Until: TimeOf(member, Finished)))
            .OrderBy(turn => turn.From).ToList();
        Assert.All(turns.Zip(turns.Skip(1)), pair => Assert.True(pair.First.Until <= pair.Second.From, $"{pair} overlap"));
        Assert.Same(leader, turns[^1].Member);

        // Go etcd has no hash at the compacted revision.
        await leader.Client.PutAsync("other", "kept");
        leader.OwnFlags = [];
        await leader.ReplaceAsync(ServerKind.Go);
        await cluster.AssertSameHashesAsync();
        Assert.Equal("kept", Assert.Single((await leader.Client.EverythingAsync()).Kvs).Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_member_that_does_not_answer_delays_the_others_and_one_of_Go_etcd_does_not()
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Netcd, ServerKind.Go, ServerKind.Go));
        var (netcd, absent) = (cluster.Members[0], cluster.Members[2]);
        await RestartWithRuleAsync(cluster, [netcd]);
        await absent.StopAsync();
        await FillAndEmptyAsync((await cluster.LeaderAsync()).Client, netcd.Client);
        await netcd.Server.WaitForLogAsync("a member does not answer", Limit);
        Assert.Contains("netcd_auto_defrag_delayed{reason=\"unreachable\"} 1\n", await MetricsAsync(netcd.ClientUrl), StringComparison.Ordinal);
        Assert.DoesNotContain("starting auto defragmentation", netcd.Server.Log, StringComparison.Ordinal);

        await absent.StartAsync();
        await Eventually.MatchesAsync(
            () => MetricsAsync(netcd.ClientUrl), seen => seen.Contains("netcd_auto_defrag_total{result=\"done\"} 1\n", StringComparison.Ordinal));
        Assert.InRange((await netcd.Client.StatusAsync()).DbSize, 1, FilledBytes / 3);
        await Eventually.MatchesAsync(
            () => MetricsAsync(netcd.ClientUrl), seen => seen.Contains("etcd_disk_backend_defrag_duration_seconds_count 1\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Outside_the_window_the_file_stays_as_it_is()
    {
        using var directory = new TemporaryDirectory();
        var opens = DateTime.UtcNow.AddHours(6);
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"),
            [.. Rule, string.Create(CultureInfo.InvariantCulture, $"--auto-defrag-window={opens:HH:mm}-{opens.AddHours(12):HH:mm}")]);
        using var client = new V3Client(server.ClientUrl);
        await FillAndEmptyAsync(client);
        await server.WaitForLogAsync("the time is outside --auto-defrag-window", Limit);
        Assert.InRange((await client.StatusAsync()).DbSize, FilledBytes, long.MaxValue);
    }

    private static async Task RestartWithRuleAsync(EtcdCluster cluster, IEnumerable<ManagedMember> members)
    {
        foreach (var member in members)
        {
            member.OwnFlags = Rule;
            await member.ReplaceAsync(ServerKind.Netcd);
        }

        await cluster.WaitHealthyAsync();
    }

    // Nothing is written after the compaction, so its pages must count as free without a further commit.
    private static async Task FillAndEmptyAsync(V3Client client, params IEnumerable<V3Client> others)
    {
        var value = ByteString.CopyFrom(new byte[512 << 10]);
        await client.PutAsync("other", "kept");
        for (var i = 0; i < FilledBytes / value.Length; i++)
        {
            await client.PutAsync(new PutRequest { Key = V3Client.Bytes("k"), Value = value });
        }

        // Values that are compacted before a member has written them never reach its file. A hash of the file makes it commit.
        foreach (var member in others.Append(client))
        {
            await member.RangeAsync(new RangeRequest { Key = V3Client.Bytes("other") });
            await member.CallAsync("/etcdserverpb.Maintenance/Hash", new HashRequest(), HashResponse.Parser);
            await Eventually.MatchesAsync(member.StatusAsync, seen => seen.DbSize >= FilledBytes);
        }

        await client.DeleteAsync("k");
        await client.CompactAsync((await client.PutAsync("other", "kept")).Header.Revision);
    }

    private static DateTimeOffset TimeOf(ManagedMember member, string message)
    {
        using var line = JsonDocument.Parse(member.Server.Log.Split('\n').First(one => one.Contains(message, StringComparison.Ordinal)));
        return DateTimeOffset.Parse(line.RootElement.GetProperty("ts").GetString()!, CultureInfo.InvariantCulture);
    }

    private static async Task<string> MetricsAsync(string url)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(new Uri($"{url}/metrics"));
    }
}
