using Netcd.Base;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>Creates a new cluster from a backup or from the data of one member.</summary>
internal static class RecoverySteps
{
    public static readonly HistoryStep[] All =
    [
        new("restore", 8, _ => true, RestoreAsync),
        new("force", 4, _ => true, ForceAsync),
    ];

    private static async Task RestoreAsync(HistoryCluster cluster, Prng random)
    {
        var snapshot = cluster.PathOf("snapshot.db");
        File.Delete(snapshot);
        var source = cluster.AnyVoter(random);
        var copies = random.Percent(25);
        if (!copies)
        {
            await SaveAsync(cluster, random, source, snapshot);
        }

        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync(kills: false)));
        if (copies)
        {
            File.Copy(Path.Combine(cluster.PathOf(cluster.Copy), source.Name, "member", "snap", "db"), snapshot);
            cluster.Note($"all stopped, the database of {source} copied");
        }

        foreach (var learner in cluster.Members.Where(member => member.IsUnstarted).ToList())
        {
            await cluster.DropAsync(learner);
        }

        await ChangeMembersAsync(cluster, random);
        var tool = HistoryCluster.Pick(random, SnapshotTools.Choices(cluster));
        foreach (var member in cluster.Members)
        {
            cluster.DeleteData(member);
            member.IsLearner = false;
            member.HasDisputedRole = false;
            member.JoinsExisting = false;
            member.InitialCluster = cluster.InitialCluster();
            await RestoreAsync(cluster, member, tool, snapshot, copies ? ["--skip-hash-check"] : []);
        }

        cluster.Note($"restored with the tool of {tool} as {string.Join(", ", cluster.Members)}");
        cluster.HasVersion2Entries = false;
        await cluster.StartAsync(cluster.Members);
        await cluster.ReadIdsAsync();
    }

    private static async Task SaveAsync(HistoryCluster cluster, Prng random, HistoryMember source, string snapshot)
    {
        var tool = HistoryCluster.Pick(random, SnapshotTools.Choices(cluster));
        string[] user = cluster.IsAuthOn ? [$"--user=root:{HistoryMember.RootPassword}"] : [];
        await RunAsync(
            SnapshotTools.Saver(tool), [$"--endpoints={source.ClientUrl}", .. user, "snapshot", "save", snapshot]);
        cluster.Note($"snapshot of {source} saved with the tool of {tool}");
    }

    // The restored cluster may have other names, or fewer or more members.
    private static async Task ChangeMembersAsync(HistoryCluster cluster, Prng random)
    {
        if (!random.Percent(40))
        {
            return;
        }

        var kind = cluster.Members[0].Kind;
        foreach (var member in cluster.Members.ToList())
        {
            await cluster.DropAsync(member);
        }

        for (var count = random.Next(1, 3); count > 0; count--)
        {
            cluster.AddMember(kind).SnapshotCount = ProcessSteps.AnySnapshotCount(random);
        }
    }

    private static Task RestoreAsync(
        HistoryCluster cluster, HistoryMember member, ServerKind tool, string snapshot, string[] flags) =>
        RunAsync(
            SnapshotTools.Restorer(tool),
            [
                "snapshot", "restore", snapshot, $"--name={member.Name}",
                $"--data-dir={Path.Combine(cluster.PathOf(cluster.Copy), member.Name)}",
                $"--initial-cluster={member.InitialCluster}", $"--initial-cluster-token={HistoryMember.Token}",
                $"--initial-advertise-peer-urls={string.Join(',', member.PeerUrls)}", .. flags,
            ]);

    private static async Task RunAsync(string program, string[] arguments)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["ETCDCTL_API"] = "3" };
        var result = await ProcessRunner.RunAsync(program, arguments, environment: environment);
        if (result.ExitCode != 0)
        {
            var problem = $"{program} {string.Join(' ', arguments)}: {result.Error}";
            throw program == Programs.NetcdUtl ? new DifferenceException(problem) : new InvalidOperationException(problem);
        }
    }

    private static async Task ForceAsync(HistoryCluster cluster, Prng random)
    {
        var member = cluster.AnyVoter(random);
        await Task.WhenAll(cluster.Members.Select(one => one.StopAsync(kills: random.Percent(50))));
        foreach (var other in cluster.Members.Where(other => other != member).ToList())
        {
            await cluster.DropAsync(other);
        }

        cluster.Note($"all stopped, a new cluster forced on {member}");
        await cluster.StartAsync([member], "--force-new-cluster");
        if (random.Percent(70))
        {
            await member.StopAsync(kills: random.Percent(50));
            await cluster.StartAsync([member]);
        }
    }
}
