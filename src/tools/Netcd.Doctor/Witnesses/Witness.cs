using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Witnesses;

/// <summary>A member that has reported on itself.</summary>
/// <param name="Endpoint">Where it was asked.</param>
/// <param name="Report">What it says.</param>
/// <param name="Member">Null if nobody has listed it.</param>
internal sealed record Witness(string Endpoint, MemberReport Report, MemberView? Member)
{
    /// <summary>Whether it serves no clients, because it has reached no leader since its start.</summary>
    public bool Waits => Member?.Status is null && Report is { State: "joining" or "abstaining", HasLeader: false };

    public string Quote => $"{this} reports that it is {Report.State}: {Report.Reason}.";

    /// <summary>A report from another port of a host may be that of another cluster's member.</summary>
    public static List<Witness> All(ClusterView cluster) =>
    [
        .. cluster.Observations.Endpoints
            .SelectMany(static one => one.Report is { } report ? [new Witness(one.Endpoint, report, null)] : None)
            .Select(one => one with { Member = cluster.Members.FirstOrDefault(one.Is) })
            .Where(one => (one.Member is not null || !cluster.HasMemberList)
                && (cluster.ClusterId == "" || one.Report.ClusterId is "" || one.Report.ClusterId == cluster.ClusterId))
            .DistinctBy(static one => one.Report.MemberId is "" ? one.Endpoint : one.Report.MemberId),
    ];

    public override string ToString() => Member?.ToString() ?? Endpoint;

    private static Witness[] None => [];

    private bool Is(MemberView member) =>
        Report.MemberId is "" ? member.Endpoint == Endpoint : member.Id == Report.MemberId;
}
