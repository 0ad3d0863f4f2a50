using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary>Says what to do about an obstacle.</summary>
/// <param name="commands">Adds the flags that connect to the cluster.</param>
/// <param name="plan">What was found.</param>
/// <param name="again">The arguments that repeat this run.</param>
internal sealed class ReclaimAdvice(CommandText commands, ReclaimPlan plan, string again)
{
    // With less room, disarming would gain only a few writes.
    private const double UsefulShareMax = 0.98;

    private Remedy Again => new("Then run this command again.", commands.Etcdctl(again));

    private Remedy Doctor => new("Find out what is wrong, and repair it.", commands.Etcdctl("doctor"));

    private Remedy Addresses => new(
        "If a member runs, but its advertised address does not work from here, add one that does to --endpoints.",
        commands.Etcdctl("member list"));

    public IReadOnlyList<Remedy> For(ReclaimResult? result) =>
        result?.Obstacle is { } obstacle
            ? Fit([.. For(obstacle), .. Stopgap(obstacle, result.Cluster)])
            : [];

    private IReadOnlyList<Remedy> Fit(IReadOnlyList<Remedy> steps) => commands.Control?.FitAll(steps) ?? steps;

    private static ListedMember Listed(MemberSpace member) => new($"{member.Id:x}", $"{member}", [], [], false);

    private static string RaiseQuota(ReclaimObstacle obstacle) =>
        "restart the members one by one with a higher quota, such as --quota-backend-bytes="
        + $"{2 * obstacle.Members.Max(static member => Math.Max(member.QuotaBytes, member.FileBytes))}.";

    private static bool HasRoom(MemberSpace member, long bytes) =>
        member.QuotaBytes < 0 || bytes < member.QuotaBytes * UsefulShareMax;

    private IReadOnlyList<Remedy> For(ReclaimObstacle obstacle) => obstacle.Kind switch
    {
        ReclaimObstacleKind.NoMemberList => [new("Name a running voter in --endpoints."), Doctor],
        ReclaimObstacleKind.Unreachable => [Addresses, Again],
        ReclaimObstacleKind.DifferentClusters => [new("Name the endpoints of only one cluster.")],
        ReclaimObstacleKind.Denied => [new("Use --user, or a client certificate, of a user with the role root.")],
        ReclaimObstacleKind.Corrupt => [Doctor],
        ReclaimObstacleKind.Interrupted => [new("Continue.", commands.Etcdctl(again))],
        ReclaimObstacleKind.MemberDown =>
        [
            Addresses,
            new($"Otherwise bring {Phrases.List(obstacle.Members)} back.", commands.Etcdctl("doctor")),
            .. obstacle.Members.Select(member => Remove($"Only if {member} is lost for good, remove it.", member)),
            Again,
        ],
        ReclaimObstacleKind.FullLearner =>
        [
            .. obstacle.Members.Select(member => new Remedy(
                $"Stop {member}, run this on the same machine, with its --wal-dir if it has one, and start it again.",
                $"etcdutl defrag --data-dir=DIRECTORY{CommandText.Expect(commands.ClusterId, $"{member.Id:x}")}")
                .Stops(commands.ClusterId, Listed(member)).Starts(commands.ClusterId, Listed(member))),
            .. obstacle.Members.Select(member => Remove($"Or remove {member}, and add it again later.", member)),
            Again,
        ],
        ReclaimObstacleKind.UnknownQuota =>
        [
            new(
                "Name the members' --listen-metrics-urls or --listen-client-http-urls.",
                (commands with { MetricsUrls = "METRICS_URL" }).Etcdctl(again)),
            new(
                "Or disarm the alarm, if all files are well below --quota-backend-bytes (2 GiB by default).",
                commands.Etcdctl("alarm disarm")),
        ],
        ReclaimObstacleKind.KeptHistory =>
        [
            new("Give up the history.", commands.Etcdctl("reclaim")),
            new($"Or {RaiseQuota(obstacle)}"),
        ],
        ReclaimObstacleKind.LiveKeys =>
        [
            new($"Find keys that you do not need.{LargestFolders()}", commands.Etcdctl("du --depth=3")),
            new(
                "Delete them. This works while the alarm is raised. Under Kubernetes, use kubectl if it still works.",
                commands.Etcdctl("del --prefix PREFIX")),
            new($"Or {RaiseQuota(obstacle)}"),
            Again,
        ],
        ReclaimObstacleKind.NotErased =>
        [
            new("Bring back the members that are down, and run netcd in place of Go etcd, at least for this command. "
                + "Delete the copies that you no longer need, and move other files out of the data directory."),
            Again,
        ],
        _ => [Doctor, Again],
    };

    // The command disarms only if the alarm stays away. In an outage, an hour of writes may be worth more.
    private IEnumerable<Remedy> Stopgap(ReclaimObstacle obstacle, ClusterSpace cluster)
    {
        if (!cluster.HasAlarm || obstacle.Kind is not (ReclaimObstacleKind.MemberDown
            or ReclaimObstacleKind.LiveKeys or ReclaimObstacleKind.KeptHistory))
        {
            return [];
        }

        var disarm = commands.Etcdctl("alarm disarm");
        var until = obstacle.Kind == ReclaimObstacleKind.MemberDown
            ? "The alarm may return with the missing member."
            : "The alarm returns when the little room that is left is used.";
        if (cluster.Members.All(static one => one.Failure is not null || HasRoom(one, one.FileBytes)))
        {
            return [new($"If writes cannot wait, disarm the alarm now. {until}", disarm)];
        }

        // "defrag --cluster" would wait for a member that is down.
        var voters =
            string.Join(',', cluster.Voters.Select(static one => EndpointText.WithoutCredentials(one.Endpoint)));

        // Steps that have run have gained all that they can, and a compaction must not take history that is to be kept.
        return plan is { HasSteps: false, Contents: { } contents } && again == "reclaim"
            && obstacle.Kind != ReclaimObstacleKind.KeptHistory
            && cluster.Voters.All(one => HasRoom(one, contents.StoredLiveBytes))
            ?
            [
                new(
                    "If writes cannot wait, do it by hand. The history is lost, and the cluster may pause.",
                    commands.Etcdctl($"compact --physical --command-timeout=30m {cluster.Revision}")),
                new("Shrink the files.", commands.Etcdctl("defrag --command-timeout=30m", voters)),
                new($"Allow writes. {until}", disarm),
            ]
            : [];
    }

    private Remedy Remove(string text, MemberSpace member) =>
        new(text, commands.Etcdctl($"member remove {member.Id:x}"));

    private string LargestFolders() =>
        plan.Contents?.Folders.Where(static folder => folder.Bytes > 0).OrderByDescending(static folder => folder.Bytes)
            .Take(3).Select(static folder => $"{PlanText.NameOf(folder)} ({Phrases.Bytes(folder.Bytes)})").ToList()
            is [_, ..] folders
                ? $" Most space is taken by {Phrases.List(folders)}."
                : "";
}
