using System.Diagnostics;
using Netcd.Base;
using Netcd.Client;

namespace Netcd.Conformance.Histories;

/// <summary>Changes of members and of their peer URLs.</summary>
internal static class MembershipSteps
{
    private const int VotersMax = 3;

    private static readonly TimeSpan PromoteLimit = TimeSpan.FromSeconds(10);

    public static readonly HistoryStep[] All =
    [
        new("add voter", 8, HasRoomForVoter, (cluster, random) => AddAsync(cluster, random, isLearner: false)),
        new("add learner", 9, HasRoomForLearner, (cluster, random) => AddAsync(cluster, random, isLearner: true)),
        new("announce", 3, HasRoomForLearner, AnnounceAsync),
        new("start", 8, cluster => cluster.Members.Any(member => member.IsUnstarted), StartAnnouncedAsync),
        new("promote", 20, cluster => cluster.Running.Any(member => member.IsLearner), PromoteAsync),
        new("update", 14, _ => true, UpdateAsync),
        new("remove", 7, cluster => cluster.Members.Any(member => CanRemove(cluster, member)), RemoveAsync),
        new("replace", 7, cluster => cluster.Members.Any(member => CanRemove(cluster, member)), ReplaceAsync),
    ];

    private static bool HasRoomForVoter(HistoryCluster cluster) =>
        cluster.Voters.Count() < VotersMax && cluster.Voters.All(member => member.IsRunning);

    private static bool HasRoomForLearner(HistoryCluster cluster) => cluster.Members.All(member => !member.IsLearner);

    private static bool CanRemove(HistoryCluster cluster, HistoryMember member) =>
        member.IsLearner || (cluster.Voters.Skip(1).Any() && cluster.Voters.All(other => other.IsRunning));

    private static async Task AddAsync(HistoryCluster cluster, Prng random, bool isLearner)
    {
        var member = await AnnounceAsync(cluster, random, isLearner, name: null);
        if (isLearner && random.Percent(25))
        {
            await MoveAsync(cluster, random, member);
        }

        await StartAsync(cluster, member);
    }

    private static Task<HistoryMember> AnnounceAsync(HistoryCluster cluster, Prng random) =>
        AnnounceAsync(cluster, random, isLearner: true, name: null);

    private static async Task<HistoryMember> AnnounceAsync(
        HistoryCluster cluster, Prng random, bool isLearner, string? name)
    {
        var through = cluster.AnyVoter(random);
        var port = random.Percent(50) ? cluster.TakeFreedPeerPort(random) : null;
        var member = cluster.AddMember(ProcessSteps.AnyKind(cluster, random), name, port);
        member.IsLearner = isLearner;
        member.IsUnstarted = true;
        member.JoinsExisting = true;
        member.SnapshotCount = ProcessSteps.AnySnapshotCount(random);
        try
        {
            var answer = await through.Client.Cluster.MemberAddAsync(member.PeerUrls, isLearner);
            member.Id = answer.Member.ID;
        }
        catch (EtcdException)
        {
            await cluster.DropAsync(member);
            throw;
        }

        var url = port is null ? "a new peer URL" : "a peer URL used before";
        cluster.Note($"{member} added as {(isLearner ? "learner" : "voter")} with {url} through {through}");
        return member;
    }

    private static async Task StartAnnouncedAsync(HistoryCluster cluster, Prng random) =>
        await StartAsync(cluster, HistoryCluster.Pick(random, cluster.Members.Where(member => member.IsUnstarted)));

    private static async Task StartAsync(HistoryCluster cluster, HistoryMember member)
    {
        cluster.Note($"{member} starts for the first time");
        member.InitialCluster = cluster.InitialCluster();
        member.IsUnstarted = false;
        try
        {
            await cluster.StartAsync([member]);
        }
        catch (InvalidOperationException)
        {
            cluster.DeleteData(member);
            member.IsUnstarted = true;
            throw;
        }
    }

    private static async Task PromoteAsync(HistoryCluster cluster, Prng random)
    {
        var through = cluster.AnyVoter(random);
        var learner = cluster.Running.First(member => member.IsLearner);
        var clock = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await through.Client.Cluster.MemberPromoteAsync(learner.Id);
                break;
            }
            catch (EtcdException problem) when (clock.Elapsed < PromoteLimit
                && problem.Description.Contains("in sync with leader", StringComparison.Ordinal))
            {
                await Task.Delay(100);
            }
        }

        learner.IsLearner = false;
        cluster.Note($"{learner} promoted through {through}");
    }

    private static async Task UpdateAsync(HistoryCluster cluster, Prng random)
    {
        var member = HistoryCluster.Pick(random, cluster.Members);
        await MoveAsync(cluster, random, member);
        if (!member.IsRunning)
        {
            return;
        }

        if (cluster.CanLoseVoter && random.Percent(40))
        {
            await StoreSteps.WriteAsync(cluster, random, 3);
        }

        await member.StopAsync(kills: random.Percent(30));
        await cluster.StartAsync([member]);
    }

    private static async Task MoveAsync(HistoryCluster cluster, Prng random, HistoryMember member)
    {
        var through = cluster.AnyVoter(random);
        var former = member.PeerPorts;
        var keepsOld = random.Percent(25);
        member.PeerPorts = keepsOld ? [.. former, cluster.TakePort()] : [cluster.TakePort()];
        try
        {
            await through.Client.Cluster.MemberUpdateAsync(member.Id, member.PeerUrls);
        }
        catch (EtcdException)
        {
            member.PeerPorts = former;
            throw;
        }

        if (!keepsOld)
        {
            cluster.FreePeerPorts(former);
        }

        member.HasDisputedRole |= member.IsLearner;

        cluster.Note($"{member} gets {(keepsOld ? "another" : "a new")} peer URL through {through}");
    }

    private static async Task RemoveAsync(HistoryCluster cluster, Prng random) =>
        await RemoveAnyAsync(cluster, random);

    private static async Task<HistoryMember> RemoveAnyAsync(HistoryCluster cluster, Prng random)
    {
        var member = HistoryCluster.Pick(random, cluster.Members.Where(member => CanRemove(cluster, member)));
        var through = HistoryCluster.Pick(random, cluster.RunningVoters.Where(other => other != member));
        await through.Client.Cluster.MemberRemoveAsync(member.Id);
        cluster.Note($"{member} removed through {through}");
        await cluster.DropAsync(member);
        await cluster.FindIllnessAsync(); // The removed member may have been the leader: waits for the next one.
        return member;
    }

    private static async Task ReplaceAsync(HistoryCluster cluster, Prng random)
    {
        var former = await RemoveAnyAsync(cluster, random);
        await VersionSteps.SettleAsync(cluster);
        var member = await AnnounceAsync(cluster, random, former.IsLearner, former.Name);
        await StartAsync(cluster, member);
    }
}
