using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Messages;
using Netcd.Server.Apply;
using Netcd.Server.Waiting;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Makes members leave behind what other releases of etcd do: the version 2 requests of 3.5, and the snapshots of 3.8, which
/// have no files and no members. Checks that etcd 3.7 would never meet such a request.
/// </summary>
internal sealed class OtherReleases(World world, Prng prng)
{
    private const string SnapshotsPath = "/data/member/snap";
    private const string LogPath = "/data/member/wal";

    private readonly bool _isBeside35 = prng.Percent(15);
    private readonly bool _isBeside38 = prng.Percent(15);

    // For each process, the end of the log with which it started, and the last version 2 request that it has applied from there.
    private readonly Dictionary<MemberRun, (LogIndex AtStart, LogIndex Last)> _requests = [];

    public void Start()
    {
        world.Cluster.Opened += run => _requests[run] = (run.Member.RaftLog.LastIndex, default);
        world.Cluster.Applying += OnApplying;
        if (_isBeside35)
        {
            PlanPublication();
        }
    }

    public void BeforeStart(SimDisk disk)
    {
        if (_isBeside38 && prng.Percent(60) && disk.DirectoryExists(SnapshotsPath))
        {
            foreach (var name in disk.List(SnapshotsPath).Where(static name => name.EndsWith(".snap", StringComparison.Ordinal)))
            {
                world.Tally.Add("snapshot files deleted");
                disk.DeleteFile($"{SnapshotsPath}/{name}");
            }
        }
    }

    public Message AsSent(Message snapshot) =>
        _isBeside38 && snapshot.Snapshot is { } whole ? snapshot with { Snapshot = new Snapshot(whole.Metadata, default) } : snapshot;

    /// <summary>From now on the operator may swap the program.</summary>
    public void CheckServing(MemberRun run)
    {
        if (_requests[run].Last is var last && last > LogIndex.Zero
            && WriteAheadLog.ValidSnapshots(run.Disk.CrashKeepNothing(), LogPath) is var records
            && (records.Count == 0 || records[^1].Index < last))
        {
            world.Fail("releases", $"{run.Machine.Name} serves, but no snapshot covers the version 2 request in entry {last}");
        }
    }

    private static bool IsVersion2(in Entry entry) => entry is { Type: EntryType.Normal, Data.Span: [0x08, ..] };

    private void OnApplying(MemberRun run, Entry entry)
    {
        if (run.IsUp && IsVersion2(entry) && _requests[run] is var known && entry.Index <= known.AtStart)
        {
            _requests[run] = known with { Last = entry.Index };
        }
    }

    private void PlanPublication() => world.Outside.After(prng.WildTime(50, 4000), "look", () =>
    {
        if (world.HealedAt is not null)
        {
            return;
        }

        if (prng.Pick(world.Cluster.Machines).Run is { IsUp: true, IsServing: true } run)
        {
            run.Process.Post("main", () => Publish(run));
        }

        PlanPublication();
    });

    private void Publish(MemberRun run)
    {
        if (run.IsServing)
        {
            var id = run.Member.NextRequestId();
            world.Tally.Add("version 2 requests");
            run.Member.Propose(id, (V2Request.OfAttributes(id, run.Member.Core.Self) with { Value = Marked(run) }).Encode(), new TaskWaiter());
        }
    }

    // The space tells the check of the log that no member has written this by itself.
    private static byte[] Marked(MemberRun run) => [.. V2Request.OfAttributes(0, run.Member.Core.Self).Value.Span, (byte)' '];
}
