using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Server;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Flags;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Starts a double of a follower of the healed cluster on an empty disk, and gives it the heartbeat that the follower gets. It must exit.
/// After a power cut, it must refuse a candidate that lacks the committed entries, and exit again at the next heartbeat.
/// </summary>
internal sealed class EmptiedVoterCheck(World world, Prng prng)
{
    private const int Percent = 20;

    private readonly Recorder _transport = new();
    private SimDisk _disk = new();

    public async Task RunAsync()
    {
        var followers = world.Cluster.Running
            .Where(static run => run is { IsServing: true, Member: { IsLearner: false, Leader.IsNone: false } member } && member.Leader != member.Id
                && member.Members.Any(one => one.Id == member.Id)).ToList();
        if (followers.Count == 0 || !prng.Percent(Percent))
        {
            return;
        }

        var real = prng.Pick(followers).Member;
        var formation = new ClusterFormation(real.Id, real.ClusterId, real.Members, IsNew: false);
        var heartbeat = new Message { Type = MessageType.Heartbeat, From = real.Leader, To = real.Id, Term = real.Term, Commit = real.CommittedIndex };
        var vote = new Message
        {
            Type = MessageType.Vote, From = real.Leader, To = real.Id, Term = real.Term.Next, LogTerm = new Term(1), Index = new LogIndex(1),
        };

        var failure = await GiveAsync(formation, heartbeat);
        var again = await GiveAsync(formation, heartbeat);
        await GiveAsync(formation, vote);
        if (failure is not LostLogException || again is not LostLogException)
        {
            world.Fail("no data", $"a voter that has lost its data goes on: {failure?.Message}; {again?.Message}");
        }
        else if (_transport.Sent is not [{ Type: MessageType.VoteResp, Reject: true }])
        {
            world.Fail("no data", $"a voter that has lost its data sends {string.Join("; ", _transport.Sent)}");
        }

        world.Tally.Add("voters on an empty disk");
    }

    // Runs one process until it fails or answers, and cuts its power. Returns the failure.
    private async Task<Exception?> GiveAsync(ClusterFormation formation, Message message)
    {
        var process = new SimProcess(world.Scheduler, "emptied") { Pace = Paces.Healthy(prng) };
        var (sent, member) = (_transport.Sent.Count, (Member?)null);
        process.Post("main", () =>
        {
            member = Member.Open(world.Setup.Options with
            {
                Name = "emptied", IsNewCluster = false, Formation = formation, Disk = _disk, Time = process.Time, Runtime = process,
                Transport = _transport, Seed = prng.NextUInt64(), Log = new TraceLog(world),
            });
            member.Start();
            _transport.Host?.Receive(message);
        });
        while (member?.Failure is null && _transport.Sent.Count == sent)
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(20));
        }

        process.Kill();
        _disk = _disk.Crash(prng);
        return member?.Failure;
    }

    private sealed class Recorder : IPeerTransport
    {
        public IPeerHost? Host { get; private set; }

        public List<Message> Sent { get; } = [];

        public void Start(IPeerHost host) => Host = host;

        public void Send(IReadOnlyList<Message> messages) => Sent.AddRange(messages);

        public void SendSnapshot(OutgoingSnapshot snapshot) => throw new NotSupportedException();

        public void AddPeer(MemberId id, IReadOnlyList<string> peerUrls)
        {
        }

        public void AddRemote(MemberId id, IReadOnlyList<string> peerUrls)
        {
        }

        public void UpdatePeer(MemberId id, IReadOnlyList<string> peerUrls)
        {
        }

        public void RemovePeer(MemberId id)
        {
        }

        public long? ActiveSince(MemberId id) => null;

        public void Stop()
        {
        }
    }
}
