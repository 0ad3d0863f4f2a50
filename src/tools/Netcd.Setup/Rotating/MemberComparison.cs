using Netcd.Setup.Plans;

namespace Netcd.Setup.Rotating;

/// <summary>How the members of the folder differ from those of the running cluster.</summary>
/// <param name="IsKnown">Whether any member has sent its list. If not, nothing is missing or absent.</param>
/// <param name="Missing">In the cluster, but not in the folder.</param>
/// <param name="Absent">In the folder, but not in the cluster.</param>
/// <param name="Ahead">Members with certificates from a newer copy of the folder.</param>
/// <param name="Foreign">Members that sent no list, and have a certificate of a CA that the folder lacks.</param>
public sealed record MemberComparison(
    bool IsKnown,
    IReadOnlyList<JoinedMember> Missing,
    IReadOnlyList<MemberHost> Absent,
    IReadOnlyList<MemberHost> Ahead,
    IReadOnlyList<MemberHost> Foreign)
{
    /// <summary>Joins the lists of all members, because any one of them may lag.</summary>
    public static async Task<MemberComparison> RunAsync(ClusterFolder folder, CancellationToken cancellation)
    {
        var plan = folder.Plan;
        var probes = await AskAsync(plan.Members);

        // If a replacement was never carried out, only former members may be running.
        var answers = probes.Exists(static one => one.List is not null) ? probes : await AskAsync(plan.FormerMembers);
        var live = answers.SelectMany(static one => one.List ?? [])
            .OrderBy(static one => one.Name.Length == 0).ToList();
        return new MemberComparison(
            live.Count > 0,
            [.. live.Where(one => !plan.Members.Any(own => one.Is(own, plan))).DistinctBy(static one => one.Id)],
            [.. plan.Members.Where(own => live.Count > 0 && !live.Exists(one => one.Is(own, plan)))],
            [.. probes.Where(static one => one.HasNewerCa).Select(static one => one.Member)],
            [.. probes.Where(static one => one is { HasOtherCa: true, List: null }).Select(static one => one.Member)]);

        async Task<List<MemberListProbe>> AskAsync(IEnumerable<MemberHost> members)
        {
            var asked = members.Select(one => new MemberListProbe(folder, one)).ToList();
            await Task.WhenAll(asked.Select(one => one.RunAsync(cancellation)));
            return asked;
        }
    }
}
