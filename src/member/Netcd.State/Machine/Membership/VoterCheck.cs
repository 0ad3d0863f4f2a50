using Netcd.Base;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Compares the voters that raft counts with those that are listed. Some releases leave files in which the two differ.
/// A member only ever goes from learner to voter to removed, so the file with the later stage is right. If no file
/// tells, the member counts as a voter: a quorum that is too small loses writes.
/// </summary>
public static class VoterCheck
{
    /// <summary>Makes the list and the configuration of a view agree, and describes each correction.</summary>
    /// <param name="view">The membership by a snapshot, and the log after it.</param>
    /// <param name="stored">The membership by the database.</param>
    public static List<string> Settle(MembershipView view, MembershipView stored)
    {
        var findings = new List<string>();
        foreach (var id in Unlisted(view))
        {
            if (stored.TryGet(id, out var member))
            {
                view.Set(member);
                findings.Add($"{id} was not listed, and is taken from the database");
            }
            else if (view.IsRemoved(id))
            {
                view.Remove(id);
                findings.Add($"{id} was removed, and no longer counts");
            }
        }

        foreach (var member in view.Members.ToList())
        {
            if (Settle(view, stored, member) is { } finding)
            {
                findings.Add($"{member.Id} {finding}");
            }

            view.Set(member with { IsLearner = member.IsLearner && !view.Votes(member.Id) });
        }

        return findings;
    }

    /// <summary>Logs the findings and the differences that remain in a view, if there are any.</summary>
    public static void Report(IMemberLog? log, MembershipView view, params IEnumerable<string> findings)
    {
        string[] all =
        [
            .. findings,
            .. Unlisted(view).Select(static id =>
                $"{id} counts, but is not listed here. If other members list it, replace this member"),
            .. view.Members.Where(one => view.Learns(one.Id) && !one.IsLearner).Select(static one =>
                $"{one.Id} is a learner that is not listed as one. Promote it through netcd. "
                + "If that fails, remove it and add it again"),
        ];
        if (all.Length > 0)
        {
            log?.Log(
                RaftLogLevel.Warning,
                "the listed voters and raft's voters differ",
                ("voters", string.Join(' ', view.Configuration.Voters)),
                ("differences", string.Join("; ", all)));
        }
    }

    private static List<MemberId> Unlisted(MembershipView view) =>
        [.. view.Configuration.Voters.Concat(view.Configuration.Learners).Where(id => !view.Lists(id))];

    private static string? Settle(MembershipView view, MembershipView stored, ClusterMember member)
    {
        var id = member.Id;
        if (view.Votes(id))
        {
            return member.IsLearner ? "votes, and is no longer listed as a learner" : null;
        }

        if (stored.Votes(id) && !stored.ListsLearner(id))
        {
            view.SetVote(id, votes: true);
            return "votes, as the database records";
        }

        if (view.Learns(id))
        {
            return null;
        }

        view.SetVote(id, votes: !member.IsLearner);
        return member.IsLearner
            ? "learns, as it is listed"
            : "is listed, but no file shows its vote. It counts as a voter. If it does not exist, remove it; "
                + "without a quorum, start one member with --force-new-cluster";
    }
}
