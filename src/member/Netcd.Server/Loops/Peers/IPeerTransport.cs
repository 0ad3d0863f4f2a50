using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Store.Storage;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// The member's connection to the other members: raft messages, snapshots, and the set of peers. The raft loop and the
/// log writer send messages; the applier changes peers and sends snapshots. No call blocks. What cannot be sent is
/// dropped and reported to the <see cref="IPeerHost"/>; raft sends it again.
/// </summary>
public interface IPeerTransport
{
    /// <summary>
    /// Called once, before any other call. From now on, connections to peers may be opened, and what they receive goes
    /// to the host.
    /// </summary>
    void Start(IPeerHost host);

    /// <summary>
    /// Sends each message to the member that it names. Snapshots must use <see cref="SendSnapshot"/> instead.
    /// </summary>
    void Send(IReadOnlyList<Message> messages);

    /// <summary>
    /// Streams a snapshot message and the database to the member that the message names. The transport owns the
    /// snapshot from now on, reports the result to the host, and disposes it.
    /// </summary>
    void SendSnapshot(OutgoingSnapshot snapshot);

    /// <summary>
    /// Makes a member a peer, with streams, pipeline and snapshots. Does nothing if it already is one.
    /// </summary>
    void AddPeer(MemberId id, IReadOnlyList<string> peerUrls);

    /// <summary>
    /// Makes a member reachable for single messages only, unless it is a peer. Used while joining, before the log
    /// states who the peers are.
    /// </summary>
    void AddRemote(MemberId id, IReadOnlyList<string> peerUrls);

    void UpdatePeer(MemberId id, IReadOnlyList<string> peerUrls);

    /// <summary>Ends all traffic with a peer. It stays rejected, because the host reports it as removed.</summary>
    void RemovePeer(MemberId id);

    /// <summary>
    /// Timestamp (of the injected time) since which a peer was heard from without interruption; null if it is not.
    /// </summary>
    long? ActiveSince(MemberId id);

    /// <summary>Ends all connections. After it has returned, the host is not called any more.</summary>
    void Stop();
}

/// <summary>
/// A snapshot on its way to a follower: the raft message, whose data is the membership in v2 form, and the database at
/// the same applied index. Pins pages of the database until it is disposed.
/// </summary>
public sealed class OutgoingSnapshot(Message message, DatabaseImage database) : IDisposable
{
    /// <summary>The MsgSnap, with its receiver in <see cref="Message.To"/>.</summary>
    public Message Message { get; } = message;

    /// <summary>The database, which is read in pieces while it is sent and is never completely in memory.</summary>
    public DatabaseImage Database { get; } = database;

    public void Dispose() => Database.Dispose();
}
