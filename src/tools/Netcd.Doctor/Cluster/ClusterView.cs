using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor.Cluster;

/// <summary>The observations, sorted by member. It is the input of every rule.</summary>
/// <remarks>
/// If endpoints belong to several clusters, the view shows the cluster with the most answers. Its members are those
/// that its most advanced member lists.
/// </remarks>
internal sealed class ClusterView
{
    public ClusterView(Observations observations, CommandText commands)
    {
        Observations = observations;
        var answers = observations.Endpoints.Where(static one => one.Statuses.Count > 0).ToList();
        ClusterId = answers.Select(static one => (one.Statuses[^1].ClusterId, one.Statuses[^1].MemberId))
            .Where(static one => one.ClusterId.Length > 0).Distinct()
            .GroupBy(static one => one.ClusterId, StringComparer.Ordinal).MaxBy(static one => one.Count())?.Key ?? "";
        Commands = commands.For(ClusterId);
        var own = answers.Where(one => one.Statuses[^1].ClusterId is var id && (id == "" || id == ClusterId)).ToList();
        var list = own.Where(static one => one.MemberLists.Count > 0)
            .OrderByDescending(static one => one.QuorumReads?.Works() == true)
            .ThenByDescending(static one => one.MemberLists[^1].Count)
            .ThenByDescending(static one => one.Statuses[^1].AppliedIndex)
            .FirstOrDefault()?.MemberLists[^1]
            ?? observations.PeerPorts.FirstOrDefault(port => port.Members.Count > 0 && IsOwn(port))?.Members;
        HasMemberList = list is not null;
        list ??= [.. own.DistinctBy(static one => one.Statuses[^1].MemberId, StringComparer.Ordinal).Select(Unlisted)];
        Members =
        [
            .. list.OrderBy(static member => member.Name, StringComparer.Ordinal).Select(member =>
                new MemberView(member, MemberRecord.Of(member, list, own, observations), PeerPortOf(member), ClusterId)
                {
                    SharesUrls = EndpointText.SharesUrls(member, list),
                    UnlistedPeerPort = UnlistedPeerPortOf(member, list),
                    Report = observations.Endpoints.Select(static one => one.Report).FirstOrDefault(one =>
                        one?.MemberId == member.Id && (ClusterId == "" || one.ClusterId == ClusterId)),
                }),
        ];
        Answering = [.. Members.SelectMany(IfAnswering)];
        Voters = [.. Members.Where(static member => member.IsVoter)];
        Leader = Answering.Where(static one => one.Status.IsLeader).MaxBy(static one => one.Status.Term);
        Local = Members.FirstOrDefault(one => observations.Node is { } node
            && (node.MemberId is "" ? one.Listed.Name == node.Name : one.Id == node.MemberId));
        Witnesses = [.. Witness.All(this, observations.Node).DistinctBy(static one => one.Report.MemberId)];
    }

    public Observations Observations { get; }

    public CommandText Commands { get; }

    /// <summary>Empty if no member told it.</summary>
    public string ClusterId { get; }

    /// <summary>If false, <see cref="Members"/> has only those that answered.</summary>
    public bool HasMemberList { get; }

    public IReadOnlyList<MemberView> Members { get; }

    public IReadOnlyList<MemberView> Voters { get; }

    public IReadOnlyList<AnsweringMember> Answering { get; }

    /// <summary>The member on the observer's machine; null if that was not examined, or is not listed.</summary>
    public MemberView? Local { get; }

    public IReadOnlyList<Witness> Witnesses { get; }

    /// <summary>Null if there is no leader, or it does not answer.</summary>
    public AnsweringMember? Leader { get; }

    public int Quorum => (Voters.Count / 2) + 1;

    /// <summary>
    /// The number of voters that confirm reads, or that their peers hear although they do not answer.
    /// </summary>
    public int Working => Voters.Count(voter => voter.HasQuorum || (voter.Status is null && PeersHear(voter)));

    /// <summary>Whether a linearizable read succeeded at some member.</summary>
    public bool HasQuorum => Members.Any(static member => member.HasQuorum);

    /// <summary>
    /// Whether no member confirmed a read although one was tried. If no client port answers, the sign is a member
    /// that runs and serves no clients, while too many others are gone.
    /// </summary>
    public bool HasLostQuorum => Answering.Count > 0
        ? !HasQuorum
            && (Answering.Any(static one => one.FailsReads) || Answering.All(static one => !one.Status.HasLeader))
        : Voters.Count(static one => one.Runs) is var running && running > 0 && running < Quorum
            && Observations.Endpoints.All(static one => one.Failure?.Kind
                is FailureKind.Silent or FailureKind.Refused or FailureKind.NoRoute or FailureKind.WrongPort);

    /// <summary>Whether a member that does not answer the observer works for its peers.</summary>
    /// <remarks>
    /// Only the leader gets messages from every member. If it cannot be asked, an open stream must do, unless the
    /// member is silent on all ports: the stream to a process that hangs stays open for some seconds.
    /// </remarks>
    public bool PeersHear(MemberView member) => HasQuorum && !member.HasJustFailed && !HasJustLeft(member)
        && (Answering.Any(one => one.Member.HasQuorum && one.BytesFrom(member) > 0)
            || (Leader is not { Pages.Count: > 1 } && HasStreamTo(member)
                && (member.Runs || member.Seen?.Failure?.Kind != FailureKind.Silent)));

    /// <summary>Whether its peers heard it during the sample, and then lost it, as when it stops.</summary>
    public bool HasJustLeft(MemberView member) => !HasStreamTo(member)
        && Answering.Any(one => one.BytesFrom(member) > 0 && one.Pages[0].ActivePeers().Contains(member.Id));

    /// <summary>A load balancer may have sent the page of a member that gave no status.</summary>
    public bool HasStreamTo(MemberView member) => Answering.SelectMany(static one => one.Pages.TakeLast(1))
        .Concat(Observations.Endpoints.Where(_ => member.SharesUrls).SelectMany(static one => one.Metrics.TakeLast(1)))
        .Any(page => page.ActivePeers().Contains(member.Id));

    /// <summary>The endpoints of the members that work; null if there are none.</summary>
    public string? WorkingEndpoints => HasQuorum
        ? string.Join(',', Members.Where(static one => one.HasQuorum).Select(static one => one.Endpoint))
        : null;

    public string NameOf(string id) => Members.FirstOrDefault(member => member.Id == id)?.ToString()
        ?? Witnesses.FirstOrDefault(one => one.Report.MemberId == id)?.ToString() ?? $"member {id}";

    /// <summary>Returns a command for the whole cluster. It avoids the given endpoints if one of them fails.</summary>
    public string Etcdctl(string arguments) => Commands.Etcdctl(
        arguments,
        Observations.Endpoints.All(static one => !one.IsGiven || one.QuorumReads?.Works() == true)
            ? null
            : WorkingEndpoints);

    private static IEnumerable<AnsweringMember> IfAnswering(MemberView member) =>
        member is { Seen: { } seen, Status: { } status } ? [new AnsweringMember(member, seen, status)] : [];

    private static ListedMember Unlisted(EndpointObservation seen) =>
        new(seen.Statuses[^1].MemberId, seen.Endpoint, [], [seen.Endpoint], seen.Statuses[^1].IsLearner);

    private bool IsOwn(PeerPortObservation port) => port.ClusterId == "" || ClusterId == ""
        || port.ClusterId == ClusterId;

    // The observer guesses port 2380 beside a port 2379 that lists no members, or only itself on another host.
    private PeerPortObservation? UnlistedPeerPortOf(ListedMember member, IReadOnlyList<ListedMember> list) =>
        Observations.PeerPorts.FirstOrDefault(port => IsOwn(port)
            && (port.Members.Any(one => one.Id == member.Id) || (list.Count == 1 && port.Certificate is not null))
            && member.ClientUrls.Select(EndpointText.Address).Contains($"{EndpointText.Host(port.Url)}:2379")
            && !list.SelectMany(static one => one.PeerUrls).Select(EndpointText.Host)
                .Contains(EndpointText.Host(port.Url)));

    private PeerPortObservation? PeerPortOf(ListedMember member) => Observations.PeerPorts
        .Where(port => IsOwn(port)
            && member.PeerUrls.Any(url => EndpointText.Address(url) == EndpointText.Address(port.Url)))
        .OrderByDescending(static port => port.Failure is null).FirstOrDefault();
}
