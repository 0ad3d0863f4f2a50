using System.Collections.Concurrent;
using System.Threading.Channels;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Support;

/// <summary>A member that records the calls of its transport.</summary>
internal sealed class FakeHost(ulong id, ulong clusterId, IReadOnlyList<string> urls) : IPeerHost
{
    public MemberId Id { get; } = new(id);

    public ulong ClusterId { get; } = clusterId;

    public IReadOnlyList<string> AdvertisedPeerUrls => RequestFault is { } fault ? throw fault : urls;

    /// <summary>If set, every request that states this member's URLs fails with this exception.</summary>
    public Exception? RequestFault { get; set; }

    public Channel<Message> Received { get; } = Channel.CreateUnbounded<Message>();

    public Channel<MemberId> Unreachable { get; } = Channel.CreateUnbounded<MemberId>();

    public Channel<MemberId> Disconnected { get; } = Channel.CreateUnbounded<MemberId>();

    public Channel<(MemberId Id, SnapshotDelivery Status)> SnapshotReports { get; } =
        Channel.CreateUnbounded<(MemberId, SnapshotDelivery)>();

    public Channel<bool> RemovalClaims { get; } = Channel.CreateUnbounded<bool>();

    public ConcurrentDictionary<MemberId, bool> Removed { get; } = new();

    public ConcurrentDictionary<LogIndex, FakeIncomingSnapshot> Snapshots { get; } = new();

    /// <summary>The result of <see cref="Receive"/>.</summary>
    public PeerMessageResult Result { get; set; }

    /// <summary>If set, opening a file fails with this text.</summary>
    public string? DiskError { get; set; }

    /// <summary>If set, receiving the next message throws this exception.</summary>
    public Exception? Fault { get; set; }

    public bool IsRemoved(MemberId id) => Removed.ContainsKey(id);

    public PeerMessageResult Receive(Message message)
    {
        if (Fault is { } fault)
        {
            Fault = null;
            throw fault;
        }

        if (Result == PeerMessageResult.Accepted)
        {
            Received.Writer.TryWrite(message);
        }

        return Result;
    }

    public void ReportUnreachable(MemberId id) => Unreachable.Writer.TryWrite(id);

    public void ReportSnapshot(MemberId id, SnapshotDelivery status) => SnapshotReports.Writer.TryWrite((id, status));

    public void ReportDisconnected(MemberId id) => Disconnected.Writer.TryWrite(id);

    public void ReportRemovedFromCluster(MemberId by) => RemovalClaims.Writer.TryWrite(true);

    public IncomingSnapshot OpenIncomingSnapshot(LogIndex index) => DiskError is { } error
        ? throw new IOException(error)
        : Snapshots[index] = new FakeIncomingSnapshot();

    public ValueTask<Message> NextAsync() => Received.Reader.ReadAsync(TestTimeout.Token());
}
