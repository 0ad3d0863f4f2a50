using Netcd.Base;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Rotating;

/// <summary>A row of the running cluster's member list. A member has no name until it has started.</summary>
public sealed record JoinedMember(ulong Id, string Name, IReadOnlyList<string> PeerUrls)
{
    private IEnumerable<string> Hosts =>
        PeerUrls.Select(static one => Uri.TryCreate(one, UriKind.Absolute, out var url) ? url.IdnHost : "");

    /// <summary>Returns the member as the folder would record it; null if it cannot.</summary>
    public MemberHost? ToPlanned()
    {
        try
        {
            return MemberHost.Parse($"{Name}={Hosts.FirstOrDefault()}");
        }
        catch (SetupException)
        {
            return null;
        }
    }

    public override string ToString() =>
        VisibleText.Of($"{(Name.Length > 0 ? Name : $"{Id:x}")} at {string.Join(',', PeerUrls)}");

    /// <summary>Whether the certificates of a member of the folder are meant for this one, and fit it.</summary>
    internal bool Is(MemberHost planned, ClusterPlan plan) => Hosts.Contains(planned.Host.Text)
        ? Name.Length == 0 || Name == planned.Name
        : Name == planned.Name && plan.ExtraHosts.Any(one => Hosts.Contains(one.Text));
}
