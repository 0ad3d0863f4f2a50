using System.Globalization;

namespace Netcd.Live.Membership;

/// <summary>A member that leaves, and its successor.</summary>
/// <param name="OldId">The member that leaves, or has left.</param>
/// <param name="OldName">Its name; empty if that is unknown.</param>
/// <param name="Successor">The member that joins.</param>
/// <param name="IsResumed">Whether an earlier run has begun this.</param>
public sealed record Replacement(ulong OldId, string OldName, NewMember Successor, bool IsResumed)
{
    /// <summary>Finds what the operator means. A successor stands for its unfinished replacement.</summary>
    /// <param name="roll">The present members.</param>
    /// <param name="nameOrId">A member's ID in hexadecimal, or else its name.</param>
    /// <param name="begun">The replacements that earlier runs have not finished.</param>
    /// <exception cref="MembershipException">That names no member, or several.</exception>
    public static Replacement Find(MemberRoll roll, string nameOrId, IReadOnlyList<Replacement> begun)
    {
        var id = IdOf(nameOrId);
        var named = roll.Find(id) is { } exact
            ? [exact]
            : roll.Members.Where(one => one.HasStarted && one.Listed.Name == nameOrId).ToList();
        return begun.FirstOrDefault(one => one.OldId == id || named.Exists(member => member.Id == one.OldId))
            ?? named switch
            {
                [] => begun.FirstOrDefault(one => one.OldName == nameOrId || one.Successor.Name == nameOrId)
                    ?? throw new MembershipException(
                        $"no member has the ID {nameOrId}, or that name. The members are "
                        + $"{string.Join(", ", roll.Members)}. If it was removed already, add its successor with "
                        + roll.Etcdctl("member add NAME --peer-urls=URLS --learner --promote")),
                [var only] =>
                    Of(only, begun.FirstOrDefault(one => only.HasUrlsOf(one.Successor) && one.IsHalfDone(roll))),
                _ => throw new MembershipException($"{string.Join(" and ", named)} have the same name: give an ID"),
            };
    }

    /// <summary>Whether the successor waits as a learner, which blocks other changes.</summary>
    /// <remarks>A voter in its place may have been promoted by hand, or added after this was given up.</remarks>
    public bool IsHalfDone(MemberRoll roll) => roll.Find(Successor) is { IsVoter: false } present
        && present.Id != OldId && (!present.HasStarted || !Successor.StaysLearner);

    /// <param name="roll">The present members.</param>
    /// <param name="nameOrId">How the operator has named the member.</param>
    /// <exception cref="MembershipException">The change would cost the quorum, or may be done already.</exception>
    public ChangePlan Plan(MemberRoll roll, string nameOrId)
    {
        if (roll.Find(OldId) is not { } old)
        {
            return ChangePlan.Join(roll, Successor);
        }

        // The successor gets the name, so a repeated command would remove the member that it has just brought in.
        var plan = ChangePlan.Replace(roll, old, Successor, IsResumed);
        return IsResumed || IdOf(nameOrId) == OldId || !old.Works || !old.SharesUrlWith(Successor)
            ? plan
            : throw new MembershipException(
                $"{old} works, so it may have been replaced already. "
                + (old.IsVoter ? "" : $"If it only lacks its vote, run {roll.Etcdctl($"member promote {OldId:x}")}. ")
                + $"To replace it all the same, repeat the command with its ID {OldId:x} in place of its name");
    }

    // A successor that has failed is replaced in its turn, but still has to get the role of its predecessor.
    private static Replacement Of(PolledMember member, Replacement? begun) =>
        begun is not null && (member.Works || !member.HasStarted)
            ? begun
            : new Replacement(
                member.Id,
                member.Listed.Name,
                new NewMember(
                    member.Listed.Name,
                    member.Listed.PeerURLs,
                    !member.IsVoter && begun?.Successor.StaysLearner != false),
                IsResumed: false);

    private static ulong IdOf(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id : 0;
}
