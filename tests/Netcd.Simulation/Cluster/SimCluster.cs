using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.TestKit;

namespace Netcd.Simulation.Cluster;

/// <summary>
/// The machines of a run, and their operator. It starts a machine once a member with its URL has been added, starts it
/// again after it has ended, and retires it once its member has been removed.
/// </summary>
internal sealed class SimCluster(World world, Prng prng)
{
    private readonly List<Machine> _machines = [];
    private readonly Dictionary<SimProcess, MemberRun> _runs = [];
    private readonly HashSet<MemberId> _removed = [];
    private LogIndex _membersAsOf;

    /// <summary>A member is about to apply a committed entry, possibly again after a restart.</summary>
    public event Action<MemberRun, Entry>? Applying;

    /// <summary>A member adds the lines of one change to its access log.</summary>
    public event Action<MemberRun, string>? AccessLines;

    /// <summary>A member has opened its data, and is about to start.</summary>
    public event Action<MemberRun>? Opened;

    /// <summary>A member hands a message to its transport, in the middle of a step.</summary>
    public event Action<MemberRun, Message>? Sending;

    /// <summary>A member has finished a step of any of its loops, or other work.</summary>
    public event Action<MemberRun>? Stepped;

    /// <summary>A process is about to end between two of its steps. Its member may still be looked at.</summary>
    public event Action<MemberRun>? Interrupting;

    /// <summary>A process has crashed, and the machine's disk has what is left.</summary>
    public event Action<Machine>? Crashed;

    /// <summary>All machines, including those that are not members yet, or not any more.</summary>
    public IReadOnlyList<Machine> Machines => _machines;

    /// <summary>The members, as the one that has applied most knew them a moment ago.</summary>
    public IReadOnlyList<ClusterMember> Members { get; private set; } = [];

    /// <summary>The processes that are up and have opened their data.</summary>
    public IEnumerable<MemberRun> Running => _machines.Select(static machine => machine.Run).OfType<MemberRun>()
        .Where(static run => run.IsOpen);

    /// <summary>Starts the first members.</summary>
    public void Found()
    {
        var founders = Enumerable.Range(0, world.Setup.Members).Select(_ => NewMachine()).ToList();
        foreach (var machine in founders)
        {
            machine.Founders = [.. founders.Select(static one => new InitialMember(one.Name, [one.PeerUrls[0]]))];
            machine.StartAfter(world.Setup.Faults.Count == 0 ? TimeSpan.Zero : prng.WildTime(0, 300));
        }

        Supervise();
    }

    /// <summary>Provides a machine with an empty disk. It starts by itself once one of its URLs is a member's.</summary>
    public Machine NewMachine()
    {
        _machines.Add(new Machine(world, _machines.Count, prng.Fork()));
        return _machines[^1];
    }

    public Machine MachineOf(ClusterMember member) => _machines.Single(machine => machine.PeerUrls.Contains(member.PeerUrls[0]));

    /// <summary>Null if the process is not a member's.</summary>
    public MemberRun? RunOf(SimProcess? process) => process is null ? null : _runs.GetValueOrDefault(process);

    /// <summary>Whether a process is in the event in which it ends. What it does then has no effect.</summary>
    public bool IsDying(SimProcess? process) => process is not null && _runs.TryGetValue(process, out var run) && !run.IsUp;

    /// <summary>Ends a process whose disk was switched off during the event, and lets the checks see any other.</summary>
    public void AfterEvent(SimEvent done)
    {
        if (done.Process == world.Outside || !_runs.TryGetValue(done.Process, out var run))
        {
            return;
        }

        if (run.Disk.IsOff)
        {
            run.Machine.CrashAsPlanned(run);
        }
        else if (run.IsOpen)
        {
            Stepped?.Invoke(run);
        }
    }

    /// <summary>Whether the log removes a member. Those who have applied that may all be down.</summary>
    public bool IsRemoved(MemberId id) => _removed.Contains(id);

    public void LookAtMembers()
    {
        foreach (var run in Running)
        {
            // During a replay, the members are ahead of the applied index.
            var asOf = LogIndex.Max(run.Member.AppliedIndex, run.Member.Store.Backend.ConsistentIndex);
            if (asOf >= _membersAsOf && asOf.Value >= (ulong)world.Setup.Members)
            {
                (_membersAsOf, Members) = (asOf, run.Member.Members);
            }
        }
    }

    internal void Begun(MemberRun run) => _runs.Add(run.Process, run);

    internal void Ended(MemberRun run) => _runs.Remove(run.Process);

    internal void OnInterrupting(MemberRun run) => Interrupting?.Invoke(run);

    internal void OnCrashed(Machine machine) => Crashed?.Invoke(machine);

    internal void OnAccessLines(MemberRun run, string lines) => AccessLines?.Invoke(run, lines);

    internal void OnOpened(MemberRun run) => Opened?.Invoke(run);

    internal void OnSending(MemberRun run, Message message) => Sending?.Invoke(run, message);

    internal void OnApplying(MemberRun run, Entry entry)
    {
        if (entry.Type == EntryType.ConfChange && ConfChangeCodec.Read(entry.Data.Span) is { Type: ConfChangeType.RemoveNode } removal)
        {
            _removed.Add(removal.MemberId);
        }

        Applying?.Invoke(run, entry);
    }

    private void Supervise()
    {
        LookAtMembers();
        foreach (var machine in _machines)
        {
            if (Members.FirstOrDefault(member => machine.PeerUrls.Contains(member.PeerUrls[0])) is { } member)
            {
                machine.NoteMember(member.Id);
            }
            else if (Members.Count > 0 && machine.WasMember)
            {
                machine.NoteRemoved();
            }
        }

        world.Outside.After(prng.WildTime(100, 800), "supervisor", Supervise);
    }
}
