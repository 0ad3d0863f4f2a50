using Netcd.Base;
using Netcd.Server.Loops.Peers;

namespace Netcd.Server.Tests.Cluster;

/// <summary>
/// Sends requests to members of the same process, by URL. Members that do not run or cannot be reached do not answer.
/// </summary>
/// <param name="find">The member at a URL.</param>
/// <param name="program">The release of etcd that members claim to run, unless it is null.</param>
/// <param name="learner">The only learner in the answers of members that claim to run etcd.</param>
/// <param name="isOlder">Whether members claim to run an older build of netcd.</param>
internal sealed class MemoryPeerClient(
    Func<string, IPeerService?> find, Func<string?> program, Func<MemberId> learner, Func<bool> isOlder) : IPeerClient
{
    /// <summary>Whether a request for a database never ends. Otherwise it is refused.</summary>
    internal Func<bool> HangsTransfers { get; init; } = static () => false;

    public Task<bool> FetchDatabaseAsync(string peerUrl, Func<DatabaseOffer, IncomingSnapshot?> accept) =>
        HangsTransfers() ? new TaskCompletionSource<bool>().Task : Task.FromResult(false);

    public Task<bool?> AcceptsCountedLearnersAsync(string peerUrl, CancellationToken cancellation) =>
        Task.FromResult<bool?>(find(peerUrl) is null ? null : program() is null && !isOlder());

    public Task<RemoteCluster?> MembersAsync(string peerUrl, CancellationToken cancellation) =>
        Task.FromResult(find(peerUrl) is { } peer
            ? new RemoteCluster(
                peer.ClusterId,
                program() is null
                    ? peer.Members
                    : [.. peer.Members.Select(one => one with { IsLearner = one.Id == learner() })])
            : null);

    public Task<PeerVersions?> VersionAsync(string peerUrl, CancellationToken cancellation) =>
        Task.FromResult(find(peerUrl)?.Versions is { } own ? own with { Server = program() ?? own.Server } : null);

    public Task<bool?> IsNetcdAsync(string peerUrl, CancellationToken cancellation) =>
        Task.FromResult<bool?>(find(peerUrl) is null ? null : program() is null);

    public Task<LeaderStanding?> LeaderStandingAsync(string peerUrl, MemberId id, CancellationToken cancellation) =>
        Task.FromResult(find(peerUrl)?.Leading.Standing);

    public async Task<bool?> IsDowngradeEnabledAsync(string peerUrl, CancellationToken cancellation) =>
        find(peerUrl) is { } peer && await peer.IsDowngradeEnabledAsync(cancellation) is { Refusal: Refusal.None } told
            ? told.IsEnabled
            : null;

    public Task<PeerLeaseRenewal> RenewLeaseAsync(string peerUrl, LeaseId lease, CancellationToken cancellation) =>
        find(peerUrl)?.RenewLeaseAsync(lease, cancellation)
        ?? Task.FromResult(new PeerLeaseRenewal(Refusal.Timeout, 0));

    public Task<PeerLeaseTimes> LeaseTimesAsync(
        string peerUrl, LeaseId lease, bool withKeys, CancellationToken cancellation) =>
        find(peerUrl)?.LeaseTimesAsync(lease, withKeys, cancellation)
        ?? Task.FromResult(new PeerLeaseTimes(Refusal.Timeout, 0, 0, []));

    public Task<MemberChange> PromoteAsync(
        string peerUrl, MemberId learner, string? token, CancellationToken cancellation) =>
        find(peerUrl)?.PromoteAsync(learner, token, cancellation)
        ?? Task.FromResult(MemberChange.Refused(Refusal.Timeout));

    public async Task<PeerHash> HashAsync(
        string peerUrl, ulong clusterId, long revision, CancellationToken cancellation)
    {
        return find(peerUrl) is not { } peer
            ? new PeerHash(Refusal.Timeout, MemberId.None, default, 0)
            : peer.ClusterId != clusterId
                ? new PeerHash(Refusal.ClusterIdMismatch, MemberId.None, default, 0)
                : await peer.HashAsync(revision);
    }
}
