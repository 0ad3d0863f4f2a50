using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;

namespace Netcd.Server.Tests.Peers;

/// <summary>A transport that delivers nothing. The test sets since when each member has been connected.</summary>
internal sealed class FakePeerTransport : IPeerTransport
{
    internal Dictionary<MemberId, long> Active { get; } = [];

    /// <summary>Sees each message before it is lost.</summary>
    internal Action<Message>? Sending { get; init; }

    public void Start(IPeerHost host)
    {
        // No messages are received.
    }

    public void Send(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            Sending?.Invoke(message);
        }
    }

    public void SendSnapshot(OutgoingSnapshot snapshot) => snapshot.Dispose();

    public void AddPeer(MemberId id, IReadOnlyList<string> peerUrls)
    {
        // Only the test adds connections.
    }

    public void AddRemote(MemberId id, IReadOnlyList<string> peerUrls)
    {
        // Only the test adds connections.
    }

    public void UpdatePeer(MemberId id, IReadOnlyList<string> peerUrls)
    {
        // Only the test changes connections.
    }

    public void RemovePeer(MemberId id) => Active.Remove(id);

    public long? ActiveSince(MemberId id) => Active.TryGetValue(id, out var since) ? since : null;

    public void Stop()
    {
        // Nothing to stop.
    }
}
