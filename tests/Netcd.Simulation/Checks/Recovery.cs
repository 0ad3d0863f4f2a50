using System.Globalization;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Simulation.Cluster;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Checks;

/// <summary>What must hold after each start, so that the next crash or election does no harm either.</summary>
internal sealed class Recovery(World world)
{
    private const string SnapshotsPath = "/data/member/snap";

    private readonly Dictionary<Machine, LogIndex> _lastChanges = [];

    /// <summary>The highest index in the name of a snapshot file; zero if there is none.</summary>
    public static LogIndex NewestSnapshotOn(SimDisk disk) => new(disk.List(SnapshotsPath).Max(static file =>
        file.Split('-', '.') is [_, var index, "snap"] ? ulong.Parse(index, NumberStyles.HexNumber, CultureInfo.InvariantCulture) : 0));

    public void BeforeEntry(MemberRun run, Entry entry)
    {
        if (entry.Type != EntryType.Normal && run.IsUp)
        {
            _lastChanges[run.Machine] = LogIndex.Max(entry.Index, _lastChanges.GetValueOrDefault(run.Machine));
        }
    }

    public void AtStart(MemberRun run)
    {
        var (name, stored) = (run.Machine.Name, run.Member.Store.Backend.ConsistentIndex);

        // Otherwise it may wait for the vote of a member that it has sent away.
        var committed = LogIndex.Max(run.Member.CommittedIndex, stored);
        if (_lastChanges.GetValueOrDefault(run.Machine) is var change && change > committed)
        {
            world.Fail("recovery", $"{name} has applied the change of members in entry {change}, but starts with commit index {committed}");
        }

        // A later start may choose any of the files.
        if (NewestSnapshotOn(run.Disk.Kill()) is var newest && newest > stored)
        {
            world.Fail("recovery", $"{name} keeps the file of snapshot {newest}, but its database ends with entry {stored}");
        }
    }
}
