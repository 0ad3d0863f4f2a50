using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;

namespace Netcd.Server.Loops.Consensus;

/// <summary>The member as seen by its transport: a limited queue into the raft loop. Thread safe.</summary>
internal sealed class PeerEntrance(MemberCore core, PeerIntake intake, RemovalClaim claim, Action scrub) : IPeerHost
{
    private readonly ReceivedDatabases _received = new(
        core.Options.Disk, core.Layout.Snapshots, core.Received, core.Options.Log, core.Options.Time,
        core.Options.Metrics);

    public MemberId Id => core.Id;

    public ulong ClusterId => core.ClusterId;

    public IReadOnlyList<string> AdvertisedPeerUrls => core.Options.AdvertisePeerUrls;

    /// <summary>Starts the transport, with members that only get single messages for now.</summary>
    internal void Start(IPeerTransport transport, IReadOnlyList<ClusterMember> remotes)
    {
        transport.Start(this);
        foreach (var remote in remotes)
        {
            if (remote.Id != Id)
            {
                transport.AddRemote(remote.Id, remote.PeerUrls);
            }
        }
    }

    public bool IsRemoved(MemberId id) => core.Cluster.IsRemoved(id);

    public PeerMessageResult Receive(Message message)
    {
        if (IsRemoved(message.From))
        {
            Warn("rejected Raft message from removed member", "removed-member-id", message.From);
            return PeerMessageResult.RemovedMember;
        }

        if (message.To != Id)
        {
            Warn("rejected Raft message to mismatch member", "mismatch-member-id", message.To);
            return PeerMessageResult.MismatchMember;
        }

        if (!intake.TryTake(message, out var input))
        {
            // It is dropped, like a lost packet.
            return PeerMessageResult.Accepted;
        }

        if (!(input.Kind == RaftInputKind.PeerProposal ? core.Raft.PostDeferrable(input) : core.Raft.Post(input)))
        {
            intake.Return(input);
            return PeerMessageResult.Refused;
        }

        return PeerMessageResult.Accepted;
    }

    private void Warn(string message, string field, MemberId id) =>
        core.Log(RaftLogLevel.Warning, message, ("local-member-id", Id), (field, id));

    public void ReportUnreachable(MemberId id) => core.Raft.Post(RaftInput.Unreachable(id));

    public void ReportSnapshot(MemberId id, SnapshotDelivery status) =>
        core.Raft.Post(RaftInput.SnapshotSent(id, status));

    public void ReportRejectedDatabase() => scrub();

    public void ReportDisconnected(MemberId id) =>
        core.Raft.Post(RaftInput.Disconnected(id));

    public void ReportRemovedFromCluster(MemberId by) => claim.Check(by);

    public IncomingSnapshot OpenIncomingSnapshot(LogIndex index) => _received.Open(index);
}
