using Netcd.Base;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>Restarts, upgrades and downgrades of members, and members that are stopped during some steps.</summary>
internal static class ProcessSteps
{
    // Zero omits the flag, so that no snapshot is created.
    private static readonly int[] SnapshotCounts = [3, 10, 40, 0];

    public static readonly HistoryStep[] All =
    [
        new("release", 16, _ => true, ChangeReleaseAsync),
        new("rolling", 6, cluster => !cluster.Members.Any(member => member.IsUnstarted), ChangeAllReleasesAsync),
        new("restart", 6, _ => true, RestartAsync),
        new("restart all", 5, _ => true, RestartAllAsync),
        new("away", 8, cluster => cluster.CanLoseVoter, LeaveAsync),
        new("return", 12, cluster => cluster.Startable.Any(member => !member.IsRunning), ReturnAsync),
        new("leader", 4, cluster => cluster.RunningVoters.Skip(1).Any(), MoveLeaderAsync),
    ];

    public static int AnySnapshotCount(Prng random) => HistoryCluster.Pick(random, SnapshotCounts);

    /// <summary>
    /// Returns a release that can run a member together with the current ones. For etcd 3.4 this is only possible while
    /// another member with 3.4 keeps the cluster at that version.
    /// </summary>
    public static ServerKind AnyKind(HistoryCluster cluster, Prng random, HistoryMember? except = null)
    {
        var hasOld = cluster.Members.Any(member => member != except && member.Kind == ServerKind.Go3423);
        var choices = Releases.Choices(cluster);
        return HistoryCluster.Pick(random, hasOld ? [ServerKind.Go3423, .. choices] : choices);
    }

    private static async Task ChangeReleaseAsync(HistoryCluster cluster, Prng random)
    {
        var member = HistoryCluster.Pick(random, cluster.Running);
        await RunAsAsync(cluster, member, AnyKind(cluster, random, member), random.Percent(30));
    }

    private static async Task ChangeAllReleasesAsync(HistoryCluster cluster, Prng random)
    {
        var kind = HistoryCluster.Pick(random, Releases.Choices(cluster));
        foreach (var member in cluster.Running.ToList())
        {
            await RunAsAsync(cluster, member, kind, random.Percent(20));
        }
    }

    /// <summary>If the release rejects the data, the previous release runs the member again.</summary>
    public static async Task RunAsAsync(HistoryCluster cluster, HistoryMember member, ServerKind kind, bool kills)
    {
        var former = member.Kind;
        var flag = kind == ServerKind.Netcd && member.MaxClusterVersion > Releases.Base
            ? $" up to version 3.{member.MaxClusterVersion}"
            : "";
        cluster.Note($"{member} {(kills ? "killed" : "stopped")}, started as {kind}{flag}");
        await member.StopAsync(kills);
        member.Kind = kind;
        try
        {
            await cluster.StartAsync([member]);
        }
        catch (InvalidOperationException) when (former != kind)
        {
            cluster.Note($"{member} does not start, back to {former}");
            member.Kind = former;
            await cluster.StartAsync([member]);
        }
    }

    private static async Task RestartAsync(HistoryCluster cluster, Prng random)
    {
        var member = HistoryCluster.Pick(random, cluster.Running);
        member.SnapshotCount = AnySnapshotCount(random);
        var kills = random.Percent(50);
        cluster.Note($"{member} {(kills ? "killed" : "stopped")}, started with snapshot count {member.SnapshotCount}");
        await member.StopAsync(kills);
        await cluster.StartAsync([member]);
    }

    private static async Task RestartAllAsync(HistoryCluster cluster, Prng random)
    {
        var members = cluster.Running.ToList();
        var count = AnySnapshotCount(random);
        var kills = random.Percent(50);
        cluster.Note($"all {(kills ? "killed" : "stopped")}, started with snapshot count {count}");
        await Task.WhenAll(members.Select(member => member.StopAsync(kills)));
        members.ForEach(member => member.SnapshotCount = count);
        await cluster.StartAsync(members);
    }

    private static async Task LeaveAsync(HistoryCluster cluster, Prng random)
    {
        var member = cluster.AnyVoter(random);
        var kills = random.Percent(50);
        cluster.Note($"{member} {(kills ? "killed" : "stopped")} and away");
        await member.StopAsync(kills);
    }

    private static async Task ReturnAsync(HistoryCluster cluster, Prng random)
    {
        var member = HistoryCluster.Pick(random, cluster.Startable.Where(member => !member.IsRunning));
        if (random.Percent(40))
        {
            member.Kind = AnyKind(cluster, random, member);
        }

        cluster.Note($"{member} returns");
        await cluster.StartAsync([member]);
    }

    private static async Task MoveLeaderAsync(HistoryCluster cluster, Prng random)
    {
        var target = cluster.AnyVoter(random);
        var leader = (await target.Client.Maintenance.StatusAsync()).Leader;
        if (cluster.RunningVoters.FirstOrDefault(member => member.Id == leader) is { } from && from != target)
        {
            await from.Client.Maintenance.MoveLeaderAsync(target.Id);
            cluster.Note($"leadership moved from {from} to {target}");
        }
    }
}
