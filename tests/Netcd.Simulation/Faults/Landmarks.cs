using Netcd.Base.TestBuilds;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Tells when a member is at a point that lasts too briefly for random times to meet it. Faults strike there, and
/// clients hurry there. Most of the points are failpoints.
/// </summary>
internal sealed class Landmarks(World world)
{
    /// <summary>A member applies the first entry of a leader.</summary>
    public const string NewTerm = "newTerm";

    /// <summary>A member has been sent a snapshot, and Raft has not seen it yet.</summary>
    public const string SnapshotArrives = "snapshotArrives";

    /// <summary>A member applies an entry that lowers the cluster version, and is about to save a snapshot.</summary>
    public const string VersionLowered = "versionLowered";

    /// <summary>A fault begins.</summary>
    public const string Fault = "fault";

    /// <summary>Called in the middle of a member's step, so it must not call the member.</summary>
    public event Action<MemberRun, string>? Reached;

    public void Start()
    {
        Failpoint.Reached = name => Reach(world.Cluster.RunOf(world.Scheduler.Current?.Process), name);
        world.Cluster.Applying += (run, entry) => Reach(entry.Data.IsEmpty ? run : null, NewTerm);
    }

    public void Reach(MemberRun? run, string name)
    {
        if (run is { IsUp: true })
        {
            Reached?.Invoke(run, name);
        }
    }
}
