namespace Netcd.Live.Membership;

/// <summary>
/// The steps that are left of a change of members, in an order that keeps the quorum. They follow from the present
/// members alone, so the plan for an interrupted change has only its rest.
/// </summary>
public sealed record ChangePlan(MemberRoll Roll, IReadOnlyList<ChangeStep> Steps)
{
    /// <exception cref="MembershipException">The cluster would refuse a member, or it could not start.</exception>
    public static ChangePlan Join(MemberRoll roll, params IReadOnlyList<NewMember> joiners)
    {
        var left = joiners.Where(one => !HasJoined(roll, one)).ToList();
        left.ForEach(joiner => CheckJoin(roll, joiner, left, replaced: null));
        return new ChangePlan(roll, [.. left.Select(static one => new ChangeStep(one, null))]);
    }

    /// <param name="roll">The present members.</param>
    /// <param name="old">The member that leaves.</param>
    /// <param name="joiner">Its successor.</param>
    /// <param name="isResumed">Whether an earlier run may have brought the successor in.</param>
    /// <exception cref="MembershipException">The change would cost the quorum, or could not be finished.</exception>
    public static ChangePlan Replace(MemberRoll roll, PolledMember old, NewMember joiner, bool isResumed)
    {
        ChangeStep[] join = [new(joiner, null)];
        ChangeStep[] leave = [new(null, old)];
        if (isResumed && !old.SharesUrlWith(joiner) && HasJoined(roll, joiner))
        {
            CheckLeave(roll, old);
            return new ChangePlan(roll, leave);
        }

        // A working voter stays until its successor votes. One that is down would make etcd refuse the successor,
        // and the successor's vote would raise the quorum.
        CheckJoin(roll, joiner, [joiner], old);
        if (old is { Works: true, IsVoter: true } && !old.SharesUrlWith(joiner))
        {
            return new ChangePlan(roll, [.. join, .. leave]);
        }

        CheckLeave(roll, old);
        return old.Works && roll.Members.FirstOrDefault(one => !one.IsVoter && one != old && !one.HasUrlsOf(joiner))
            is { } learner
            ? throw new MembershipException(
                $"{learner} is a learner, so the cluster may refuse another one after {old} is gone. Promote or remove "
                + "it first")
            : new ChangePlan(roll, [.. leave, .. join]);
    }

    /// <summary>Returns the steps as sentences.</summary>
    public IEnumerable<string> Describe()
    {
        foreach (var (index, (joins, leaves)) in Steps.Index())
        {
            if (leaves is { IsLeader: true })
            {
                yield return $"Move the leadership away from {leaves}.";
            }

            if (leaves is not null)
            {
                yield return leaves.Status is null
                    ? $"Remove {leaves}, which does not answer."
                    : $"Remove {leaves}, which then exits. Requests that it is serving fail, unless you stop it first.";
            }

            if (joins is not null)
            {
                var present = Roll.Find(joins) is { } found && !Steps.Take(index).Any(one => one.Leaves == found)
                    ? found
                    : null;
                yield return (present is null ? $"Add {joins} as a learner. " : $"{joins} is a learner already. ")
                    + (present is { HasStarted: true } ? "Wait until it" : "Wait until you have started it, and it")
                    + (joins.StaysLearner ? " has caught up." : " has caught up. Then promote it.");
            }
        }
    }

    private static bool HasJoined(MemberRoll roll, NewMember joiner) =>
        roll.Find(joiner) is { HasStarted: true } present && present.Listed.Name == joiner.Name
        && (present.IsVoter || (joiner.StaysLearner && present.Works));

    private static void CheckJoin(MemberRoll roll, NewMember joiner, List<NewMember> joining, PolledMember? replaced)
    {
        var others = roll.Members.Where(one => one != replaced).ToList();
        var own = others.Find(one => one.HasUrlsOf(joiner) && !one.IsVoter
            && (!one.HasStarted || one.Listed.Name == joiner.Name));
        if (others.Find(one => one != own && one.SharesUrlWith(joiner)) is { } holder)
        {
            throw new MembershipException(
                $"{holder} has the peer URL of {joiner} already"
                + (holder.HasStarted ? "" : ". It was added before, and has never started"));
        }

        if (others.Find(one => one != own && one.Listed.Name == joiner.Name) is { } namesake)
        {
            throw new MembershipException(
                $"{namesake} has that name already. Use {roll.Etcdctl($"member replace {namesake.Id:x}")}");
        }

        if (others.Find(one => one != own && one is { IsVoter: false, HasStarted: false }) is { } stray
            && !joining.Any(stray.HasUrlsOf))
        {
            throw new MembershipException(
                $"the learner at {string.Join(',', stray.Listed.PeerURLs)} has never started, and takes the place of a "
                + $"new one. Start it, or run {roll.Etcdctl($"member remove {stray.Id:x}")}");
        }

        // etcd 3.5 refuses to add a member while it is not connected to all voters.
        if (others.Where(static one => one is { IsVoter: true, Works: false }).ToList() is [var down, ..] all)
        {
            throw new MembershipException(
                $"a member can join only while all voters work, and there is no sign of that from "
                + $"{string.Join(", ", all)}. Start each, add its address to --endpoints, or remove it with "
                + roll.Etcdctl($"member remove {down.Id:x}"));
        }
    }

    private static void CheckLeave(MemberRoll roll, PolledMember old)
    {
        var staying = roll.Voters.Where(one => one != old).ToList();
        if (staying.Count == 0)
        {
            throw new MembershipException(
                $"{old} is the only voter, so its successor must join first, and needs other --peer-urls");
        }

        if (staying.Count(static one => one.Works) <= staying.Count / 2)
        {
            throw new MembershipException($"without {old}, too few voters would work for a quorum. Run etcdctl doctor");
        }
    }
}

/// <summary>One step of a <see cref="ChangePlan"/>: exactly one of a join and a removal.</summary>
/// <param name="Joins">The member to add as a learner, and to promote when it has caught up.</param>
/// <param name="Leaves">The member to remove, after it has handed over the leadership.</param>
public sealed record ChangeStep(NewMember? Joins, PolledMember? Leaves);
