using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Durability;

/// <summary>Damages the database of one of three members under load, again and again. etcd gets the same, for comparison.</summary>
public sealed class RandomDamageTests(ITestOutputHelper output)
{
    private const int PageBytes = 4096;
    private const int SectorBytes = 512;
    private const string Repaired = "repaired the database with a peer's copy";
    private const string Scrubbed = "checked the database in the background";

    private static int Rounds => Counts.Read("NETCD_DAMAGES", 2);

    // A member with the larger store starts from a checkpoint.
    [Theory]
    [InlineData(20)]
    [InlineData(300)]
    public async Task Netcd_gives_no_wrong_answer_loses_no_write_and_repairs_itself(int groups)
    {
        var outcomes = await RunAsync(ServerKind.Netcd, groups, Rounds);

        Assert.All(outcomes, static outcome => Assert.True(outcome is "repaired" or "harmless", outcome));
        Assert.Contains("repaired", outcomes);
    }

    // Without this, the checks above could be blind.
    [Theory]
    [InlineData(20)]
    [InlineData(300)]
    public async Task The_same_damage_makes_etcd_give_wrong_answers(int groups) =>
        Assert.Contains("wrong answers", await RunAsync(ServerKind.Go, groups, Counts.Read("NETCD_DAMAGES", 1)));

    private static (int At, byte[] Bytes) Pick(Random random, int round, byte[] earlier, byte[] content)
    {
        // The first round has a known outcome. Free pages mostly have the values of the keys that change.
        var at = round == 0 ? content.AsSpan().LastIndexOf("/load/0015/050vvv"u8) + 20 : random.Next(content.Length);
        while (content[at] == 0)
        {
            at = random.Next(content.Length);
        }

        var changed = Enumerable.Range(0, Math.Min(earlier.Length, content.Length) / PageBytes).Select(static page => page * PageBytes)
            .Where(page => !earlier.AsSpan(page, PageBytes).SequenceEqual(content.AsSpan(page, PageBytes))).ToList();
        return (round == 0 ? 0 : random.Next(10)) switch
        {
            < 5 => (at, [(byte)(content[at] ^ (1 << random.Next(8)))]),
            < 7 => (at / SectorBytes * SectorBytes, new byte[SectorBytes]),
            9 when changed.Count > 0 && changed[random.Next(changed.Count)] is var lost => (lost, earlier[lost..(lost + PageBytes)]),
            _ => (at / SectorBytes * SectorBytes, random.GetItems<byte>([.. Enumerable.Range(0, 256).Select(static one => (byte)one)], SectorBytes)),
        };
    }

    private static async Task<string> WatchNetcdAsync(EtcdCluster cluster, ManagedMember victim, CheckedLoad load, int logged)
    {
        // The first scrub may have passed the place before the damage.
        bool IsRepaired() => victim.Server.Log.AsSpan(logged).Contains(Repaired, StringComparison.Ordinal);
        await Eventually.UntilAsync(
            "neither a repair nor two scrubs", () => Task.FromResult(IsRepaired() || victim.Server.Log.AsSpan(logged).Count(Scrubbed) >= 2));
        await cluster.WaitHealthyAsync();
        cluster.ExpectFailures();
        await load.CountWrongAsync(victim.Client);
        await cluster.AssertSameHashesAsync();
        return IsRepaired() ? "repaired" : "harmless";
    }

    private static async Task<string> WatchEtcdAsync(ManagedMember victim, CheckedLoad load)
    {
        try
        {
            await victim.Server.WaitReadyAsync(TimeSpan.FromSeconds(30));
            using var client = victim.NewClient(TimeSpan.FromSeconds(15));
            await load.CountWrongAsync(client);
            return "nothing seen";
        }
        catch (Exception problem) when (problem is InvalidOperationException || EtcdCluster.IsLost(problem))
        {
            return "exits or hangs";
        }
    }

    // As an operator would after a change of the disk. Otherwise netcd would not repair twice in a day.
    private static async Task ResetAsync(ManagedMember victim, byte[] sound)
    {
        await (victim.IsRunning ? victim.KillAsync() : Task.CompletedTask);
        File.Delete(victim.DataDirectory + "/member/damage");
        if (victim.Kind == ServerKind.Go)
        {
            await File.WriteAllBytesAsync(new DamagedFile(victim.DataDirectory).Path, sound);
        }

        await victim.StartAsync();
    }

    private async Task<List<string>> RunAsync(ServerKind kind, int groups, int rounds)
    {
        string[] flags = kind == ServerKind.Go ? [] : ["--scrub-interval=1s"];
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3) with { Flags = ["--snapshot-count=1000000", .. flags] });
        await using var load = new CheckedLoad(cluster, groups);
        await load.StartAsync();
        var (random, outcomes) = (new Random(groups), new List<string>());
        for (var round = 0; round < rounds; round++)
        {
            var (victim, wrongBefore) = (cluster.Members[random.Next(3)], load.WrongAnswers);
            var (file, way) = (new DamagedFile(victim.DataDirectory), round == 0 ? 0 : random.Next(3));
            await cluster.WaitHealthyAsync();
            cluster.ExpectFailures();
            var earlier = await file.ReadAsync();
            await Task.Delay(300);
            await (way switch { 0 => victim.StopAsync(), 1 => victim.KillAsync(), _ => victim.SignalAsync("STOP") });
            var (sound, logged) = (await file.ReadAsync(), victim.IsRunning ? victim.Server.Log.Length : 0);
            var (at, bytes) = Pick(random, round, earlier, sound);
            await file.WriteAsync(at, bytes);
            if (victim.IsRunning)
            {
                await victim.SignalAsync("CONT");
            }
            else
            {
                victim.Launch();
            }

            var outcome = await (kind == ServerKind.Go ? WatchEtcdAsync(victim, load) : WatchNetcdAsync(cluster, victim, load, logged));
            await (outcome == "harmless" ? Task.CompletedTask : ResetAsync(victim, sound));
            outcomes.Add(load.WrongAnswers > wrongBefore ? "wrong answers" : outcome);
            output.WriteLine($"{bytes.Length} bytes at {at} of {victim}, {(way == 2 ? "running" : "stopped")}: {outcomes[^1]}");
        }

        await cluster.WaitHealthyAsync();
        cluster.ExpectFailures();
        foreach (var member in cluster.Members)
        {
            Assert.Equal(0, await load.CountWrongAsync(member.Client));
        }

        var size = (await cluster.Members[0].Client.StatusAsync()).DbSize >> 20;
        output.WriteLine($"{kind}, {size} MiB, {load.Writes} writes, {load.Answers} lists: {string.Join(", ", outcomes.CountBy(static one => one, StringComparer.Ordinal))}");
        return outcomes;
    }
}
