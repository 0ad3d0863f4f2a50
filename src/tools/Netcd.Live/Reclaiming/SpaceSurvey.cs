using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Reclaiming;

/// <summary>Finds all members of a cluster, and asks them for their sizes and health.</summary>
internal sealed class SpaceSurvey(MemberLinks links)
{
    private const string QuotaMetric = "etcd_server_quota_backend_bytes";

    /// <summary>Begins at the given endpoints.</summary>
    public async Task<ClusterSpace> FindAsync(IReadOnlyList<string> endpoints, CancellationToken cancellation)
    {
        var seeds = await Task.WhenAll(endpoints.Distinct().Select(endpoint => AskSeedAsync(endpoint, cancellation)));
        var clusters = seeds.Where(static seed => seed.Header is not null)
            .GroupBy(static seed => seed.Header?.ClusterId ?? 0).ToList();
        if (clusters.Count > 1)
        {
            return Refused(
                ReclaimObstacleKind.DifferentClusters,
                "The endpoints belong to different clusters: "
                + Phrases.List(clusters.Select(static group => $"{group.First().Shown} to {group.Key:x}")) + ".");
        }

        // An outdated list comes from a member that is behind.
        if (seeds.Where(static seed => seed.List is not null).MaxBy(static seed => seed.Applied)
            is not { List: { } list } source)
        {
            return Refused(
                seeds.Any(static seed => seed.IsDenied) ? ReclaimObstacleKind.Denied : ReclaimObstacleKind.NoMemberList,
                "No endpoint has returned the member list. "
                + string.Join(' ', seeds.Select(static seed => $"{seed.Shown}: {seed.Failure}.")));
        }

        // A given endpoint may be a load balancer, so it is used only if the member's own addresses fail.
        var clusterId = clusters[0].Key;
        var members = await Task.WhenAll(list.Members.Select(member => AskAnyAsync(
            clusterId,
            new MemberSpace(member.ID, member.Name) { IsLearner = member.IsLearner },
            [.. member.ClientURLs.Union(
                seeds.Where(seed => seed.Header?.MemberId == member.ID).Select(static seed => seed.Endpoint))],
            source.Endpoint,
            cancellation)));
        return await JudgeAsync(
            new ClusterSpace(clusterId, [.. members.OrderBy(static one => one.Name, StringComparer.Ordinal)]),
            cancellation);
    }

    /// <summary>Asks the members of a plan again, except those that were down then.</summary>
    public async Task<ClusterSpace> RefreshAsync(ClusterSpace planned, CancellationToken cancellation)
    {
        var members = await Task.WhenAll(planned.Members.Select(member => member.Failure is null
            ? AskAsync(planned.ClusterId, member, planned.Voters[0].Endpoint, cancellation)
            : Task.FromResult(member)));
        return await JudgeAsync(planned with { Members = members }, cancellation);
    }

    private static ClusterSpace Refused(ReclaimObstacleKind kind, string text) =>
        new(0, []) { Refusal = new(kind, text) };

    // Older releases let any user compact, but only root defragment. A hash has the same check as a defragmentation,
    // and costs nothing at a future revision. The calls of Auth prove nothing: etcd skips their checks during an alarm.
    private static async Task RequireRootAsync(EtcdClient client, CancellationToken cancellation)
    {
        try
        {
            await client.Maintenance.HashKvAsync(null, long.MaxValue, cancellation);
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.FutureRevision))
        {
            // The permission was checked first.
        }
    }

    private async Task<Seed> AskSeedAsync(string endpoint, CancellationToken cancellation)
    {
        var seed = new Seed(endpoint);
        try
        {
            var status = await links.StatusAsync(endpoint, endpoint, cancellation);
            seed = seed with { Header = status.Header ?? new(), Applied = status.RaftAppliedIndex };
            if (status.IsLearner)
            {
                return seed with { Failure = "it is a learner, which does not list members; name a voter" };
            }

            // A grpc-proxy lists itself, without an id, and passes each call to any member.
            var list = await links.AskAsync(
                endpoint, endpoint, client => client.Cluster.MemberListAsync(false, cancellation));
            return list.Members.Any(static member => member.ID != 0)
                ? seed with { List = list }
                : new Seed(endpoint) { Failure = "it is a proxy, which hides the members; name a member" };
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem))
        {
            return seed with { Failure = MemberLinks.TextOf(problem), IsDenied = MemberLinks.IsDenial(problem) };
        }
    }

    private async Task<MemberSpace> AskAnyAsync(
        ulong clusterId, MemberSpace member, string[] endpoints, string login, CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(
            endpoints.Select(
                endpoint => AskAsync(clusterId, member with { Endpoint = endpoint }, login, cancellation)));
        return answers.OrderBy(static answer => answer.Failure is not null).FirstOrDefault()
            ?? member with { Failure = "it has never started" };
    }

    private async Task<MemberSpace> AskAsync(
        ulong clusterId, MemberSpace member, string login, CancellationToken cancellation)
    {
        var endpoint = member.Endpoint;
        try
        {
            var status = await links.StatusAsync(endpoint, member.IsLearner ? login : endpoint, cancellation);
            if (status.Header?.ClusterId != clusterId || status.Header.MemberId != member.Id)
            {
                return member with { Failure = "another member answers at its address" };
            }

            if (status.Leader == 0)
            {
                return member with { Failure = "it has no leader" };
            }

            await (status.IsLearner ? Task.CompletedTask : ReadAsync(endpoint, cancellation));
            return member with
            {
                IsLeader = status.Leader == member.Id,
                FileBytes = status.DbSize,
                InUseBytes = status.DbSizeInUse,
                Revision = status.Header.Revision,
                QuotaBytes = status.DbSizeQuota != 0 ? status.DbSizeQuota
                    : member.QuotaBytes != 0 ? member.QuotaBytes
                    : MemberLinks.Gauge(await links.MetricsAsync(endpoint, member.Id, cancellation), QuotaMetric),
            };
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem))
        {
            return member with { Failure = MemberLinks.TextOf(problem) };
        }
    }

    // A linearizable read proves that the member has caught up with a quorum. So does its refusal.
    private async Task ReadAsync(string endpoint, CancellationToken cancellation)
    {
        try
        {
            await links.Of(endpoint).Kv.GetAsync("health", new GetOptions { CountOnly = true }, cancellation);
        }
        catch (EtcdException problem) when (MemberLinks.IsDenial(problem) || problem.Is(EtcdErrors.Corrupt))
        {
            // JudgeAsync reports both.
        }
    }

    private async Task<ClusterSpace> JudgeAsync(ClusterSpace cluster, CancellationToken cancellation)
    {
        if (cluster.Voters.Count < cluster.Quorum)
        {
            return cluster with { Refusal = ReclaimObstacles.OfTooFewVoters(cluster) };
        }

        try
        {
            var client = links.Of(cluster.Voters[^1].Endpoint);
            var alarms = (await client.Maintenance.AlarmListAsync(cancellation)).Alarms;
            cluster = cluster with
            {
                NoSpaceAlarms =
                    [.. alarms.Where(static one => one.Alarm == AlarmType.Nospace).Select(one => one.MemberID)],
            };
            if (alarms.Any(static alarm => alarm.Alarm == AlarmType.Corrupt))
            {
                return cluster with { Refusal = ReclaimObstacles.Corrupt };
            }

            await RequireRootAsync(client, cancellation);
            return cluster;
        }
        catch (EtcdException problem)
        {
            var text = MemberLinks.TextOf(problem);
            return cluster with
            {
                Refusal = MemberLinks.IsDenial(problem)
                    ? new(ReclaimObstacleKind.Denied, $"Reclaiming space needs a user with the role root: {text}.")
                    : new(ReclaimObstacleKind.NoQuorum, $"The cluster does not commit requests: {text}."),
            };
        }
    }

    /// <summary>The answers of a given endpoint.</summary>
    private sealed record Seed(string Endpoint)
    {
        public ResponseHeader? Header { get; init; }

        public ulong Applied { get; init; }

        public MemberListResponse? List { get; init; }

        public string? Failure { get; init; }

        public bool IsDenied { get; init; }

        public string Shown => EndpointText.WithoutCredentials(Endpoint);
    }
}
