using System.Diagnostics;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Load.Comparison;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Load.Workloads;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Delays;

/// <summary>
/// Times puts and linearizable reads at the leader and at a follower of three members with slow disks. Requests arrive
/// at random times, and do not wait for each other.
/// </summary>
internal sealed class SlowDiskMeter(LoadOptions options)
{
    private const int Members = 3;
    private const int PutsInSync = 5;
    private const int ReadsPerSecond = 30;

    private static readonly string[] Rows =
        ["put at the leader", "read at the leader", "put at a follower", "read at a follower"];

    private static readonly PutRequest Put =
        new() { Key = ByteString.CopyFromUtf8("busy"), Value = ByteString.CopyFrom(new byte[100]) };

    private static readonly RangeRequest Read = new() { Key = ByteString.CopyFromUtf8("quiet") };

    private readonly int _sync = options.Positive("sync-ms", 10);
    private readonly int _seconds = options.Positive("seconds", 4);

    public async Task RunAsync()
    {
        var names = Array.FindAll(["go", "before", "netcd"], options.Has);
        var root = Directory.CreateTempSubdirectory("netcd-slow-disks-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        var all = new ClusterDelays(_sync, TimeSpan.FromMilliseconds(options.Number("round-trip-ms", _sync / 5)));
        await Console.Out.WriteLineAsync(
            $"{all}, but none in the second scene. Each cell has the median and the p90 in ms.\n\n"
            + $"| slow disks | program | {string.Join(" | ", Rows)} | new terms |\n"
            + $"|{string.Concat(Enumerable.Repeat(" --- |", Rows.Length + 3))}");
        var one = all with { SlowMembers = 1, RoundTrip = TimeSpan.Zero };
        foreach (var (scene, delays) in new[] { ("all", all), ("only the leader's", one) })
        {
            foreach (var name in names)
            {
                var cells = await MeasureAsync(options.Required(name), Path.Combine(root, "data"), delays);
                await Console.Out.WriteLineAsync($"| {scene} | {name} | {string.Join(" | ", cells)} |");
                ServerUnderLoad.DeleteAfterAll(Path.Combine(root, "data"));
            }
        }
    }

    private async Task<string[]> MeasureAsync(string program, string data, ClusterDelays delays)
    {
        using var servers = await ServersUnderLoad.StartAsync(program, data, tls: null, Members, delays);
        var cluster = options.With($"--endpoint={servers.Endpoints}");
        using var leader = await GoConnection.OpenAsync(new LoadDialer(cluster, 0));
        using var follower = await GoConnection.OpenAsync(new LoadDialer(cluster, 1));
        await MoveLeaderAsync(cluster, leader);
        var term = (await StatusAsync(leader)).RaftTerm;

        var latencies = Array.ConvertAll(Rows, _ => new List<long>());
        var clock = Stopwatch.StartNew();
        await OpenLoop.RunAsync(Schedule().Select(call => (call.Due, (Func<Task>)(() => TimeAsync(call.Row)))));
        return
        [
            .. latencies.Select(row => LoadResult.Of(row, clock.Elapsed))
                .Select(row => $"{row.Percentile(0.5):f1}, {row.Percentile(0.9):f1}"),
            $"{(await StatusAsync(follower)).RaftTerm - term}",
        ];

        async Task TimeAsync(int row)
        {
            var (member, began) = (row < 2 ? leader : follower, Stopwatch.GetTimestamp());
            await (row % 2 == 0
                ? member.CallAsync("KV/Put", Put, PutResponse.Parser)
                : (Task)member.CallAsync("KV/Range", Read, RangeResponse.Parser));
            lock (latencies)
            {
                latencies[row].Add(Stopwatch.GetTimestamp() - began);
            }
        }
    }

    private List<(TimeSpan Due, int Row)> Schedule()
    {
        var random = new Prng(1);
        List<(TimeSpan Due, int Row)> calls = [];
        for (var row = 0; row < Rows.Length; row++)
        {
            var count = _seconds * (row % 2 == 0 ? PutsInSync * 500.0 / _sync : ReadsPerSecond);
            for (var call = 0; call < count; call++)
            {
                calls.Add((TimeSpan.FromSeconds(_seconds * (random.Next(1_000_000) / 1e6)), row));
            }
        }

        calls.Sort();
        return calls;
    }

    private static async Task MoveLeaderAsync(LoadOptions cluster, GoConnection target)
    {
        var request = new MoveLeaderRequest { TargetID = (await StatusAsync(target)).Header.MemberId };
        var (endpoint, _) = await LeaderEndpoint.FindAsync(cluster);
        using var leader = await GoConnection.OpenAsync(new LoadDialer(cluster.With($"--endpoint={endpoint}")));
        await leader.CallAsync("Maintenance/MoveLeader", request, MoveLeaderResponse.Parser);
        await target.CallAsync("KV/Put", Put, PutResponse.Parser);
    }

    private static Task<StatusResponse> StatusAsync(GoConnection member) =>
        member.CallAsync("Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
}
