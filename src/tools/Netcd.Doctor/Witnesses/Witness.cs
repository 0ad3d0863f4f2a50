using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Witnesses;

/// <summary>A member that has reported on itself. If nobody lists it, it is named after its endpoint.</summary>
internal sealed record Witness(string Name, MemberReport Report, MemberView? Member)
{
    /// <summary>Whether it serves no clients, because it has reached no leader since its start.</summary>
    public bool Waits => Member?.Status is null && Report is { State: "joining" or "abstaining", HasLeader: false };

    /// <summary>A report from another port of a host may be that of another cluster's member.</summary>
    public static IEnumerable<Witness> All(ClusterView cluster, NodeObservation? node) =>
        from one in cluster.Observations.Endpoints.Select(static one => (one.Endpoint, one.Report))
            .Append((Endpoint: node?.Endpoint ?? "", node?.Report))
        where one.Report is not null
        let isLocal = one.Endpoint == node?.Endpoint || one.Report.MemberId == node?.MemberId
        let member = cluster.Members.FirstOrDefault(member => member.Id == one.Report.MemberId)
        where (member is not null || !cluster.HasMemberList)
            && (cluster.ClusterId is "" || one.Report.ClusterId is "" || one.Report.ClusterId == cluster.ClusterId)
        select new Witness(member?.ToString() ?? (isLocal ? node?.Name : null) ?? one.Endpoint, one.Report, member);

    public override string ToString() => Name;
}
