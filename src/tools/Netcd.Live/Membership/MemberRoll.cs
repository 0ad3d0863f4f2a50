using Netcd.Doctor.Results;

namespace Netcd.Live.Membership;

/// <summary>The members of a cluster that has a quorum, at one moment.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Endpoint">A voter that has proved the quorum.</param>
/// <param name="Members">All members.</param>
public sealed record MemberRoll(ulong ClusterId, string Endpoint, IReadOnlyList<PolledMember> Members)
{
    public IReadOnlyList<PolledMember> Voters => [.. Members.Where(static one => one.IsVoter)];

    public PolledMember? Find(ulong id) => Members.FirstOrDefault(one => one.Id == id);

    public PolledMember? Find(NewMember member) => Members.FirstOrDefault(one => one.HasUrlsOf(member));

    /// <summary>Returns a command that refuses any other cluster.</summary>
    public string Etcdctl(string arguments) => CommandText.Plain.For($"{ClusterId:x}").Etcdctl(arguments);

    /// <summary>Returns the <c>--initial-cluster</c> of a member that was added.</summary>
    /// <remarks>A joining member compares only the URLs, but takes all URLs of one name for one member.</remarks>
    public string InitialCluster(NewMember joiner)
    {
        var names = new HashSet<string>(StringComparer.Ordinal) { joiner.Name };
        return string.Join(',', Members.SelectMany(member =>
        {
            var name = member.HasUrlsOf(joiner) ? joiner.Name
                : member.HasStarted && NewMember.IsName(member.Listed.Name) && names.Add(member.Listed.Name)
                    ? member.Listed.Name
                    : $"member-{member.Id:x}";
            return member.Listed.PeerURLs.Select(url => $"{name}={url}");
        }));
    }
}
