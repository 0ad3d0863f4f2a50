using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Compares each vote, acknowledgement, election and commit with what the disks have synced at that moment. A member that breaks
/// these rules loses data only if several crashes follow at the right times, which few seeds arrange. Source: figure 2 of the Raft paper.
/// </summary>
internal sealed class RaftRules(World world)
{
    private readonly Dictionary<MemberId, Machine> _machines = [];
    private readonly Dictionary<MemberRun, Leadership> _leaders = [];

    // The term of the last entry of each append, by the term of its leader.
    private readonly Dictionary<(Term Leader, LogIndex Index), Term> _sent = [];

    public void Start()
    {
        world.Cluster.Opened += run => _machines[run.Member.Id] = run.Machine;
        world.Cluster.Sending += OnSending;
        world.Cluster.Stepped += AfterStep;
        world.Cluster.Applying += BeforeApply;
    }

    private void OnSending(MemberRun run, Message message)
    {
        var (machine, term, index) = (run.Machine, message.Term, message.Index);
        if (message is { Type: MessageType.App, Entries.Span: [.., var last] })
        {
            _sent[(term, last.Index)] = last.Term;
        }
        else if (message is { Type: MessageType.VoteResp, Reject: false })
        {
            world.Tally.Add("checked votes");
            if (!machine.Log.IsBoundTo(message.To, term))
            {
                world.Fail("durable vote", $"{machine.Name} votes for {message.To} in term {term}, but has synced {machine.Log}");
            }
        }
        else if (message is { Type: MessageType.AppResp, Reject: false })
        {
            // A later leader may have replaced the entries within the same write.
            var log = machine.Log;
            world.Tally.Add("checked acknowledgements");
            if (log.State.Term < term || (log.State.Term == term && !log.Has(index, _sent.TryGetValue((term, index), out var sent) ? sent : null)))
            {
                world.Fail("durable entries", $"{machine.Name} acknowledges entry {index} in term {term}, but has synced {log}");
            }
        }
    }

    private void BeforeApply(MemberRun run, Entry entry)
    {
        if (run.IsUp && !run.Machine.Log.Has(entry.Index, entry.Term))
        {
            world.Fail("durable entries", $"{run.Machine.Name} applies entry {entry.Index} of term {entry.Term}, but has synced {run.Machine.Log}");
        }
    }

    private void AfterStep(MemberRun run)
    {
        var node = run.Member.RaftLoop.Node;
        CheckLastEntry(run);
        CountOverlap(run);
        if (node.Role != RaftRole.Leader)
        {
            return;
        }

        // The only voter writes a commit index together with its entries, before Raft has counted them.
        var now = new Leadership(node.Term, LogIndex.Max(node.CommitIndex, run.Machine.Log.State.Commit), node.ConfState.Voters);
        if (!_leaders.TryGetValue(run, out var before) || before.Term != now.Term)
        {
            CheckElection(run, now);
        }
        else if (now.Commit > before.Commit)
        {
            CheckCommit(run, before, now);
        }

        _leaders[run] = now;
    }

    // etcdctl recover compares survivors by what they show. It must be the end of the log on disk, unless a write is under way.
    private void CheckLastEntry(MemberRun run)
    {
        var (index, term) = run.Member.LastEntry;
        var (log, last) = (run.Machine.Log, run.Member.RaftLoop.Node.LastIndex);
        var isOnDisk = index == LogIndex.Zero || log.Has(index, term);

        // The write may have replaced the entry with one of a later leader.
        if (run.Member.RaftLoop.Writes is { IsBusy: false, HasFresh: false } ? index != last || !isOnDisk : !isOnDisk && log.State.Term <= term)
        {
            world.Fail("last entry", $"{run.Machine.Name} shows entry {index} of term {term}, has {last}, and its disk has {log}");
        }
    }

    private void CountOverlap(MemberRun run)
    {
        if (run.Member.RaftLoop is { Writes: { IsBusy: true } writes, Node: var node })
        {
            world.Tally.Add("steps during a write of the log loop");
            world.Tally.Add("steps with commits that the leader's disk lacks", node.Role == RaftRole.Leader && node.CommitIndex > node.DurableIndex ? 1 : 0);
            world.Tally.Add("steps at the limit of unwritten entries", writes.IsFull ? 1 : 0);
        }
    }

    private void CheckElection(MemberRun run, Leadership now)
    {
        world.Tally.Add("checked elections");
        if (!HasVoted(run.Machine.Log) || !IsQuorum(now.Voters, HasVoted))
        {
            world.Fail("durable vote", $"{run.Machine.Name} leads in term {now.Term}, but {Describe(now.Voters)}");
        }

        bool HasVoted(DurableLog log) => log.IsBoundTo(run.Member.Id, now.Term);
    }

    // A step may commit before or after it changes the voters.
    private void CheckCommit(MemberRun run, Leadership before, Leadership now)
    {
        world.Tally.Add("checked commits");
        if (run.Machine.Log.TermOf(now.Commit) is { } term && term != now.Term)
        {
            world.Fail("commit rule", $"{run.Machine.Name} commits entry {now.Commit} of term {term} in term {now.Term}");
        }
        else if (!IsQuorum(now.Voters, HasEntry) && !IsQuorum(before.Voters, HasEntry))
        {
            world.Fail("commit rule", $"{run.Machine.Name} commits entry {now.Commit} in term {now.Term}, but {Describe(now.Voters)}");
        }

        bool HasEntry(DurableLog log) => log.Has(now.Commit, now.Term);
    }

    private bool IsQuorum(IReadOnlyList<MemberId> voters, Func<DurableLog, bool> counts) =>
        2 * voters.Count(id => _machines.TryGetValue(id, out var machine) && (counts(machine.Log) || (machine.LostLog is { } lost && counts(lost))
            || (world.LogDamages.HasWrongLength(machine) && counts(world.LogDamages.LogOf(machine))))) > voters.Count;

    private string Describe(IReadOnlyList<MemberId> voters) => string.Join("; ", voters.Select(id =>
        _machines.TryGetValue(id, out var machine) ? $"{machine.Name} has synced {machine.Log}" : $"{id} has never started"));

    private readonly record struct Leadership(Term Term, LogIndex Commit, IReadOnlyList<MemberId> Voters);
}
