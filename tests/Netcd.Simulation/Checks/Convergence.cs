using Netcd.Base;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>Waits until all members serve, follow one leader, and have applied its whole log, and no update calls a voter a learner.</summary>
internal sealed class Convergence(World world)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    public async Task WaitAsync()
    {
        while (!IsReached())
        {
            await world.DelayAsync(Interval);
        }
    }

    public string Describe() => string.Concat(
        $"the members are {string.Join(", ", world.Cluster.Members.Select(member => world.Cluster.MachineOf(member).Name + (member.IsLearner ? " (learner)" : "")))}\n",
        string.Concat(world.Cluster.Machines.Select(static machine =>
            $"{machine.Name}: {(machine.Run is { IsOpen: true } run ? $"{(run.IsServing ? "" : "not serving, ")}{run.Member.DescribeLoops()}" : "down\n")}")));

    /// <summary>
    /// Whether one of two voters was removed, and a fault kept the other from learning that. As in etcd, it then waits for
    /// a vote that never comes, and only <c>--force-new-cluster</c> helps.
    /// </summary>
    public bool AwaitsRemovedVoter() => world.HasHadFault
        && world.Cluster.Members.Where(static member => !member.IsLearner).ToList() is [var last]
        && world.Cluster.MachineOf(last).Run is { IsOpen: true, Member: { Leader.IsNone: true } survivor }
        && survivor.RaftLog.LastIndex > survivor.CommittedIndex
        && survivor.Members.Any(member => !member.IsLearner && world.Cluster.IsRemoved(member.Id));

    public bool IsReached()
    {
        world.Cluster.LookAtMembers();
        var runs = world.Cluster.Members.Select(member => world.Cluster.MachineOf(member).Run).ToList();
        return runs.Count > 0 && runs.TrueForAll(run => run is { IsServing: true, IsStopping: false } && run.Process.PausedUntil <= world.Now)
            && runs.OfType<MemberRun>().Select(static run => run.Member).ToList() is var members
            && members.Find(static member => member.Leader == member.Id) is { } leader
            && leader.Store.Backend.ConsistentTerm == leader.Term
            && members.TrueForAll(member => member.Leader == leader.Id && member.AppliedIndex == leader.CommittedIndex)
            && !members.Exists(static member => member.Core.Cluster.UpdatedAsLearners.Any(member.Core.Cluster.Configuration.Voters.Contains))
            && leader.CommittedIndex > LogIndex.Zero;
    }
}
