using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.Bbolt;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Disk;
using Xunit.Abstractions;

namespace Netcd.Conformance.Kubernetes;

/// <summary>The main job: an API server writes through all of three members, which restart during compactions.</summary>
public sealed class CompactionRestartTests(ITestOutputHelper output)
{
    // A kill may come between two compactions. It is then repeated.
    private const int KillsOfMemberMax = 10;

    private static readonly int[] Members = [1, 2, 3];

    private readonly List<(long Began, long Ended)> _restarts = [];

    [KubernetesFact]
    public async Task Members_that_restart_during_compactions_stay_equal_and_Go_etcd_reads_their_backup()
    {
        var rounds = Counts.Read("NETCD_RESTART_ROUNDS", 1);
        var options = new ControlPlaneOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd)
        {
            ApiServerFlags = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd-compaction-interval"] = "1s" },

            // The first two make a small compaction as long as a large one. The third lets the file show it, although
            // the kills follow each other faster than the default commits.
            MemberFlags =
                ["--compaction-batch-limit=2", "--compaction-sleep-interval=100ms", "--backend-batch-interval=100ms"],
        };
        await using var plane = await ControlPlane.StartAsync(options);
        var load = new ChurnLoad(plane);
        await using (load)
        {
            await load.WaitForMoreAsync(8);
            await AssertAllMembersTakeWritesAsync(plane);
            foreach (var number in Enumerable.Repeat(Members, rounds).SelectMany(numbers => numbers))
            {
                await RestartDuringCompactionAsync(plane, load, number);
            }
        }

        Assert.DoesNotContain(
            load.Failures, failure => !_restarts.Any(one => failure.Began < one.Ended && one.Began < failure.Ended));
        await plane.ApiServer.KillAsync();
        var summary = await AssertEqualAsync(plane);
        output.WriteLine(
            $"{_restarts.Count} restarts; {load.Succeeded} commands succeeded, {load.Failures.Count()} failed during a "
            + $"restart; {summary}");
    }

    private static async Task AssertAllMembersTakeWritesAsync(ControlPlane plane)
    {
        using var http = new HttpClient();
        foreach (var number in Members)
        {
            var metrics = await http.GetStringAsync(new Uri($"http://{new Uri(plane.ClientUrl(number)).Host}:2381/metrics"));
            Assert.Matches("""grpc_server_handled_total\{grpc_code="OK",grpc_method="Txn".*\} [1-9]""", metrics);
        }
    }

    private async Task RestartDuringCompactionAsync(ControlPlane plane, ChurnLoad load, int number)
    {
        var wasCompacting = false;
        for (var kills = 1; !wasCompacting; kills++)
        {
            Assert.InRange(kills, 1, KillsOfMemberMax);
            var began = Stopwatch.GetTimestamp();
            await plane.Member(number).KillAsync();
            wasCompacting = IsCompacting(Path.Combine(plane.Folder, $"cp{number}"));
            await plane.StartMemberAsync(number, ServerKind.Netcd);
            await ControlPlane.UntilAsync(
                $"member {number} is not back",
                async () => (await plane.Etcdctl(number).RunAsync("get", "none")).ExitCode == 0);
            _restarts.Add((began, Stopwatch.GetTimestamp()));
            await load.WaitForMoreAsync(6);
        }
    }

    private static bool IsCompacting(string dataDirectory)
    {
        var path = Path.Combine(dataDirectory, "member", "snap", "db");
        using var database = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions { ReadOnly = true });
        using var transaction = database.BeginRead();
        Assert.True(transaction.TryGetBucket("meta"u8, out var meta));
        return meta.TryGet("scheduledCompactRev"u8, out var scheduled)
            && !(meta.TryGet("finishedCompactRev"u8, out var finished) && finished.SequenceEqual(scheduled));
    }

    // The backup may be from the middle of a compaction, too. Leases still expire, so all reads name one revision.
    private static async Task<string> AssertEqualAsync(ControlPlane plane)
    {
        var put = JsonNode.Parse(await plane.Etcdctl(1).OkAsync("put", "last", "", "--write-out=json"));
        var revision = $"--rev={put?["header"]?["revision"]}";
        var states = new List<(string Keys, string Hash)>();
        foreach (var number in Members)
        {
            states.Add(await StateAsync(plane.Etcdctl(number), revision));
        }

        var (backup, restored) = (Path.Combine(plane.Folder, "backup.db"), Path.Combine(plane.Folder, "restored"));
        await plane.Etcdctl(2).OkAsync("snapshot", "save", backup);
        _ = (await ProcessRunner.RunAsync(Programs.GoEtcdutl, ["snapshot", "restore", backup, $"--data-dir={restored}"]))
            .Success;
        await using var go = await EtcdServer.StartAsync(ServerKind.Go, restored);
        states.Add(await StateAsync(new Etcdctl(go.ClientUrl), revision));

        Assert.All(states, state => Assert.Equal(states[0].Keys, state.Keys));
        Assert.All(states, state => Assert.Equal(states[0].Hash, state.Hash));
        return $"three members and Go etcd have hash {states[0].Hash} at {revision}";
    }

    private static async Task<(string Keys, string Hash)> StateAsync(Etcdctl etcdctl, string revision)
    {
        var keys = JsonNode.Parse(await etcdctl.OkAsync("get", "", "--from-key", revision, "--write-out=json"))?["kvs"];
        var hash = JsonNode.Parse(await etcdctl.OkAsync("endpoint", "hashkv", revision, "--write-out=json"))?[0]?["HashKV"];
        Assert.True(keys?.AsArray().Count > 100 && hash?["compact_revision"]?.GetValue<long>() > 0);
        return (keys.ToJsonString(), $"{hash["hash"]} after {hash["compact_revision"]}");
    }
}
