using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;

namespace Netcd.Server.Jobs.Defragmenting;

/// <summary>
/// Lets one member of a cluster defragment at a time. Nothing is written to the log, and no clock is trusted.
/// </summary>
/// <remarks>
/// A member first becomes busy, then asks all others, and goes on only if none of them is busy. It stays busy until it
/// has finished. Of two members that overlap, the one that became busy later therefore finds the other busy.
/// Between the two steps it makes a linearizable read. So it knows every member that had started before it became
/// busy, and those that start later find it busy.
/// </remarks>
internal sealed class DefragmentTurns(ILeaderHost host, RequestIntake intake, PeerPrograms peers)
{
    private int _holds;

    /// <summary>Thread safe.</summary>
    internal bool IsBusy => Volatile.Read(ref _holds) > 0;

    /// <summary>Makes this member busy until <see cref="Release"/>. Returns false if it already was.</summary>
    internal bool Hold() => Interlocked.Increment(ref _holds) == 1;

    internal void Release() => Interlocked.Decrement(ref _holds);

    /// <summary>Returns what keeps this member from going on, and the member that causes it.</summary>
    internal async Task<(DefragmentObstacle Obstacle, MemberId Other)> AskAsync()
    {
        Invariant.Check(IsBusy, $"a member asks for a turn before it is busy");
        if (await intake.ReadIndexAsync() != Refusal.None)
        {
            return (DefragmentObstacle.Quorum, MemberId.None);
        }

        var states = await peers.DefragmentStatesAsync();
        var leads = host.Leader == host.Id;
        var obstacle = (DefragmentObstacle.None, MemberId.None);
        foreach (var (other, state) in states)
        {
            if (state is null)
            {
                return (DefragmentObstacle.Unreachable, other);
            }

            if (state == DefragmentState.Busy || (leads && state == DefragmentState.Waiting))
            {
                obstacle = (DefragmentObstacle.Turn, other);
            }
        }

        return obstacle;
    }
}

/// <summary>Why a member does not defragment, although its file meets the rule.</summary>
public enum DefragmentObstacle
{
    None,

    /// <summary>The last defragmentation by the rule was too recent.</summary>
    Interval,
    Window,

    /// <summary>The disk has no room for the copy.</summary>
    Disk,

    /// <summary>The CORRUPT alarm is raised, and the file is evidence.</summary>
    Corrupt,

    /// <summary>A linearizable read has failed.</summary>
    Quorum,

    /// <summary>A member does not answer, so it may be defragmenting.</summary>
    Unreachable,

    /// <summary>Another member is defragmenting, or goes first.</summary>
    Turn,
}
