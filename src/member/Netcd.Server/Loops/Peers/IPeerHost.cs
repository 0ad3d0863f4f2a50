using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Messages;

namespace Netcd.Server.Loops.Peers;

/// <summary>The member as seen by the transport. Thread safe; nothing here blocks, except where stated.</summary>
public interface IPeerHost
{
    MemberId Id { get; }

    ulong ClusterId { get; }

    /// <summary>The peer URLs that this member announces to others (X-PeerURLs).</summary>
    IReadOnlyList<string> AdvertisedPeerUrls { get; }

    /// <summary>Whether a member was permanently removed from this cluster.</summary>
    bool IsRemoved(MemberId id);

    /// <summary>
    /// Handles a raft message, which belongs to the member from now on. Proposals may be dropped while there is no
    /// leader. The queue to the raft loop is limited, and what does not fit is dropped, like a lost packet.
    /// </summary>
    PeerMessageResult Receive(Message message);

    /// <summary>Reports that a message could not be delivered.</summary>
    void ReportUnreachable(MemberId id);

    /// <summary>Reports how sending a snapshot ended.</summary>
    void ReportSnapshot(MemberId id, SnapshotDelivery status);

    /// <summary>Reports that a peer has rejected this member's database as damaged.</summary>
    void ReportRejectedDatabase()
    {
    }

    /// <summary>
    /// Reports that the process of a peer is gone: its connections were closed, and its host refuses a new one. Only
    /// called if that was observed, not for slowness or silence. The member can then elect a new leader early.
    /// </summary>
    void ReportDisconnected(MemberId id);

    /// <summary>
    /// Reports that, according to a peer, this member was removed from the cluster (410, or 403 on the pipeline). The
    /// member then ends, unless a quorum shows that the peer is wrong.
    /// </summary>
    void ReportRemovedFromCluster(MemberId by);

    /// <summary>
    /// Opens the file for the database of an incoming snapshot. Blocks on the disk. Throws <see cref="IOException"/> if
    /// the file cannot be created.
    /// </summary>
    IncomingSnapshot OpenIncomingSnapshot(LogIndex index);
}

/// <summary>The result of a raft message. On the peer routes, each refusal has its own HTTP status.</summary>
public enum PeerMessageResult : byte
{
    Accepted = 0,

    /// <summary>500: cannot process message from removed member.</summary>
    RemovedMember,

    /// <summary>500: cannot process message to mismatch member.</summary>
    MismatchMember,

    /// <summary>500: the message is invalid, or the member is stopping.</summary>
    Refused,
}
