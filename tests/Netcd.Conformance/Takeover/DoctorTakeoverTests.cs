using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using AlarmAction = Netcd.Proto.EtcdServer.AlarmRequest.Types.AlarmAction;

namespace Netcd.Conformance.Takeover;

/// <summary><c>etcdutl doctor</c> on states that only a running etcd can produce.</summary>
public sealed class DoctorTakeoverTests
{
    [Theory]
    [InlineData(AlarmType.Nospace, "no-space takeover-unsafe")]
    [InlineData(AlarmType.Corrupt, "corrupt takeover-unsafe")]
    public async Task An_alarm_is_found_after_a_kill(AlarmType alarm, string rules)
    {
        using var directory = new TemporaryDirectory();
        var data = directory.File("data");
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, data, "--backend-batch-interval=1h");
        using var client = new V3Client(server.ClientUrl);
        await client.AlarmAsync(new AlarmRequest { Action = AlarmAction.Activate, MemberID = 5, Alarm = alarm });
        Assert.Equal("in-use takeover-unknown", await RulesAsync(data));
        await server.KillAsync();
        Assert.Equal(rules, await RulesAsync(data));
    }

    [Fact]
    public async Task Keys_of_the_version_2_API_prevent_the_takeover()
    {
        using var directory = new TemporaryDirectory();
        var data = directory.File("data");
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, data, "--enable-v2=true");
        using var http = new HttpClient();
        using var value = new FormUrlEncodedContent([new("value", "v")]);
        (await http.PutAsync($"{server.ClientUrl}/v2/keys/old", value)).EnsureSuccessStatusCode();
        await server.StopAsync();
        Assert.Equal("v2-keys takeover-no", await RulesAsync(data));
    }

    // The leader is removed, because a follower may be cut off before it learns of its removal.
    [Fact]
    public async Task A_removed_member_cannot_be_taken_over()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Go, ServerKind.Go, ServerKind.Go) { Flags = ["--strict-reconfig-check=false"] });
        var leader = await cluster.LeaderAsync();
        var id = (await leader.Client.EverythingAsync()).Header.MemberId;
        await cluster.Ctl(cluster.Members.First(member => member != leader)).OkAsync("member", "remove", $"{id:x}");
        await leader.Server.WaitForExitAsync();
        Assert.Equal("removed takeover-no", await RulesAsync(leader.DataDirectory));
    }

    private static async Task<string> RulesAsync(string data)
    {
        var doctor = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["doctor", "--data-dir", data, "-w", "json"]);
        var json = JsonNode.Parse(doctor.Output);
        JsonArray Part(string name) => json?[name]?.AsArray() ?? [];
        return string.Join(' ', Part("findings").Concat(Part("notes")).Select(static one => $"{one?["rule"]}"));
    }
}
