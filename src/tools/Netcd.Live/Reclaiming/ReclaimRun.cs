using System.Diagnostics;
using Netcd.Client;
using Netcd.Doctor.Results;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Insight;

namespace Netcd.Live.Reclaiming;

/// <summary>Carries out a plan, and stops at the first failure.</summary>
/// <param name="links">The members.</param>
/// <param name="plan">The steps.</param>
/// <param name="options">The time limits.</param>
/// <param name="report">Receives a sentence when a step begins, lasts or ends.</param>
/// <param name="stop">Stops the run between steps. A member would finish a step even without its caller.</param>
internal sealed class ReclaimRun(
    MemberLinks links, ReclaimPlan plan, ReclaimOptions options, Action<string> report, CancellationToken stop)
{
    private const int CompactionAttemptsMax = 3;
    private const string Listing = "Listing the members";

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly StoreContents _contents = plan.Contents ?? new();
    private ReclaimResult _result = new(plan.Cluster);
    private string _step = "";

    public async Task<ReclaimResult> RunAsync()
    {
        ReclaimObstacle? obstacle;
        try
        {
            // The plan may have waited long for the user's answer.
            obstacle = await CheckAsync() ?? await CompactAsync() ?? await DefragmentAsync() ?? await DisarmAsync();

            // Old values must go even if the files stay full.
            obstacle = _result.Defragmented.Count == plan.Defragments.Count && _result.Cluster.Refusal is null
                && obstacle?.Kind != ReclaimObstacleKind.StepFailed
                    ? await EraseAsync(obstacle)
                    : obstacle;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            obstacle = new(ReclaimObstacleKind.Interrupted, "Interrupted.");
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem))
        {
            obstacle = new(
                ReclaimObstacleKind.StepFailed,
                $"{_step} failed: {MemberLinks.TextOf(problem)}."
                + (_step == Listing || MemberLinks.IsDenial(problem) ? "" : " The member may still carry it out."));
        }

        return _result with { Obstacle = obstacle };
    }

    // Waits until all members that were healthy in the plan are so now.
    private async Task<ReclaimObstacle?> CheckAsync()
    {
        var start = Stopwatch.GetTimestamp();
        for (var attempt = 0; ; attempt++)
        {
            var cluster = await new SpaceSurvey(links).RefreshAsync(plan.Cluster, stop);
            _result = _result with { Cluster = cluster };
            var down = cluster.Members
                .Where((one, index) => one.Failure is not null && plan.Cluster.Members[index].Failure is null).ToList();
            var obstacle = cluster.Refusal ?? (down.Count == 0
                ? null
                : new(ReclaimObstacleKind.MemberDown, ReclaimObstacles.Failures(down)) { Members = down });
            if (obstacle?.Kind is not (ReclaimObstacleKind.MemberDown or ReclaimObstacleKind.NoQuorum
                    or ReclaimObstacleKind.Unreachable)
                || Stopwatch.GetElapsedTime(start) >= options.RecoveryTimeout)
            {
                return obstacle ?? await CheckMembersAsync(cluster);
            }

            if (attempt == 0)
            {
                report($"{obstacle.Text} Waiting up to {Phrases.Duration(options.RecoveryTimeout.TotalSeconds)}.");
            }

            await Task.Delay(RetryPause, stop);
        }
    }

    private async Task<ReclaimObstacle?> CheckMembersAsync(ClusterSpace cluster)
    {
        _step = Listing;
        var list = await links.Of(cluster.Voters[^1].Endpoint).Cluster.MemberListAsync(isLinearizable: false, stop);
        return list.Members.Select(static one => (one.ID, one.IsLearner)).ToHashSet()
            .SetEquals(cluster.Members.Select(static one => (one.Id, one.IsLearner)))
                ? null
                : new(ReclaimObstacleKind.StepFailed, "The member list has changed since the plan was made.");
    }

    // A physical compaction waits only for the member that gets the request. But a member that has the revision
    // compacted already refuses it only after its own compactions have ended (server/mvcc/kvstore.go, compactBarrier).
    // So each member gets the request. Without a new compaction, this waits for an earlier one.
    private async Task<ReclaimObstacle?> CompactAsync()
    {
        // An erasure also covers what was overwritten while the plan waited for an answer.
        var now = _result.Cluster.Revision;
        var compactAt = plan.Erases.Count > 0 && now > Math.Max(_contents.CompactRevision, 1) ? now : plan.CompactAt;
        var revision = compactAt > 0 ? compactAt : _contents.CompactRevision;
        foreach (var member in revision > 0 ? plan.Defragments : [])
        {
            var isFirst = _result.CompactedAt != compactAt;
            var took = await StepAsync(
                isFirst ? $"Compacting at revision {revision} on {member}" : $"Waiting for the compaction on {member}",
                member,
                client => CompactAsync(client, revision));
            _result = _result with { CompactedAt = compactAt };
            report($"{member} has finished compacting after {took}.");
        }

        return _result.CompactedAt > 0 ? await CheckAsync() : null;
    }

    private async Task CompactAsync(EtcdClient client, long revision)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await client.Kv.CompactAsync(
                    revision, new CompactOptions { IsPhysical = true }, CancellationToken.None);
                return;
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
            {
                return;
            }
            catch (EtcdException problem) when (attempt < CompactionAttemptsMax
                && problem.Code == StatusCode.Unavailable && EtcdErrors.IsKnown(problem.Description))
            {
                // The member answers, but is busy or has lost its leader.
                await Task.Delay(RetryPause, CancellationToken.None);
            }
        }
    }

    private async Task<ReclaimObstacle?> DefragmentAsync()
    {
        // The leader may change, so the order comes from the latest check.
        var left = plan.Defragments.Select(static member => member.Id).ToHashSet();
        while (_result.Cluster.Voters.FirstOrDefault(member => left.Contains(member.Id)) is { } member)
        {
            var took = await StepAsync(
                $"Defragmenting {member}",
                member,
                static client => client.Maintenance.DefragmentAsync(null, CancellationToken.None));
            left.Remove(member.Id);
            _result = _result with { Defragmented = [.. _result.Defragmented, member] };
            if (await CheckAsync() is { } obstacle)
            {
                return obstacle;
            }

            var after = _result.Cluster.Members.First(one => one.Id == member.Id);
            report(
                $"{member} is healthy. Its file went from {Phrases.Bytes(member.FileBytes)} to "
                + $"{Phrases.Bytes(after.FileBytes)} in {took}.");
        }

        return null;
    }

    // Returns the earlier obstacle, unless old values remain.
    private async Task<ReclaimObstacle?> EraseAsync(ReclaimObstacle? earlier)
    {
        List<string> left =
        [
            .. plan.Cluster.Members.Except(plan.Erases).Where(static one => one.Name.Length > 0)
                .Select(static one => $"{one} is not healthy: {one.Failure}."),
        ];
        foreach (var member in plan.Erases.OrderBy(static one => one.IsLeader))
        {
            try
            {
                var kept = new List<string>();
                await StepAsync(
                    $"Erasing old values on {member}", member, async _ => kept.AddRange(await EraseAsync(member)));
                _result = _result with { Erased = [.. _result.Erased, member] };
                left.AddRange(kept.Count > 0 ? [$"{member} may have copies in {Phrases.List(kept)}."] : []);
            }
            catch (EtcdException problem) when (problem.Code == StatusCode.Unimplemented)
            {
                left.Add($"{member} runs Go etcd or an older netcd, so its log still has them.");
            }

            if (await CheckAsync() is { } obstacle)
            {
                return obstacle;
            }
        }

        return plan.Erases.Count == 0 || left.Count == 0 ? earlier : new(
            ReclaimObstacleKind.NotErased,
            string.Join(' ', ["Old values remain.", .. left, earlier?.Text ?? ""]).TrimEnd());
    }

    private async Task<IEnumerable<string>> EraseAsync(MemberSpace member)
    {
        // A learner accepts no login.
        var login = member.IsLearner ? plan.Cluster.Voters[0].Endpoint : member.Endpoint;
        var erased = EraseResponse.Parser.ParseFrom(await links.AskAsync(
            member.Endpoint,
            login,
            client => client.WithTimeout(options.StepTimeout)
                .CallAsync("/netcdpb.Upkeep/Erase", Array.Empty<byte>(), isRepeatable: false, CancellationToken.None)));
        return erased.Header?.MemberId == member.Id
            ? erased.Kept
            : throw new FormatException("another member has answered at its address");
    }

    private async Task<ReclaimObstacle?> DisarmAsync()
    {
        var cluster = _result.Cluster;
        var obstacle = ReclaimObstacles.OfVoters(cluster, _contents, plan.KeepsHistory)
            ?? ReclaimObstacles.OfOthers(cluster);
        if (obstacle is not null || !cluster.HasAlarm)
        {
            return obstacle;
        }

        await StepAsync("Disarming the NOSPACE alarm", cluster.Voters[^1], async client =>
        {
            foreach (var id in cluster.NoSpaceAlarms)
            {
                await client.WithTimeout(options.Timeout).Maintenance
                    .AlarmDisarmAsync(id, AlarmType.Nospace, CancellationToken.None);
            }
        });
        _result = _result with { HasDisarmed = true, Cluster = cluster with { NoSpaceAlarms = [] } };
        return await CheckAsync() ?? (_result.Cluster.HasAlarm
            ? new(ReclaimObstacleKind.StepFailed, "The NOSPACE alarm was raised again at once.")
            : null);
    }

    // Go etcd answers no status while it defragments, so only the connection's pings notice a dead member early.
    private async Task<string> StepAsync(string step, MemberSpace member, Func<EtcdClient, Task> work)
    {
        stop.ThrowIfCancellationRequested();
        _step = step;
        report($"{step}.");
        var start = Stopwatch.GetTimestamp();
        var running = work(links.Of(member.Endpoint).WithTimeout(options.StepTimeout));
        string Elapsed() => Phrases.Duration(Stopwatch.GetElapsedTime(start).TotalSeconds);
        while (true)
        {
            try
            {
                await running.WaitAsync(ReportInterval, CancellationToken.None);
                return Elapsed();
            }
            catch (TimeoutException)
            {
                report($"{step}: {Elapsed()} so far.");
            }
        }
    }
}
