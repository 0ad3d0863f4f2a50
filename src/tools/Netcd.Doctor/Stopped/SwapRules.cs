using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>What an operator must know before netcd replaces etcd. Source: docs/guides/migrating.md.</summary>
internal static class SwapRules
{
    public static IEnumerable<RuleResult> Versions(DirectoryObservations seen)
    {
        string[] evidence = [$"The cluster version is {seen.ClusterVersion}."];

        // Every release gives a new cluster version 3.0 until all members have started, so that one says nothing.
        if (seen.ClusterVersion.Split('.') is ["3", "1" or "2" or "3", ..] or ["2", ..])
        {
            yield return new Finding("too-old", Severity.Critical, "The cluster is older than etcd 3.4.")
            {
                Evidence = evidence,
                Consequence = "netcd replaces only etcd 3.4 and later.",
                Next = [new("Upgrade all members to etcd 3.4 first, one release at a time.")],
            };
        }
        else if (seen.Started is { IsRemoved: false } && seen.ClusterVersion.Split('.') is ["3", "4", ..])
        {
            yield return new Finding("way-back", Severity.Note, "By default, netcd closes the way back to etcd 3.4.")
            {
                Evidence = evidence,
                Consequence =
                    "Once no member runs etcd 3.4, the cluster version rises to 3.5, on which 3.4 cannot run.",
                Next = [new("To be able to go back, give every member of netcd --max-cluster-version=3.4.")],
            };
        }

        if (seen.Started is { DowngradeTarget: { Length: > 0 } target })
        {
            yield return new Finding("downgrade", Severity.Note, $"A downgrade to {target} is enabled.")
            {
                Evidence = evidence,
                Consequence = "No member can join until all members run that release.",
                Next =
                [
                    new(
                        "If you do not want that, cancel it after the start.",
                        DirectoryAdvice.Etcdctl("downgrade cancel", seen)),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Learners(DirectoryObservations seen)
    {
        var learners = seen.Members.Where(static member => member.IsLearner).ToList();
        if (seen.Started is { IsRemoved: false } && learners.Count > 0)
        {
            yield return new Finding(
                "learner", Severity.Note, $"The cluster has {Phrases.Count(learners.Count, "learner")}.")
            {
                Evidence = [.. learners.Select(static member => $"Member {member.Id} has no vote.")],
                Consequence = "Releases of etcd disagree about changes of learners. A learner cannot form a new "
                    + "cluster with --force-new-cluster.",
                Next =
                [
                    new(
                        "While the cluster is mixed, update and promote learners through netcd.",
                        DirectoryAdvice.Etcdctl($"member promote {learners[0].Id}", seen)),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Unchecked(DirectoryObservations seen)
    {
        if (seen.Started is null)
        {
            yield return new SkippedCheck("alarms, removal and free pages", "they are known only after a start");
        }

        if (seen.DatabaseProblems is null)
        {
            yield return new SkippedCheck("the database's pages", "no database was read");
        }

        yield return new SkippedCheck(
            "refusals that depend on flags",
            "URLs, certificates, tokens, --force-new-cluster, the initial corrupt check");
        if (seen.Access is null)
        {
            yield return new SkippedCheck(
                "the owners of the files", "if the member does not run as root, name its user with --run-as");
        }

        yield return new SkippedCheck("the machine", "whether it has enough memory");
        if (seen.Started is { IsOnlyVoter: false, IsRemoved: false })
        {
            yield return new SkippedCheck(
                "the other members", "they may have other data, or have removed this one: run etcdctl doctor");
        }
    }
}
