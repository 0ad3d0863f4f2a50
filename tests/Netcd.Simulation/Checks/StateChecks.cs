using Netcd.Base.Records;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Running;
using Netcd.State.Directory.States;

namespace Netcd.Simulation.Checks;

/// <summary>After each step: a member's state follows the drawn transitions, and agrees with its log, its database and its clients.</summary>
internal sealed class StateChecks(World world)
{
    private readonly Dictionary<Machine, (MemberRun Run, MemberState State)> _last = [];

    public void Start()
    {
        world.Cluster.Stepped += Check;
        world.Cluster.Applying += (run, entry) =>
        {
            CountInQuarantine(run, RareStates.ChangeInQuarantine, entry.Type != EntryType.Normal && entry.Index.Value > (ulong)world.Setup.Members);
            CountInQuarantine(run, RareStates.LeaderInQuarantine, entry.Data.IsEmpty && run.Member.Leader == run.Member.Id);
        };
        world.Landmarks.Reached += (run, place) => CountInQuarantine(run, RareStates.SnapshotInQuarantine, place == Landmarks.SnapshotArrives);
        world.Cluster.Opened += run =>
            CountInQuarantine(run, RareStates.TwoInQuarantine, world.Cluster.Running.Count(static one => one.Member.State.LacksDatabase) > 1);
    }

    private static bool MayFollow(MemberState before, MemberState after) => (before, after) switch
    {
        (_, MemberState.Failed) => true,
        (MemberState.EnteringQuarantine or MemberState.Failed, _) => false,
        (MemberState.Stopping, _) => after is MemberState.Removed or MemberState.EnteringQuarantine,
        (_, MemberState.Stopping or MemberState.Removed) => true,
        (MemberState.Quarantined, _) => false,
        (_, MemberState.EnteringQuarantine) => true,
        (MemberState.Removed, _) => false,
        (MemberState.Abstaining, MemberState.Joining) => true,
        _ => IsServing(after),
    };

    private static bool IsServing(MemberState state) => state is MemberState.Serving or MemberState.ServingWithDamage or MemberState.Leaderless;

    private static string? FindFault(MemberRun run, MemberState state)
    {
        var member = run.Member;
        var admission = member.State.Admission;
        return state switch
        {
            _ when member.State.IsFitForQuorum && member.RaftLoop.Node.LacksLostEntries => "would count for a quorum, although it lacks entries",
            _ when IsServing(state) && admission is not { IsCompletedSuccessfully: true, Result: true } => "keeps its clients waiting",
            _ when IsServing(state) && member.CommittedIndex < member.Store.Backend.ConsistentIndex => "would skip new writes",
            MemberState.Joining or MemberState.Abstaining when admission.IsCompleted => "does not let its clients wait",
            MemberState.Quarantined when admission is not { IsCompletedSuccessfully: true, Result: false } => "does not turn clients away",
            MemberState.Removed or MemberState.EnteringQuarantine when !member.State.Withdrawal.IsCompleted => "keeps its clients",
            _ => null,
        };
    }

    private void CountInQuarantine(MemberRun run, string pair, bool holds)
    {
        if (holds && run is { IsOpen: true, Member.State.LacksDatabase: true })
        {
            world.Tally.Add(pair);
        }
    }

    private void Check(MemberRun run)
    {
        var state = run.Member.State.Current;
        var isKnown = _last.TryGetValue(run.Machine, out var last) && last.Run == run;
        if (isKnown && last.State == state)
        {
            return;
        }

        _last[run.Machine] = (run, state);
        world.Tally.Add($"state {state}");
        if (isKnown && !MayFollow(last.State, state))
        {
            world.Fail("state", $"{run.Machine.Name} goes from {last.State} to {state}");
        }
        else if (FindFault(run, state) is { } fault)
        {
            world.Fail("state", $"{run.Machine.Name} is {state}, but {fault}");
        }
    }
}
