using Netcd.Base;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that members defragment by themselves when the rule says so, and only then. It also makes their disks short of room.</summary>
internal sealed class DefragmentChecks(World world, Prng prng)
{
    public const long AmpleBytes = 1L << 40;

    private readonly DefragmentRule? _rule = world.Setup.Options.AutoDefragment;
    private readonly Dictionary<MemberRun, Seen> _seen = [];

    public void Start()
    {
        if (_rule is null)
        {
            return;
        }

        world.Cluster.Opened += run =>
        {
            _seen[run] = new Seen(() => OnStarted(run, _rule), took => OnEnded(run, took)) { IsShortOfRoom = prng.Percent(15) && !run.HasDamage };
            run.Member.Defragmenter.Observe(_seen[run]);
            Note(run);
        };
        world.Cluster.Stepped += Note;
    }

    /// <summary>Waits until each member that the rule applies to has had a turn. Then it takes away the room for more.</summary>
    public async Task FinishAsync()
    {
        var began = world.Now;
        while (world.Cluster.Running.Any(run => _seen.TryGetValue(run, out var seen) && seen.DueSince < began))
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        foreach (var (run, seen) in _seen)
        {
            seen.IsShortOfRoom = true;
            run.Disk.FreeSpaceBytes = run.IsOpen ? 0 : run.Disk.FreeSpaceBytes;
            seen.IsFinished = true;
        }
    }

    public string DescribeUnfinished() => string.Concat(_seen.Where(static one => one.Key.IsOpen && one.Value.DueSince is not null)
        .Select(static one => $"{one.Key.Machine.Name} waits for a defragmentation: {one.Key.Member.Defragmenter.Obstacle}\n"));

    private void Note(MemberRun run)
    {
        var seen = _seen[run];
        var isDue = _rule is { } rule && run.IsServing && !run.Member.State.IsQuarantined && !seen.IsRunning && WhyNot(run, rule) is null && !seen.IsShortOfRoom;
        seen.DueSince = isDue ? seen.DueSince ?? world.Now : null;

        // A member that has found its disk full, or an alarm, lets the leader go first until it looks again.
        seen.WaitsSince = isDue && run.Member.Defragmenter.Obstacle is not (DefragmentObstacle.Disk or DefragmentObstacle.Corrupt) ? seen.WaitsSince ?? world.Now : null;
        seen.LeadsSince = run.Member.Leader == run.Member.Id ? seen.LeadsSince ?? world.Now : null;
        seen.BusySince = run.Member.Defragmenter.State == DefragmentState.Busy ? seen.BusySince ?? world.Now : null;

        // The copy would fit, but the log could not go on.
        if (!seen.IsFinished)
        {
            run.Disk.FreeSpaceBytes = seen.IsShortOfRoom ? world.Setup.Options.Wal.SegmentSizeBytes * 3 : AmpleBytes;
        }
    }

    private string? WhyNot(MemberRun run, DefragmentRule rule)
    {
        var (backend, time) = (run.Member.Store.Backend, run.Process.Time);
        var free = backend.SizeBytes - backend.Space.LiveBytes;
        var (now, from, until) = (time.GetUtcNow().TimeOfDay, rule.Window.From, rule.Window.Until);
        return free < rule.FreeBytes || 100 * free / backend.SizeBytes < rule.FreePercent ? "with too few free pages"
            : _seen[run].EndedAt is { } ended && time.GetElapsedTime(ended) < rule.Interval ? "too soon after the last time"
            : from != until && (now >= from) == (now >= until) == (from < until) ? "outside the window"
            : null;
    }

    private void OnStarted(MemberRun run, DefragmentRule rule)
    {
        var (seen, name) = (_seen[run], run.Machine.Name);
        if (!run.IsUp)
        {
            return;
        }

        world.Tally.Add("defragmentations by the rule");
        if ((WhyNot(run, rule) ?? (seen is { IsShortOfRoom: true, IsFinished: false } ? "without room" : null)) is { } fault)
        {
            world.Fail("auto-defrag", $"{name} begins {fault}");
        }

        var others = _seen.Where(one => one.Key != run && one.Key is { IsUp: true, IsOpen: true }
            && !world.Cluster.IsRemoved(one.Key.Member.Id) && !world.Cluster.IsRemoved(run.Member.Id));
        foreach (var (other, state) in others)
        {
            if (state.IsRunning)
            {
                world.Fail("auto-defrag", $"{name} begins while {other.Machine.Name} defragments");
            }
            else if (seen.LeadsSince < seen.BusySince && state.WaitsSince < seen.BusySince && WhyNot(other, rule) is null)
            {
                world.Fail("auto-defrag", $"the leader {name} begins before {other.Machine.Name}");
            }
        }

        (seen.IsRunning, seen.DueSince, seen.WaitsSince) = (true, null, null);
    }

    private void OnEnded(MemberRun run, TimeSpan? took)
    {
        (_seen[run].IsRunning, _seen[run].EndedAt) = (false, run.Process.Time.GetTimestamp());
        world.Tally.Add("failed defragmentations by the rule", took is null ? 1 : 0);
    }

    private sealed class Seen(Action started, Action<TimeSpan?> ended) : IDefragmentObserver
    {
        public bool IsShortOfRoom { get; set; }

        public bool IsFinished { get; set; }

        public bool IsRunning { get; set; }

        /// <summary>By the member's clock.</summary>
        public long? EndedAt { get; set; }

        public TimeSpan? DueSince { get; set; }

        public TimeSpan? WaitsSince { get; set; }

        public TimeSpan? LeadsSince { get; set; }

        /// <summary>A member becomes busy before it asks the others.</summary>
        public TimeSpan? BusySince { get; set; }

        public void Started() => started();

        public void Ended(TimeSpan? took) => ended(took);
    }
}
