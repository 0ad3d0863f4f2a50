using Netcd.Doctor.Results;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary>Says what to do about an obstacle.</summary>
/// <param name="commands">Adds the flags that connect to the cluster.</param>
/// <param name="plan">What was found.</param>
/// <param name="again">The arguments that repeat this run.</param>
internal sealed class ReclaimAdvice(CommandText commands, ReclaimPlan plan, string again)
{
    private Remedy Again => new("Then run this command again.", commands.Etcdctl(again));

    private Remedy Doctor => new("Find out what is wrong, and repair it.", commands.Etcdctl("doctor"));

    public IReadOnlyList<Remedy> For(ReclaimObstacle? obstacle) => obstacle?.Kind switch
    {
        null => [],
        ReclaimObstacleKind.DifferentClusters => [new("Name the endpoints of only one cluster.")],
        ReclaimObstacleKind.Denied => [new("Use --user, or a client certificate, of a user with the role root.")],
        ReclaimObstacleKind.Corrupt => [Doctor],
        ReclaimObstacleKind.Interrupted => [new("Continue.", commands.Etcdctl(again))],
        ReclaimObstacleKind.MemberDown =>
        [
            new($"Bring {Phrases.List(obstacle.Members)} back. This says what is wrong:", commands.Etcdctl("doctor")),
            .. obstacle.Members.Select(member => Remove($"Only if {member} is lost for good, remove it.", member)),
            Again,
        ],
        ReclaimObstacleKind.FullLearner =>
        [
            new(
                $"Stop {Phrases.List(obstacle.Members)}, run this on the same machine, and start it again.",
                "etcdutl defrag --data-dir=DIRECTORY"),
            .. obstacle.Members.Select(member => Remove($"Or remove {member}, and add it again later.", member)),
            Again,
        ],
        ReclaimObstacleKind.UnknownQuota =>
        [
            new(
                "If all files are well below the members' --quota-backend-bytes (2 GiB by default), disarm the alarm.",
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
        _ => [Doctor, Again],
    };

    private static string RaiseQuota(ReclaimObstacle obstacle) =>
        "restart the members one by one with a higher quota, such as --quota-backend-bytes="
        + $"{2 * obstacle.Members.Max(static member => Math.Max(member.QuotaBytes, member.FileBytes))}.";

    private Remedy Remove(string text, MemberSpace member) =>
        new(text, commands.Etcdctl($"member remove {member.Id:x}"));

    private string LargestFolders() =>
        plan.Contents?.Folders.Where(static folder => folder.Bytes > 0).OrderByDescending(static folder => folder.Bytes)
            .Take(3).Select(static folder => $"{PlanText.NameOf(folder)} ({Phrases.Bytes(folder.Bytes)})").ToList()
            is [_, ..] folders
                ? $" Most space is taken by {Phrases.List(folders)}."
                : "";
}
