using System.Diagnostics;
using Netcd.Base;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>
/// Runs copies of a cluster's data: one with the Go etcd of its cluster version, in which netcd then replaces one member,
/// and one with only netcd. All of them must serve the same data as Go.
/// </summary>
/// <param name="cluster">The cluster, which is still running.</param>
/// <param name="random">Determines how each member is stopped, and which member netcd replaces.</param>
/// <param name="keepsOriginal">Whether to keep the original data, instead of using it as netcd's copy.</param>
internal sealed class Takeover(HistoryCluster cluster, Prng random, bool keepsOriginal)
{
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(12);

    // Enough for a busy machine. A cluster that has the expected state does not wait.
    private static readonly TimeSpan MatchLimit = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);

    private ServerKind Go => Releases.For(cluster.Version);

    /// <summary>Returns why Go does not start with the data, or null if the comparison took place.</summary>
    public async Task<string?> RunAsync()
    {
        if (cluster.Running.Any(member => member.Kind == ServerKind.Netcd))
        {
            var original = await WaitAsync("the original cluster", state => state.IsAgreed, MatchLimit);
            if (!original.IsAgreed)
            {
                return BlameForDisagreement("the original cluster", original);
            }
        }

        await StopAllAsync();
        await CopyAsync("go");
        if (keepsOriginal)
        {
            await CopyAsync("netcd");
        }
        else
        {
            Directory.Move(cluster.PathOf(HistoryCluster.Original), cluster.PathOf("netcd"));
        }

        // netcd keeps the cluster version that it finds, without a flag.
        cluster.Members.ForEach(member => member.MaxClusterVersion = Releases.Base);
        cluster.Copy = "go";
        ClusterContents expected;
        try
        {
            await StartAllAsync(Go);
            expected = await SettleAsync();
        }
        catch (Exception problem) when (problem is InvalidOperationException
            || (problem is DifferenceException && !(cluster.HasRunNetcd && cluster.HasNewerThanBase)))
        {
            return HistoryResult.Excerpt(problem.Message);
        }

        if (!expected.IsAgreed)
        {
            return BlameForDisagreement("all members run Go", expected);
        }

        await SwapOneAsync(expected);
        await StopAllAsync();

        cluster.Copy = "netcd";
        await StartAllAsync(ServerKind.Netcd);
        await MatchAsync(expected, "all members run netcd");
        await WriteAsync("all members run netcd");
        if (random.Percent(30))
        {
            await GoBackAsync();
        }

        return null;
    }

    // Go's members may disagree by themselves, for example after a NOSPACE and a CORRUPT alarm, or answer too late. Any
    // other disagreement is caused by netcd and counts as a difference.
    private string BlameForDisagreement(string situation, ClusterContents state)
    {
        var text = $"{situation}, but they disagree:\n  {string.Join("\n  ", state.Lines)}";
        var isLateGo = cluster.Running.All(member => member.Kind == Go) && state.IsAgreedAmong(cluster.Members);
        var isGoAlone = !state.IsAgreedAmong([.. cluster.Members.Where(member => !member.HasRunNetcd)]);
        return isLateGo || isGoAlone ? text : throw new DifferenceException(text);
    }

    private async Task StopAllAsync()
    {
        // Chosen before the members are stopped concurrently, so that the numbers do not depend on the order.
        var kills = cluster.Members.ToDictionary(member => member, _ => random.Percent(50));
        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync(kills[member])));
    }

    private async Task CopyAsync(string name)
    {
        var copied = await ProcessRunner.RunAsync(
            "cp", ["-r", "--sparse=always", cluster.PathOf(HistoryCluster.Original), cluster.PathOf(name)]);
        Assert.Equal((0, ""), (copied.ExitCode, copied.Error));
    }

    private async Task StartAllAsync(ServerKind kind)
    {
        var members = cluster.Startable.ToList();
        members.ForEach(member => member.Kind = kind);
        await cluster.StartAsync(members);
    }

    // Waits for Go's final state: members publish themselves, and the leader may raise the cluster version.
    private Task<ClusterContents> SettleAsync() =>
        WaitAsync("all members run Go", state => state.IsAgreed && state.HasNewestVersion, SettleLimit);

    private async Task MatchAsync(ClusterContents expected, string situation)
    {
        var state = await WaitAsync(situation, state => state.Matches(expected), MatchLimit);
        if (!state.Matches(expected))
        {
            throw new DifferenceException($"{situation}:\n{state.DifferenceFrom(expected, "expected", "but got")}");
        }
    }

    private async Task AgreeAsync(string situation)
    {
        var state = await WaitAsync(situation, state => state.IsAgreed, MatchLimit);
        if (!state.IsAgreed)
        {
            throw new DifferenceException($"{situation}, but they disagree:\n  {string.Join("\n  ", state.Lines)}");
        }
    }

    // Returns the last state if the time runs out.
    private async Task<ClusterContents> WaitAsync(
        string situation, Func<ClusterContents, bool> isReached, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        for (var pause = PauseMin; ; pause *= 1.5)
        {
            CheckProcesses(situation);
            var state = await ClusterContents.ReadAsync(cluster);
            if (isReached(state) || clock.Elapsed > limit)
            {
                return state;
            }

            await Task.Delay(pause);
        }
    }

    private void CheckProcesses(string situation)
    {
        if (cluster.Members.FirstOrDefault(member => member.HasEnded) is { } ended)
        {
            throw new DifferenceException($"{situation}: {ended} has ended");
        }
    }

    private async Task SwapOneAsync(ClusterContents expected)
    {
        var member = HistoryCluster.Pick(random, cluster.Startable);
        var situation = $"{member.Name} runs netcd, the others Go";
        await member.StopAsync(kills: random.Percent(50));
        member.Kind = ServerKind.Netcd;
        await cluster.StartAsync([member]);
        await MatchAsync(expected, situation);
        await WriteAsync(situation);
        await ChangeMembersAsync(situation);
    }

    // Each voter writes, so both programs propose.
    private async Task WriteAsync(string situation)
    {
        foreach (var member in cluster.RunningVoters.ToList())
        {
            await WriteThroughAsync(member);
        }

        await AgreeAsync($"{situation}, each voter has written");
    }

    // With an alarm, both programs reject writes. The election timeout is short, so on a busy machine the leader may change
    // at any time. Nothing else excuses a write that netcd leaves unanswered.
    private static async Task WriteThroughAsync(HistoryMember member)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            (ulong Leader, ulong Term) before = default;
            try
            {
                before = await LeadershipAsync(member);
                await member.Client.Kv.PutAsync($"written by {member.Name}", "x");
                return;
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.NoSpace) || problem.Is(EtcdErrors.Corrupt))
            {
                return;
            }
            catch (EtcdException problem) when (Transient.IsSaidIn(problem.Description) && clock.Elapsed < MatchLimit)
            {
                if (member.Kind == ServerKind.Netcd && before.Leader != 0 && before == await LeadershipAsync(member))
                {
                    throw new DifferenceException($"a put through {member} failed although its leader stayed: {problem.Description}");
                }

                await Task.Delay(PauseMin);
            }
        }
    }

    private static async Task<(ulong Leader, ulong Term)> LeadershipAsync(HistoryMember member)
    {
        var status = await member.Client.Maintenance.StatusAsync(member.ClientUrl);
        return (status.Leader, status.RaftTerm);
    }

    // Adds a learner and removes it again. All members must apply this, whichever program proposes and leads.
    private async Task ChangeMembersAsync(string situation)
    {
        var through = cluster.AnyVoter(random);
        ulong id;
        try
        {
            var urls = new[] { $"http://127.0.0.1:{cluster.TakePort()}" };
            id = (await through.Client.Cluster.MemberAddAsync(urls, isLearner: true)).Member.ID;
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.TooManyLearners) || Transient.IsSaidIn(problem.Description))
        {
            await AgreeAsync($"{situation}, {through} has answered a new learner with: {problem.Description}");
            return;
        }

        await AgreeAsync($"{situation}, a learner added through {through}");
        await through.Client.Cluster.MemberRemoveAsync(id);
        await AgreeAsync($"{situation}, the learner removed through {through}");
    }

    private async Task GoBackAsync()
    {
        var expected = await SettleAsync();
        await StopAllAsync();
        await StartAllAsync(Go);
        await MatchAsync(expected, "back to Go after netcd");
    }
}
