using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster.PeerPort;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster;

/// <summary>
/// A voter and a learner answer as in etcd while they follow, while they are cut off, and while they know of a later term
/// whose entries they lack. Clients tell these states apart by headers, status and health.
/// </summary>
public sealed class StaleMemberTests : IDisposable
{
    private const string Read = """{"key":"aw==","serializable":true}""";

    private static readonly (string Path, string Body)[] Calls =
    [
        ("kv/range", Read),
        ("kv/range", """{"key":"aw==","serializable":true,"revision":9}"""),
        ("kv/txn", $$"""{"success":[{"request_range":{{Read}}}]}"""),
        ("maintenance/status", "{}"),
        ("maintenance/hash", "{}"),
        ("cluster/member/list", "{}"),
        ("lease/leases", "{}"),
    ];

    // They differ between releases, or between any two clusters.
    private static readonly string[] Incomparable = ["version", "storageVersion", "downgradeInfo", "dbSize", "dbSizeInUse", "dbSizeQuota", "hash", "members", "error"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Headers_watches_status_and_health_equal_etcds()
    {
        var answers = await Task.WhenAll(ObserveAsync(ServerKind.Go), ObserveAsync(ServerKind.Netcd));

        Assert.Equal(string.Join('\n', answers[0]), string.Join('\n', answers[1]));
        Assert.Contains(answers[1], line => line.StartsWith("behind voter kv/range", StringComparison.Ordinal)
            && line.Contains("\"raft_term\":\"applied\"", StringComparison.Ordinal));
    }

    private static async Task<ManagedMember> AddLearnerAsync(EtcdCluster cluster, ServerKind kind)
    {
        var ctl = cluster.Ctl(cluster.Members[0]);
        var learner = cluster.Add(kind);
        await ctl.OkAsync("member", "add", learner.Name, "--learner", $"--peer-urls={learner.PeerUrl}");
        (learner.InitialCluster, learner.JoinsExisting) = (string.Join(',', cluster.Members.Select(one => $"{one.Name}={one.PeerUrl}")), true);
        await learner.StartAsync();
        return learner;
    }

    private static JsonNode? Comparable(JsonNode? node, StatusResponse calm)
    {
        if (node is not JsonObject fields)
        {
            return node is JsonArray items ? new JsonArray([.. items.Select(item => Comparable(item, calm))]) : node?.DeepClone();
        }

        return new JsonObject(fields.Where(field => !Incomparable.Contains(field.Key)).OrderBy(field => field.Key, StringComparer.Ordinal).Select(field =>
            KeyValuePair.Create(field.Key, field.Key switch
            {
                "cluster_id" or "clusterId" => Name(field.Value, calm.Header.ClusterId, "ours"),
                "member_id" or "memberId" => Name(field.Value, calm.Header.MemberId, "self"),
                "raft_term" or "raftTerm" => Name(field.Value, calm.RaftTerm, "applied"),
                "raftIndex" or "raftAppliedIndex" => Name(field.Value, calm.RaftIndex, "last"),
                "leader" => Name(field.Value, calm.Leader, "leader"),
                _ => Comparable(field.Value, calm),
            })));

        static JsonNode? Name(JsonNode? value, ulong usual, string name) => $"{value}" == $"{usual}" ? name : value?.DeepClone();
    }

    private async Task<List<string>> ObserveAsync(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(kind, 2) with { Flags = ["--strict-reconfig-check=false", "--election-timeout=3000"] });
        var (voter, leader) = (cluster.Members[0], cluster.Members[1]);
        (string Role, ManagedMember Member)[] observed = [("voter", voter), ("learner", await AddLearnerAsync(cluster, kind))];
        await cluster.MoveLeaderAsync(leader);
        await leader.Client.PutAsync("k", "v");
        var calm = new Dictionary<ManagedMember, StatusResponse>();
        await Eventually.UntilAsync("the members have not applied the put", async () =>
        {
            foreach (var member in cluster.Members)
            {
                calm[member] = await member.Client.StatusAsync();
            }

            return calm.Values.All(status => status.Header.Revision == 2 && status.RaftAppliedIndex == calm[leader].RaftIndex);
        });

        var lines = new List<string>();
        await AskAllAsync("following");
        await leader.SignalAsync("STOP");
        await Eventually.UntilAsync("the voter keeps its leader", async () => (await voter.Client.StatusAsync()).Leader == 0);
        await AskAllAsync("cut off");
        await AskAllAsync("behind");
        return lines;

        async Task AskAllAsync(string state)
        {
            foreach (var (role, member) in observed)
            {
                foreach (var (name, ask) in Questions(member, calm[member], hasLeader: state != "cut off"))
                {
                    if (state == "behind")
                    {
                        await AnnounceLaterTermAsync(member, calm[member]);
                    }

                    lines.Add($"{state} {role} {name}: {await ask()}");
                }
            }
        }
    }

    // The learner's refusals have other codes in etcd 3.5, and a member that has a leader but no quorum answers late.
    private IEnumerable<(string Name, Func<Task<string>> Ask)> Questions(ManagedMember member, StatusResponse calm, bool hasLeader)
    {
        foreach (var (path, body) in Calls.Where(call => !calm.IsLearner || call.Path is "kv/range" or "maintenance/status"))
        {
            yield return (path, async () =>
            {
                using var content = new StringContent(body);
                using var answer = await _http.PostAsync(new Uri($"{member.ClientUrl}/v3/{path}"), content);
                return $"{(int)answer.StatusCode} {Comparable(JsonNode.Parse(await answer.Content.ReadAsStringAsync()), calm)?.ToJsonString()}";
            });
        }

        string[] pages = ["health?serializable=true", "livez", "readyz/serializable_read", "readyz/data_corruption", .. hasLeader || calm.IsLearner ? [] : new[] { "health" }];
        foreach (var page in pages)
        {
            yield return (page, async () =>
            {
                using var answer = await _http.GetAsync(new Uri($"{member.ClientUrl}/{page}"));
                return $"{(int)answer.StatusCode} {(await answer.Content.ReadAsStringAsync()).Trim()}";
            });
        }

        if (!calm.IsLearner)
        {
            yield return ("watch", () => WatchAsync(member, calm));
        }
    }

    // The creation, the event and the cancellation of a watcher.
    private static async Task<string> WatchAsync(ManagedMember member, StatusResponse calm)
    {
        using var watch = member.Client.Watch();
        await watch.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = V3Client.Bytes("k"), StartRevision = 1 } });
        var text = "";
        await foreach (var response in watch.ReadAllAsync(TestKit.TestTimeout.Token()))
        {
            text += Comparable(JsonNode.Parse(response.ToString()), calm)?.ToJsonString();
            if (response.Canceled)
            {
                break;
            }

            if (response.Events.Count > 0)
            {
                await watch.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest() });
            }
        }

        return text;
    }

    // A heartbeat as the leader would send it five elections later.
    private async Task AnnounceLaterTermAsync(ManagedMember member, StatusResponse calm)
    {
        await Eventually.UntilAsync("the member ignores the heartbeat", async () =>
        {
            using var request = RaftBytes.Request(
                member.PeerUrl, calm.Header.ClusterId, calm.Leader, RaftBytes.Message(RaftBytes.Heartbeat, calm.Header.MemberId, calm.Leader, calm.RaftTerm + 5));
            using var answer = (await _http.SendAsync(request)).EnsureSuccessStatusCode();
            return member.Server.Log.Contains($"became follower at term {calm.RaftTerm + 5}", StringComparison.Ordinal)
                && (await member.Client.StatusAsync()).Leader == calm.Leader;
        });
    }
}
