using Netcd.Conformance.Cluster;
using Netcd.Conformance.Scenes.Staging;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Changes of members with real etcdctl. The clients keep their first endpoints.</summary>
internal static class MembershipFaults
{
    public static Fault RemovedLeader { get; } = new("removed leader", Layer.Membership, act => RemoveAsync(act, act.Leader));

    public static Fault ReplacedFollower { get; } = new(
        "replaced follower", Layer.Membership, async act => await (await RemoveAsync(act, act.OtherFollower) ? AddAsync(act) : Task.CompletedTask))
    {
        NewMembers = 1,
    };

    public static Fault PromotedLearner { get; } = new("added and promoted learner", Layer.Membership, async act =>
    {
        if (await AddAsync(act, "--learner") is { } member)
        {
            await act.InsistAsync(async () => await FindAsync(act, member) is [var id, .., var isLearner]
                && (isLearner == "false" || await act.TryAsync(Others(act, member), "member", "promote", id) is not null));
        }
    })
    {
        NewMembers = 1,
    };

    /// <summary>Tries once. True if the member is gone, perhaps through an earlier try whose answer was lost.</summary>
    public static async Task<bool> TryRemoveAsync(Act act, ManagedMember member) => await FindAsync(act, member) is { } row
        && (row.Length == 0 || await act.TryAsync(Others(act, member), "member", "remove", row[0]) is not null);

    private static async Task<bool> RemoveAsync(Act act, ManagedMember member)
    {
        if (!await act.InsistAsync(() => TryRemoveAsync(act, member)))
        {
            return false;
        }

        // Meanwhile the member learns of its removal, and its supervisor sees it exit.
        await act.PauseAsync(3);
        await act.Stage.DropAsync(member);
        return true;
    }

    private static async Task<ManagedMember?> AddAsync(Act act, params string[] flags)
    {
        var member = act.Stage.Cluster.Add(act.Stage.Kinds[0]);
        string[] add = ["member", "add", member.Name, $"--peer-urls={member.PeerUrl}", .. flags];
        if (!await act.InsistAsync(async () => await FindAsync(act, member) is { } row && (row.Length > 0 || await act.TryAsync(act.Stage.Members, add) is not null)))
        {
            return null;
        }

        // A new member exits if the peer that it asks has not applied the addition yet.
        await act.PauseAsync(1);
        act.Stage.Join(member);
        return member;
    }

    private static IEnumerable<ManagedMember> Others(Act act, ManagedMember member) => act.Stage.Members.Where(other => other != member);

    // Returns the member's row in the list, which is empty if it has none; null if the list cannot be read.
    private static async Task<string[]?> FindAsync(Act act, ManagedMember member) => await act.TryAsync(Others(act, member), "member", "list") is { } list
        ? list.Split('\n').Select(static row => row.Split(", ")).FirstOrDefault(row => row.Contains(member.PeerUrl, StringComparer.Ordinal), [])
        : null;
}
