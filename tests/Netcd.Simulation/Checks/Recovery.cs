using System.Globalization;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>What must hold after each start, so that the next crash or election does no harm either.</summary>
internal sealed class Recovery(World world)
{
    private const string SnapshotsPath = "/data/member/snap";

    private readonly Dictionary<Machine, LogIndex> _lastChanges = [];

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

        // A later start may choose any of these files. Their names are "term-index.snap".
        foreach (var file in run.Disk.Kill().List(SnapshotsPath))
        {
            if (file.Split('-', '.') is [_, var index, "snap"] && ulong.Parse(index, NumberStyles.HexNumber, CultureInfo.InvariantCulture) > stored.Value)
            {
                world.Fail("recovery", $"{name} keeps the snapshot {file}, but its database ends with entry {stored}");
            }
        }
    }
}
