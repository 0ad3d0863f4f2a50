using Netcd.Base;
using Netcd.Raft.Messages;
using Xunit.Abstractions;

namespace Netcd.Raft.Tests;

/// <summary>
/// Measures how long a cluster has no leader after the old one died and was reported, and checks that false reports do
/// no harm. Times are simulated milliseconds: ticks of 100, messages of up to 3, writes of up to 10.
/// </summary>
public sealed class LeaderFailOverTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(3, 150)]
    [InlineData(5, 250)]
    [InlineData(7, 350)]
    public void New_leader_commits_soon_after_the_old_one_is_reported_dead(int voters, int worstAllowed)
    {
        var outages = new List<int>();
        for (ulong seed = 1; seed <= 400; seed++)
        {
            var cluster = new TimedCluster(voters, seed);
            var dead = cluster.Elect();
            cluster.ProposeUntil(cluster.Now + 50);
            cluster.Kill(dead);
            outages.Add(cluster.RunUntilCommitted(dead));
            cluster.RunFor(3000);
            Assert.True(cluster.LeaderTerm() <= cluster.FirstTerm + 2, $"seed {seed}: term {cluster.LeaderTerm()}");
        }

        outages.Sort();
        output.WriteLine($"median {outages[200]} ms, 99 % within {outages[396]} ms, worst {outages[^1]} ms");
        Assert.InRange(outages[outages.Count / 2], 1, 60);
        Assert.InRange(outages[outages.Count * 99 / 100], 1, worstAllowed);

        // The remaining elections had a split vote, which would otherwise last until an election timeout.
        Assert.InRange(outages[^1], 1, 800);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Member_that_campaigns_last_hurries_after_a_hopeless_candidate_unless_its_leader_is_still_there(bool hearsLeader, int timeouts)
    {
        var options = new RaftOptions { Id = new MemberId(1), PreVote = true, CampaignsLast = true };
        var lone = new LoneNode(logTerms: [1], hardState: new(new Term(1), default, default), options: options);
        lone.Step(3, MessageType.PreVote, new Message { Type = MessageType.PreVote, Term = new Term(2) });
        if (hearsLeader)
        {
            lone.Step(2, MessageType.Heartbeat);
        }

        lone.Drain();
        lone.Tick((timeouts * options.ElectionTicks) - 1);
        Assert.Equal(RaftRole.Follower, lone.Node.Role);
        lone.Tick(1);
        Assert.Equal(RaftRole.PreCandidate, lone.Node.Role);
    }

    [Fact]
    public void Member_that_keeps_its_lease_delays_the_election_by_one_timeout_at_most()
    {
        // One member of three dies, and one of the others is never notified, like a member that runs Go etcd.
        var outages = new List<int>();
        for (ulong seed = 1; seed <= 200; seed++)
        {
            var cluster = new TimedCluster(3, seed);
            var dead = cluster.Elect();
            cluster.Kill(dead, reports: 1);
            outages.Add(cluster.RunUntilCommitted(dead));
        }

        output.WriteLine($"best {outages.Min()} ms, worst {outages.Max()} ms");
        Assert.InRange(outages.Max(), 700, 1200);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Isolated_member_never_deposes_a_healthy_leader(int voters)
    {
        for (ulong seed = 1; seed <= 100; seed++)
        {
            var cluster = new TimedCluster(voters, seed);
            var leader = cluster.Elect();
            var term = cluster.LeaderTerm();
            var victim = cluster.CutOffOneFrom(leader);
            for (var i = 0; i < 30; i++)
            {
                cluster.Report(victim, leader);
                cluster.RunFor(200);
                Assert.Equal((leader, term), (cluster.Leader(), cluster.LeaderTerm()));
            }

            cluster.Heal();
            cluster.RunFor(1000);
            Assert.Equal((leader, term), (cluster.Leader(), cluster.LeaderTerm()));
            Assert.Equal(leader, cluster.LeaderOf(victim));
        }
    }

    private sealed class TimedCluster
    {
        private readonly Prng _random;
        private readonly LoneNode[] _nodes;
        private readonly PriorityQueue<Action, (int Time, int Order)> _events = new();
        private readonly HashSet<ulong> _dead = [];
        private (ulong From, ulong To) _cut;
        private int _order;

        public TimedCluster(int voters, ulong seed)
        {
            _random = new Prng(seed);
            _nodes = new LoneNode[voters];
            for (var i = 0; i < voters; i++)
            {
                _nodes[i] = new LoneNode(voters, id: i + 1, seed: _random.NextUInt64(), options: new RaftOptions { Id = new MemberId(1) });
                ScheduleTick(_nodes[i], _random.Next(100));
            }
        }

        public int Now { get; private set; }

        public ulong FirstTerm { get; private set; }

        public MemberId Elect()
        {
            while (Leader().IsNone)
            {
                RunFor(10);
            }

            RunFor(500);
            FirstTerm = LeaderTerm();
            return Leader();
        }

        /// <summary>Proposes every few milliseconds, so that the logs differ in length when the leader dies.</summary>
        public void ProposeUntil(int time)
        {
            while (Now < time)
            {
                Node(Leader()).Node.Propose(new byte[8]);
                Work(Node(Leader()));
                RunFor(_random.Next(1, 4));
            }
        }

        public void Kill(MemberId id, int reports = int.MaxValue)
        {
            _dead.Add(id.Value);
            foreach (var node in _nodes.Where(node => node.Node.Id != id).Take(reports))
            {
                // Messages that the dead member had sent arrive first.
                At(_random.Next(4, 12), () => Report(node.Node.Id, id));
            }
        }

        public void Report(MemberId to, MemberId about)
        {
            Node(to).Node.ReportDisconnected(about);
            Work(Node(to));
        }

        public MemberId CutOffOneFrom(MemberId leader)
        {
            var victim = _nodes.First(node => node.Node.Id != leader).Node.Id;
            _cut = (leader.Value, victim.Value);
            return victim;
        }

        public void Heal() => _cut = default;

        public int RunUntilCommitted(MemberId dead)
        {
            var start = Now;
            while (Leader() is var leader && (leader.IsNone || leader == dead || !HasCommittedOwn(Node(leader).Node)))
            {
                RunFor(1);
                Assert.True(Now - start < 10_000, "no leader in ten seconds");
            }

            return Now - start;
        }

        public void RunFor(int milliseconds)
        {
            var end = Now + milliseconds;
            while (_events.TryPeek(out _, out var next) && next.Time <= end)
            {
                Now = next.Time;
                _events.Dequeue()();
            }

            Now = end;
        }

        public MemberId Leader() => Alive()
            .Where(node => node.Node.Role == RaftRole.Leader)
            .OrderByDescending(node => node.Node.Term.Value)
            .Select(node => node.Node.Id)
            .FirstOrDefault();

        public MemberId LeaderOf(MemberId id) => Node(id).Node.Leader;

        public ulong LeaderTerm() => Alive().Max(node => node.Node.Term.Value);

        private static bool HasCommittedOwn(RaftNode node) =>
            node.Core.Log.TryTerm(node.CommitIndex, out var term) && term == node.Term;

        private IEnumerable<LoneNode> Alive() => _nodes.Where(node => !_dead.Contains(node.Node.Id.Value));

        private LoneNode Node(MemberId id) => _nodes[(int)id.Value - 1];

        private void ScheduleTick(LoneNode node, int delay) => At(delay, () =>
        {
            node.Node.Tick();
            Work(node);
            ScheduleTick(node, 100);
        });

        private void Work(LoneNode node)
        {
            while (node.Node.HasReady && !_dead.Contains(node.Node.Id.Value))
            {
                var ready = node.Node.TakeReady();
                Send(ready.Messages);
                if (ready.Append is { } append)
                {
                    At(append.MustSync ? _random.Next(1, 10) : 0, () => Persist(node, append));
                }

                if (ready.Apply is not null)
                {
                    node.Node.ApplyCompleted(ready.Apply.Id);
                }
            }
        }

        // Appends complete in order, because the writes of a member do not overtake each other.
        private void Persist(LoneNode node, StorageAppend append)
        {
            if (_dead.Contains(node.Node.Id.Value))
            {
                return;
            }

            if (append.Id != node.CompletedAppendId + 1)
            {
                At(1, () => Persist(node, append));
                return;
            }

            node.Complete(append);
            Send(append.PeerMessages);
            Work(node);
        }

        private void Send(IReadOnlyList<Message> messages)
        {
            foreach (var message in messages)
            {
                var link = (Math.Max(message.From.Value, message.To.Value), Math.Min(message.From.Value, message.To.Value));
                var isCut = link == (Math.Max(_cut.From, _cut.To), Math.Min(_cut.From, _cut.To));
                if (!isCut)
                {
                    At(_random.Next(1, 3), () => Deliver(message));
                }
            }
        }

        private void Deliver(Message message)
        {
            if (!_dead.Contains(message.To.Value))
            {
                Node(message.To).Node.Step(message);
                Work(Node(message.To));
            }
        }

        private void At(int delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));
    }
}
