using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Loops.Leading;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>A leader whose disk hangs gives up the lead, a leader with a quick disk keeps it, and priorities win in the end.</summary>
internal sealed class HandOverChecks(World world)
{
    private static readonly TimeSpan OutrunMax = TimeSpan.FromSeconds(2.5);

    // Followers that take longer to commit may have slow disks themselves.
    private static readonly TimeSpan CommitWaitMax = TimeSpan.FromMilliseconds(150);

    // A hand-over needs entries that reach the leader's disk at least 5 ms late.
    private static readonly TimeSpan LagMin = TimeSpan.FromMilliseconds(4);

    private readonly Dictionary<MemberRun, Seen> _seen = [];

    public static int DiskHandOvers(MemberRun run) =>
        run.Member.HandOver.Counts[(int)HandOverReason.SlowDisk] + run.Member.HandOver.Counts[(int)HandOverReason.HungDisk];

    public void Start() => world.Cluster.Stepped += AfterStep;

    /// <summary>Whether no voter that is ready to lead has a higher priority than the leader.</summary>
    public bool IsBestLeading() => Unpreferred() is null;

    public string DescribeUnfinished() =>
        Unpreferred() is { } leader ? $"{leader.Machine.Name} leads, although a voter has a higher priority\n" : "";

    private MemberRun? Unpreferred() => world.Cluster.Running.FirstOrDefault(leader => leader.Member.Leader == leader.Member.Id
        && world.Cluster.Running.Any(other => leader.Member.Core.Cluster.Configuration.Voters.Contains(other.Member.Id)
            && other.Member.PeerService.Leading.Standing is { Declines: false } standing
            && standing.Priority > leader.Member.Core.Options.LeaderPriority));

    private void AfterStep(MemberRun run)
    {
        var seen = _seen.TryGetValue(run, out var known) ? known : _seen[run] = new Seen();
        var (node, handOvers) = (run.Member.RaftLoop.Node, DiskHandOvers(run));
        seen.HasLagged |= world.Now - seen.BehindSince >= LagMin;
        seen.BehindSince = node.Role == RaftRole.Leader && node.FurthestMatch() > node.DurableIndex ? seen.BehindSince ?? world.Now : null;
        if (handOvers > seen.HandOvers)
        {
            world.Tally.Add("hand-overs because of the disk");
            if (!seen.HasLagged)
            {
                world.Fail("hand-over", $"{run.Machine.Name} hands over, although its disk was never behind its followers");
            }
        }

        seen.UncommittedSince = node.CommitIndex == node.LastIndex ? null
            : node.CommitIndex > seen.Commit ? world.Now
            : seen.UncommittedSince ?? world.Now;

        // A leader that stops or is in quarantine counts its attempts under that reason, also if its disk hangs.
        var attempts = handOvers + run.Member.HandOver.Counts[(int)HandOverReason.Stop]
            + run.Member.HandOver.Counts[(int)HandOverReason.Quarantine];

        // A write of the commit index alone also shows that the disk does not hang.
        var written = (node.DurableIndex, run.Member.RaftLoop.Writes.Loop.Completed);
        if (seen.BehindSince is null || written != seen.Written || attempts > seen.Attempts
            || world.Now - seen.UncommittedSince > CommitWaitMax || !CanAct(run))
        {
            seen.OutrunSince = world.Now;
        }

        (seen.Commit, seen.Written, seen.HandOvers, seen.Attempts) = (node.CommitIndex, written, handOvers, attempts);
        if (world.Now - seen.OutrunSince > OutrunMax && run.Process.PausedUntil <= seen.OutrunSince)
        {
            world.Fail("hand-over", $"{run.Machine.Name} still leads, although only its followers have written since {seen.OutrunSince}");
        }
    }

    // Whether the raft loop gets its ticks in time.
    private static bool CanAct(MemberRun run) => !run.Member.RaftLoop.Stall.IsWriting && run.Process.SlowTurnLeft("raft") <= CommitWaitMax
        && run.Process.Pace.Stall <= CommitWaitMax && run.Process.Pace.SlowTurns.GetValueOrDefault("raft") <= CommitWaitMax;

    private sealed class Seen
    {
        public LogIndex Commit { get; set; }

        public (LogIndex Durable, long Writes) Written { get; set; }

        public int HandOvers { get; set; }

        public int Attempts { get; set; }

        public bool HasLagged { get; set; }

        /// <summary>Since when entries have waited, and none was committed.</summary>
        public TimeSpan? UncommittedSince { get; set; }

        public TimeSpan? BehindSince { get; set; }

        /// <summary>Since when the followers have committed each entry quickly, and this leader has written nothing.</summary>
        public TimeSpan OutrunSince { get; set; }
    }
}
