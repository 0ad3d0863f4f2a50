using Netcd.Conformance.Disks;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Cluster.Linearizability;

/// <summary>
/// Members of a mixed cluster are killed while disks hang. A member of netcd has then sent entries, and answered
/// heartbeats and reads, beyond what its disk has.
/// </summary>
public sealed class KillsDuringSyncsTests(ITestOutputHelper output)
{
    private const int ClientsPerMember = 3;
    private const int WritesBetweenKills = 20;
    private const int Seed = 20270102;

    private static int Rounds => Counts.Read("NETCD_KILL_ROUNDS", 1);

    [Theory]
    [MemberData(nameof(ClusterKinds.Mixed), MemberType = typeof(ClusterKinds))]
    public async Task Clients_see_a_consistent_store_while_members_are_killed_during_their_syncs(string kinds)
    {
        using var directory = new TemporaryDirectory();
        using var gate = new DiskGate(directory.File("gate"));
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ClusterKinds.Parse(kinds)) { Runner = gate.Runner });
        await using var recorder = new HistoryRecorder(cluster, ClientsPerMember, Seed);
        var (go, middle, netcd) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        (ManagedMember Leader, ManagedMember[] Hanging, ManagedMember Last)[] scenes =
        [
            // The followers commit what the leader loses.
            (netcd, [netcd], netcd),

            // A leader that counted its own entry early would commit what only the last member keeps.
            (netcd, [netcd, middle], go),

            // So would a follower that acknowledged early.
            (go, [netcd, middle], go),
        ];
        var random = new Random(Seed);
        cluster.ExpectFailures();
        recorder.Start();
        foreach (var (leader, hanging, last) in Enumerable.Repeat(scenes, Rounds).SelectMany(round => round))
        {
            await cluster.MoveLeaderAsync(leader);
            await AwaitWritesAsync(recorder);
            gate.Stall(hanging);

            // Some kills come during a hand-over.
            await Task.Delay(random.Next(50, 1200));
            await Task.WhenAll(hanging.Union([last]).Select(member => member.KillAsync()));
            gate.ResumeAll();

            // The others go on first, and overwrite the entries that only the last member has.
            await Task.WhenAll(hanging.Except([last]).Select(member => member.StartAsync()));
            await AwaitWritesAsync(recorder);
            await last.StartAsync();
        }

        await cluster.WaitHealthyAsync();
        cluster.ExpectFailures();
        output.WriteLine(await recorder.StopAndCheckAsync());
    }

    private static Task AwaitWritesAsync(HistoryRecorder recorder)
    {
        var goal = recorder.Writes + WritesBetweenKills;
        return Eventually.UntilAsync("the clients cannot write", () => Task.FromResult(recorder.Writes >= goal));
    }
}
