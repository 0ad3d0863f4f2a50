using System.Net;
using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.Wal;

namespace Netcd.Server.Jobs.Joining;

/// <summary>
/// Determines the members with which a member without a log starts: those of a new cluster, or those of a running one,
/// which it asks. Source: etcd's server/etcdserver/bootstrap.go.
/// </summary>
public sealed class FormationPlanner
{
    private static readonly TimeSpan MembersLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ResolveLimit = TimeSpan.FromSeconds(30);

    private readonly MemberOptions _options;
    private readonly IClusterDiscovery? _discovery;
    private readonly PeerUrlComparer _comparer;
    private readonly InitialClusterCheck _check;
    private readonly ClusterInquiry? _inquiry;

    /// <param name="options">
    /// The member's options; their <see cref="MemberOptions.PeerClient"/> asks running members.
    /// </param>
    /// <param name="discovery">Lets the members of a new cluster find each other, unless flags name them.</param>
    /// <param name="lookup">Resolves host names; null for the system's resolver.</param>
    public FormationPlanner(MemberOptions options, IClusterDiscovery? discovery = null, HostLookup? lookup = null)
    {
        _options = options;
        _discovery = discovery;
        _comparer = new PeerUrlComparer(lookup ?? Dns.GetHostAddressesAsync, options.Time, options.Log);
        _check = new InitialClusterCheck(options, _comparer);
        _inquiry = options.PeerClient is { } client ? new ClusterInquiry(client, options.Time, options.Log) : null;
    }

    /// <summary>Returns the formation; null if the member has a log, which takes precedence over the flags.</summary>
    /// <exception cref="MemberStartException">The flags contradict each other or the running members.</exception>
    public async Task<ClusterFormation?> DecideAsync(CancellationToken cancellation)
    {
        var layout = new DataLayout(_options.DataDirectory, _options.WalDirectory);
        if (WriteAheadLog.Exists(_options.Disk, layout.Wal))
        {
            if (_discovery is not null)
            {
                _options.Log?.Log(
                    RaftLogLevel.Warning,
                    "discovery token is ignored since cluster already initialized; valid logs are found",
                    ("wal-dir", layout.Wal));
            }

            if (_inquiry is not null)
            {
                await RecoveredStart.CheckAsync(_options, layout, _inquiry, cancellation);
            }

            return null;
        }

        // Otherwise the operator would read "already bootstrapped", and might delete the data.
        MissingLog.Check(_options.Disk, layout);
        if (_options.IsNewCluster)
        {
            StartMarks.Of(_options)?.CheckFounding();
            return await NewAsync(cancellation);
        }

        var joined = await ExistingAsync(cancellation);
        StartMarks.Of(_options)?.CheckJoining(joined);
        return joined;
    }

    private async Task<ClusterFormation> NewAsync(CancellationToken cancellation)
    {
        await _check.CheckNewAsync(cancellation);
        var token = _options.InitialClusterToken;
        var formation = ClusterFormation.OfNew(_options.Name, _options.InitialCluster, token);
        if (await IsBootstrappedAsync(formation, cancellation))
        {
            // A machine that was installed again has no marks. The peer that knows better may be stopped next time.
            StartMarks.Of(_options)?.Write(formation.Self);
            throw new MemberStartException($"member {formation.Self} has already been bootstrapped");
        }

        if (_discovery is null)
        {
            return formation;
        }

        var found = await _discovery.JoinAsync(
            formation.Self, InitialClusterCheck.Pairs(_options.InitialCluster), cancellation);
        InitialClusterCheck.CheckDuplicates("discovery", found);
        var whole = ClusterFormation.OfNew(_options.Name, found, token);
        return whole.Self == formation.Self
            ? whole
            : throw new MemberStartException(
                $"the discovery service has ID {whole.Self} for member {_options.Name}, not {formation.Self}");
    }

    // A member that lost its data directory must not start a new cluster next to the old one. Any peer's word
    // counts, because another may have lost its data too.
    private async Task<bool> IsBootstrappedAsync(ClusterFormation formation, CancellationToken cancellation)
    {
        if (_inquiry is null)
        {
            return false;
        }

        var found = await _inquiry.MembersAsync(
            OtherUrls(formation.Members), _options.BootstrapTimeout, isSilent: true, cancellation);
        return found.SelectMany(static one => one.Members)
            .Any(member => member.Id == formation.Self && member.ClientUrls.Count > 0);
    }

    private async Task<ClusterFormation> ExistingAsync(CancellationToken cancellation)
    {
        _check.CheckExisting(_discovery is not null);
        var inquiry = _inquiry
            ?? throw new MemberStartException("joining an existing cluster needs a peer transport");
        var local = ClusterFormation.MembersOf(_options.InitialCluster, _options.InitialClusterToken);
        var answers = await inquiry.MembersAsync(OtherUrls(local), MembersLimit, isSilent: false, cancellation);
        if (answers is not [{ Members.Count: > 0 } existing, ..])
        {
            var reason = answers is []
                ? "could not retrieve cluster information from the given URLs"
                : "failed to get raft cluster member(s) from the given URLs";
            throw new MemberStartException($"cannot fetch cluster info from peer urls: {reason}");
        }

        var members = await MatchAsync(local, existing, cancellation);
        var self = members.Find(member => member.Name == _options.Name)
            ?? throw ClusterFormation.UnknownName(_options.Name);
        var others = members.FindAll(member => member.Id != self.Id);
        var oldest = await inquiry.CheckVersionsAsync(others, _options.RequestTimeout, cancellation);
        return new ClusterFormation(self.Id, existing.ClusterId, members, IsNew: false) { OldestEtcd = oldest };
    }

    // Gives the members from the flags the ids that the running cluster has for their peer URLs.
    private async Task<List<ClusterMember>> MatchAsync(
        List<ClusterMember> local, RemoteCluster existing, CancellationToken cancellation)
    {
        if (local.Count != existing.Members.Count)
        {
            throw Invalid(existing, "member count is unequal");
        }

        using var limit = new Deadline(_options.Time, ResolveLimit, cancellation);
        var left = new List<ClusterMember>(local);
        var matched = new List<ClusterMember>();

        // Compare both in the order of ids, so that we report the same problem as etcd.
        foreach (var member in existing.Members)
        {
            var found = left.Find(one => PeerUrlComparer.AreSameText(one.PeerUrls, member.PeerUrls));
            string? problem = null;
            for (var i = 0; i < local.Count && found is null; i++)
            {
                problem = await _comparer.DifferenceAsync(member.PeerUrls, local[i].PeerUrls, limit.Token);
                found = problem is null && left.Contains(local[i]) ? local[i] : null;
            }

            cancellation.ThrowIfCancellationRequested();
            if (found is null)
            {
                throw Invalid(
                    existing,
                    $"PeerURLs: no match found for existing member ({member.Id}, "
                    + $"[{string.Join(' ', member.PeerUrls)}]), last resolver error ({problem})");
            }

            left.Remove(found);
            matched.Add(found with { Id = member.Id, IsLearner = member.IsLearner });
        }

        matched.Sort((one, other) => one.Id.CompareTo(other.Id));
        return matched;
    }

    private string[] OtherUrls(IReadOnlyList<ClusterMember> members) =>
    [
        .. members
            .Where(member => member.Name != _options.Name)
            .SelectMany(member => member.PeerUrls)
            .Order(StringComparer.Ordinal),
    ];

    // The cluster as Go prints the structure.
    private static MemberStartException Invalid(RemoteCluster existing, string problem)
    {
        var members = existing.Members.Select(member =>
            $"&{{ID:{member.Id} RaftAttributes:{{PeerURLs:[{string.Join(' ', member.PeerUrls)}] "
            + $"IsLearner:{(member.IsLearner ? "true" : "false")}}} Attributes:{{Name:{member.Name} "
            + $"ClientURLs:[{string.Join(' ', member.ClientUrls)}]}}}}");
        return new MemberStartException(
            $"error validating peerURLs {{ClusterID:{existing.ClusterId:x} Members:[{string.Join(' ', members)}] "
            + $"RemovedMemberIDs:[]}}: {problem}");
    }
}
