using System.Diagnostics;
using Netcd.Base;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Histories;

/// <summary>
/// Creates a cluster with random steps of an operator, and then lets netcd take over its data. The seed determines the
/// steps; only ports and times differ between runs.
/// </summary>
internal static class History
{
    private const int StepsMin = 3;
    private const int StepsMax = 10;
    private const ulong StepSeed = 0x9E3779B97F4A7C15;

    private static readonly HistoryStep[] Table =
    [
        .. MembershipSteps.All, .. ProcessSteps.All, .. RecoverySteps.All, .. StoreSteps.All, .. AuthSteps.All,
        .. VersionSteps.All,
    ];

    // The programs that create a cluster. The newer releases follow, if the history may use them.
    private static readonly ServerKind[] Founders =
    [
        ServerKind.Go3423, ServerKind.Go3423, ServerKind.Go3516, ServerKind.Go3516, ServerKind.Go3516, ServerKind.Go,
        ServerKind.Netcd,
    ];

    private static readonly ServerKind[] NewerFounders =
    [
        ServerKind.Go, ServerKind.Go, ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd,
        ServerKind.Go36, ServerKind.Go36, ServerKind.Go36, ServerKind.Go36,
        ServerKind.Go37, ServerKind.Go37, ServerKind.Go37,
    ];

    /// <param name="seed">The same seed gives the same steps, with the same releases.</param>
    /// <param name="newest">The minor number of the newest Go release to use.</param>
    /// <param name="parent">The folder in which the history creates its own folder while it runs.</param>
    /// <param name="keepsFailed">Whether to keep the data directories after a difference.</param>
    public static async Task<HistoryResult> RunAsync(ulong seed, int newest, string parent, bool keepsFailed)
    {
        var folder = Directory.CreateDirectory(Path.Combine(parent, $"history-{seed}")).FullName;
        var result = new HistoryResult(seed);
        var cluster = new HistoryCluster(folder, newest);
        var clock = Stopwatch.StartNew();
        try
        {
            await MakeAsync(cluster, result);
            result.Void = await new Takeover(cluster, new Prng(~seed), keepsFailed).RunAsync();
        }
        catch (Exception problem) when (problem is not (OutOfMemoryException or MissingNeedException))
        {
            result.Difference = problem is DifferenceException ? problem.Message : problem.ToString();
            result.Logs = [.. cluster.Members.Select(member => (member.ToString(), member.Log))];
        }
        finally
        {
            await cluster.DisposeAsync();
            result.Steps = cluster.Steps;
            result.Version = Math.Max(cluster.Version, Releases.Base);
            result.Duration = clock.Elapsed;
            if (result.Difference is null || !keepsFailed)
            {
                Directory.Delete(folder, recursive: true);
            }
        }

        return result;
    }

    private static async Task MakeAsync(HistoryCluster cluster, HistoryResult result)
    {
        var random = new Prng(result.Seed);
        Directory.CreateDirectory(cluster.PathOf(HistoryCluster.Original));
        await CreateAsync(cluster, random);
        var count = random.Next(StepsMin, StepsMax);
        for (var number = 1; number <= count; number++)
        {
            // Each step has its own random numbers, so that its outcome does not affect the next step's.
            var own = new Prng(result.Seed + ((ulong)number * StepSeed));
            if (!await TryStepAsync(cluster, Choose(cluster, own), own, result))
            {
                break;
            }
        }
    }

    private static async Task CreateAsync(HistoryCluster cluster, Prng random)
    {
        var newer = NewerFounders.Where(kind => cluster.Newest > Releases.Base && !(Releases.MinorOf(kind) > cluster.Newest));
        var kind = HistoryCluster.Pick(random, Founders.Concat(newer));
        var size = HistoryCluster.Pick(random, [1, 1, 2, 3, 3]);
        var snapshotCount = ProcessSteps.AnySnapshotCount(random);
        var servesV2 = random.Percent(15);
        for (var i = 0; i < size; i++)
        {
            var member = cluster.AddMember(kind);
            member.SnapshotCount = snapshotCount;
            member.ServesV2 = servesV2;
        }

        cluster.Members.ForEach(member => member.InitialCluster = cluster.InitialCluster());
        cluster.Note($"created with {size} members of {kind}, snapshot count {snapshotCount}{(servesV2 ? ", with version 2" : "")}");
        if (cluster.HasNewerThanBase && random.Percent(40))
        {
            // netcd founds the cluster together with that release, or alone at its version.
            foreach (var member in cluster.Members.Take(random.Next(1, size)))
            {
                member.MaxClusterVersion = Releases.MinorOf(kind) ?? Releases.Base;
                member.Kind = ServerKind.Netcd;
                cluster.Note($"{member.Name} runs netcd instead, up to version 3.{member.MaxClusterVersion}");
            }
        }

        await cluster.StartAsync(cluster.Members);
        await cluster.ReadIdsAsync();
        await VersionSteps.SettleAsync(cluster);
    }

    private static HistoryStep Choose(HistoryCluster cluster, Prng random)
    {
        var possible = Table.Where(step => step.IsPossible(cluster)).ToList();
        var drawn = random.Next(possible.Sum(step => step.Weight));
        return possible.First(step => (drawn -= step.Weight) < 0);
    }

    // Records a step that the cluster rejects. Returns false if no more steps are possible, because Go has lost its
    // quorum. Copies of the data may show the same.
    private static async Task<bool> TryStepAsync(
        HistoryCluster cluster, HistoryStep step, Prng random, HistoryResult result)
    {
        var refusal = await TryAsync(cluster, step.Name, () => step.RunAsync(cluster, random));
        (refusal is null ? result.Done : result.Refused).Add(step.Name);
        var illness = await cluster.FindIllnessAsync();
        if (illness is null)
        {
            if (refusal is EtcdException)
            {
                await TryAsync(cluster, "members", cluster.ReadMembersAsync);
            }

            await TryAsync(cluster, "version", () => VersionSteps.SettleAsync(cluster));
            await TryAsync(cluster, "writes", () => StoreSteps.WriteAsync(cluster, random, random.Next(1, 8)));
            return true;
        }

        cluster.Note($"no reads any more: {illness}");
        if (cluster.Members.Any(member => member.Kind == ServerKind.Netcd))
        {
            throw new DifferenceException($"a cluster with netcd serves no reads any more: {illness}");
        }

        return false;
    }

    private static async Task<Exception?> TryAsync(HistoryCluster cluster, string name, Func<Task> action)
    {
        try
        {
            await action();
            return null;
        }
        catch (Exception problem) when (problem is EtcdException or InvalidOperationException or HttpRequestException)
        {
            cluster.Note($"{name}: {problem.Message.Split('\n')[0]}");
            return problem;
        }
    }
}
