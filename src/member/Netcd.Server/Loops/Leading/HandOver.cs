using System.Collections.Concurrent;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Persisting;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using static Netcd.Server.Loops.Leading.HandOverReason;

namespace Netcd.Server.Loops.Leading;

/// <summary>
/// Observes for <see cref="LeadPolicy"/>, and does what that decides. It asks the other voters only while it has a
/// reason to move the lead. Part of the raft loop.
/// </summary>
internal sealed class HandOver(MemberCore core, RaftNode node, RequestIntake intake, PeerPrograms peers)
{
    // After so many election timeouts, earlier attempts and earlier terms with a slow disk no longer count.
    private const int AttemptsForgotten = 600;
    private const int RestsForgotten = 7200;

    // A voter has one election timeout to answer.
    private const double QuestionAgeMax = 1.5;

    private readonly List<(Term Term, MemberId Id)> _tried = [];
    private ConcurrentDictionary<MemberId, LeaderStanding?> _standings = new();
    private (Term Term, HandOverReason Reason, long At) _question;
    private Streak _attempts = new(0, 0, Term.Zero);
    private volatile Streak _rests = new(0, 0, Term.Zero);
    private volatile bool _lacksSuccessor;
    private LogIndex _lastTrial;

    internal DiskRace Race { get; } = new(node, core.Options.Time, core.Options.ElectionTimeout);

    /// <summary>Counts the attempts for each reason.</summary>
    internal int[] Counts { get; } = new int[(int)Stop + 1];

    /// <summary>Whether this member must give up the lead, and nobody can take it. Thread safe.</summary>
    internal bool LacksSuccessor => _lacksSuccessor;

    /// <summary>Thread safe.</summary>
    internal LeaderStanding Standing
    {
        get
        {
            // A member that reaches only the leader would depose it and then lose the election, or cut another off.
            var (isUnfit, rests) = (!core.State.IsFitForQuorum, _rests);
            var declines = isUnfit || !Race.KeepsUp || Race.Age(rests.At) < LeadPolicy.Rest(rests.Count)
                || core.Cluster.Configuration.Voters.Any(voter => voter != core.Id && ConnectedSince(voter) is null);
            return core.State.IsQuarantined
                ? new(int.MinValue, Declines: true, IsQuarantined: true, isUnfit)
                : new(core.Options.LeaderPriority, declines, IsUnfit: isUnfit);
        }
    }

    /// <summary>Called in each tick, and when a standing has arrived.</summary>
    internal void Look(PendingWrites writes)
    {
        // The write of a trial must not cause the next one, for ever. So it only counts if it takes very long.
        var stalled = writes.IsBusy && node.FurthestMatch() > node.DurableIndex ? Race.Age(writes.BusySince) : 0;
        var isTrial = node.LastIndex <= _lastTrial && Race.TimedAt <= writes.BusySince;
        stalled = isTrial && stalled < LeadPolicy.HungTimeIfDeclined ? 0 : stalled;
        var reason = ReasonOf(stalled);
        var (move, target) = reason == None ? default : Observe(reason, stalled).Decide();
        _lacksSuccessor = reason is Quarantine or Stop && move == LeadPolicy.Move.NoSuccessor;
        if (move == LeadPolicy.Move.Transfer)
        {
            Transfer(reason, target);
        }
        else if (move == LeadPolicy.Move.TimeAnEntry && node.Role != RaftRole.Leader)
        {
            // An empty entry would make a leader that runs etcd extend all leases.
            Race.Restart();
            core.Lifetime.Run(intake.AddEntryAsync);
        }
        else if (move == LeadPolicy.Move.TimeAnEntry && node.Propose(ReadOnlyMemory<byte>.Empty) == StepResult.Accepted)
        {
            Race.Restart();
            _lastTrial = node.LastIndex;
        }
    }

    private HandOverReason ReasonOf(double stalled) => node.Role switch
    {
        RaftRole.Leader when !core.State.IsFitForQuorum => Stop,
        RaftRole.Leader when core.State.IsQuarantined => Quarantine,
        RaftRole.Leader when stalled >= LeadPolicy.StallMin => HungDisk,
        RaftRole.Leader when Race.StaysSlow => SlowDisk,
        _ when node.Leader.IsNone => None,
        _ when node.NeedsNewLeader => LostEntries,

        // Members with priority 0 do nothing, so they may run etcd.
        _ when core.State.IsServing && (node.Leader == node.Id ? -1L : 1) * core.Options.LeaderPriority > 0 => Priority,
        _ => None,
    };

    private LeadPolicy Observe(HandOverReason reason, double stalled)
    {
        var voters = core.Cluster.Configuration.Voters;
        if ((_question.Term, _question.Reason) != (node.Term, reason) || Race.Age(_question.At) >= QuestionAgeMax)
        {
            (_question, _standings) = ((node.Term, reason, core.Options.Time.GetTimestamp()), new());
            foreach (var voter in voters.Where(voter => voter != node.Id))
            {
                core.Lifetime.Run(() => AskAsync(voter, _standings));
            }
        }

        _standings[node.Id] = Standing;
        var observed = voters.OrderBy(id => ConnectedSince(id) ?? long.MaxValue).Select(id => new LeadPolicy.Voter(
            id, _standings.GetValueOrDefault(id), Race.Took(id), _tried.Count(one => one == (node.Term, id)),
            IsConnected: ConnectedSince(id) is not null, node.NeedsDiskFor(id)));
        var awaitsAnswers = !voters.All(_standings.ContainsKey);
        return new LeadPolicy(
            reason, node.Id, node.Leader, [.. observed], awaitsAnswers, QuestionAge: Race.Age(_question.At),
            LeaderAge: Race.Age(core.Status.LeaderSince), TimedEntryAge: Race.Age(Race.TimedAt), Race.QuorumTook,
            stalled, CountOf(_attempts, AttemptsForgotten), AttemptAge: Race.Age(_attempts.At));
    }

    private async Task AskAsync(MemberId voter, ConcurrentDictionary<MemberId, LeaderStanding?> standings)
    {
        await Task.Yield();
        standings[voter] = core.Cluster.TryFind(voter, out var member) ? await peers.StandingAsync(member) : null;
        core.Raft.Post(RaftInput.LookAtLead);
    }

    private void Transfer(HandOverReason reason, MemberId target)
    {
        var (now, isDisk) = (core.Options.Time.GetTimestamp(), reason is SlowDisk or HungDisk);
        _attempts = new(CountOf(_attempts, AttemptsForgotten) + 1, now, node.Term);
        _rests = isDisk && _rests.Term != node.Term ? new(CountOf(_rests, RestsForgotten) + 1, now, node.Term) : _rests;
        _tried.RemoveAll(one => one.Term != node.Term);
        _tried.Add((node.Term, target));
        Counts[(int)reason]++;
        var text = reason switch
        {
            Priority => "transferring leadership to a member with a higher --leader-priority",
            LostEntries => "the leader does not send lost entries again; transferring leadership",
            SlowDisk => "the disk of the leader is far slower than those of its followers; transferring leadership",
            HungDisk => "the disk of the leader hangs; transferring leadership",
            _ => "leadership transfer starting",
        };
        core.Log(
            isDisk || reason == LostEntries ? RaftLogLevel.Warning : RaftLogLevel.Information, text,
            ("local-member-id", node.Id), ("current-leader-member-id", node.Leader), ("transferee-member-id", target));
        node.TransferLeader(target);
    }

    private long? ConnectedSince(MemberId id) => core.Options.Transport?.ActiveSince(id);

    private int CountOf(Streak streak, int forgotten) => Race.Age(streak.At) < forgotten ? streak.Count : 0;

    // Events that have followed each other closely, and the timestamp and term of the last.
    private sealed record Streak(int Count, long At, Term Term);
}
