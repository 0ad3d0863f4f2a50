using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>A member that gave its status.</summary>
internal sealed record AnsweringMember(MemberView Member, EndpointObservation Seen, StatusSample Status)
{
    public string Id => Member.Id;

    public StatusSample FirstStatus => Seen.Statuses[0];

    public long QuotaBytes => Status.QuotaBytes;

    public override string ToString() => Member.ToString();
}
