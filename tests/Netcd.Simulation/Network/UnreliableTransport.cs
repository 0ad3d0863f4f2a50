using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Network;

/// <summary>
/// Stands between a member and its real transport, and loses, repeats and delays single messages after they were
/// decoded. TCP does that only when connections break, but Raft must bear it at any time.
/// </summary>
internal sealed class UnreliableTransport(SimNetwork network, MemberRun run) : IPeerTransport
{
    // A stream is full only for a moment, which a look at a random time would miss.
    private readonly Bounds? _bounds = network.World.Setup.Faults.Contains(FaultKind.TightQueues) ? new(network.World) : null;

    public void Start(IPeerHost host)
    {
        run.Host = (host, run.Process.Time.GetTimestamp());
        run.Transport.Start(new Receiver(network, run, host));
    }

    public void Send(IReadOnlyList<Message> messages)
    {
        for (var i = 0; i < messages.Count && run.IsUp; i++)
        {
            network.World.Cluster.OnSending(run, messages[i]);
        }

        run.Transport.Send(messages);
        _bounds?.CheckStreams(run);
    }

    public void SendSnapshot(OutgoingSnapshot snapshot) =>
        run.Transport.SendSnapshot(new OutgoingSnapshot(network.World.OtherReleases.AsSent(snapshot.Message), snapshot.Database));

    public void AddPeer(MemberId id, IReadOnlyList<string> peerUrls) => run.Transport.AddPeer(id, peerUrls);

    public void AddRemote(MemberId id, IReadOnlyList<string> peerUrls) => run.Transport.AddRemote(id, peerUrls);

    public void UpdatePeer(MemberId id, IReadOnlyList<string> peerUrls) => run.Transport.UpdatePeer(id, peerUrls);

    public void RemovePeer(MemberId id) => run.Transport.RemovePeer(id);

    public long? ActiveSince(MemberId id) => run.Transport.ActiveSince(id);

    public void Stop() => run.Transport.Stop();

    private sealed class Receiver(SimNetwork network, MemberRun run, IPeerHost host) : IPeerHost
    {
        public MemberId Id => host.Id;

        public ulong ClusterId => host.ClusterId;

        public IReadOnlyList<string> AdvertisedPeerUrls => host.AdvertisedPeerUrls;

        public bool IsRemoved(MemberId id) => host.IsRemoved(id);

        public void ReportUnreachable(MemberId id)
        {
            CountLoss(id);
            host.ReportUnreachable(id);
        }

        public void ReportSnapshot(MemberId id, SnapshotDelivery status) => host.ReportSnapshot(id, status);

        public void ReportRejectedDatabase() => host.ReportRejectedDatabase();

        public void ReportDisconnected(MemberId id)
        {
            CountLoss(id);
            host.ReportDisconnected(id);
        }

        public void ReportRemovedFromCluster(MemberId by) => host.ReportRemovedFromCluster(by);

        public IncomingSnapshot OpenIncomingSnapshot(LogIndex index) => host.OpenIncomingSnapshot(index);

        public PeerMessageResult Receive(Message message)
        {
            var link = MachineOf(message.From) is { } from ? network.Link(from, run.Machine) : null;
            if (message.Type == MessageType.Snap)
            {
                // It has a request of its own, and belongs to a file.
                network.World.Tally.Add("snapshots received");
                network.World.Landmarks.Reach(run, Landmarks.SnapshotArrives);
                run.SnapshotAt = network.World.Now;
            }
            else if (link is { Percents: var percents } && percents != default)
            {
                var prng = network.Prng;
                link.Losses++;
                if (prng.Percent(percents.Lost))
                {
                    return PeerMessageResult.Accepted;
                }

                // Nothing in etcd's protocol repeats a proposal, and it would be carried out twice.
                var isRepeated = message.Type != MessageType.Prop && prng.Percent(percents.Repeated);
                if (isRepeated || prng.Percent(percents.Late))
                {
                    run.Process.After(prng.WildTime(1, 4000), "late message", () => Deliver(message));
                    if (!isRepeated)
                    {
                        return PeerMessageResult.Accepted;
                    }
                }
            }

            return Deliver(message);
        }

        private PeerMessageResult Deliver(Message message)
        {
            if (network.World.Request.ShowsMessages)
            {
                network.World.Trace.Note(
                    $"gets {message.Type} from {message.From}: term {message.Term}, index {message.Index}, commit {message.Commit}, {message.Entries.Length} entries{(message.Reject ? ", rejected" : "")}");
            }

            return host.Receive(message);
        }

        // After either report, a leader probes the follower, and sends the entries again if an older acknowledgement follows.
        private void CountLoss(MemberId id)
        {
            if (MachineOf(id) is { } to)
            {
                network.Link(run.Machine, to).Losses += 2;
            }
        }

        private Machine? MachineOf(MemberId id)
        {
            var machines = network.World.Cluster.Machines;
            for (var i = 0; i < machines.Count; i++)
            {
                if (machines[i].Id == id)
                {
                    return machines[i];
                }
            }

            return null;
        }
    }
}
