using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// An older etcd ends on the entries from before a downgrade. So a snapshot must cover them before the operator may swap the program:
/// when a member lowers its storage version, and when it begins to serve.
/// </summary>
internal sealed class DowngradeCheck(World world, EtcdModel model)
{
    // The entries that have lowered the cluster version.
    private readonly SortedSet<LogIndex> _lowerings = [];
    private readonly Dictionary<MemberRun, LogIndex> _storedAtStart = [];
    private readonly Dictionary<MemberRun, string> _storageVersions = [];

    /// <summary>The model must get each entry before this check does.</summary>
    public void Start()
    {
        world.Cluster.Opened += run => _storedAtStart[run] = run.Member.Store.Backend.ConsistentIndex;
        world.Cluster.Applying += OnApplying;
        world.Cluster.Stepped += AfterStep;
    }

    private static bool IsLower(string version, string? than) => string.CompareOrdinal(version, than) < 0;

    private void OnApplying(MemberRun run, Entry entry)
    {
        var index = (int)entry.Index.Value;
        if (index > model.Index || !IsLower(model[index].Members.Version, model[index - 1].Members.Version))
        {
            return;
        }

        // A new cluster has version 3.0 until its leader has reached all members, and that entry may come late.
        var version = model[index].Members.Version;
        if (version != "3.0.0" && !model.AnySince(0, moment => moment.DowngradeTarget == version))
        {
            world.Fail("downgrade", $"entry {index} lowers the cluster version to {version}, but nobody has asked for that");
        }

        world.Tally.Add("cluster versions lowered", _lowerings.Add(entry.Index) ? 1 : 0);
        world.Landmarks.Reach(run, Landmarks.VersionLowered);
    }

    private void AfterStep(MemberRun run)
    {
        if (run.IsServing && _storedAtStart.Remove(run, out var stored))
        {
            RequireSnapshot(run, stored, "serves");
        }

        if (_lowerings.Count == 0 || run.HasDamage)
        {
            return;
        }

        var version = run.Member.StorageVersion;
        if (IsLower(version, _storageVersions.GetValueOrDefault(run)))
        {
            world.Tally.Add("storage versions lowered");
            RequireSnapshot(run, run.Member.Store.Backend.ConsistentIndex, $"shows storage version {version}");
        }

        _storageVersions[run] = version;
    }

    private void RequireSnapshot(MemberRun run, LogIndex stored, string claim)
    {
        if (_lowerings.LastOrDefault(index => index <= stored) is var lowering && lowering > run.Machine.Log.Snapshot)
        {
            world.Fail("downgrade", $"{run.Machine.Name} {claim}, but no snapshot covers entry {lowering}, which has lowered the cluster version");
        }
    }
}
