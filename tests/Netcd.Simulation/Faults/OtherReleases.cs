using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Waiting;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Machine;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.TestKit.Disk;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Makes members leave behind what other releases of etcd do: the version 2 requests of 3.5, updates that call a learner a
/// voter, the snapshots of 3.6 and 3.7 whose members are newer than their index, and those of 3.8, which have no files and no
/// members. Also spoils checkpoints. Checks that etcd 3.7 would never meet a version 2 request.
/// </summary>
internal sealed class OtherReleases(World world, Prng prng)
{
    private const string SnapshotsPath = "/data/member/snap";
    private const string LogPath = "/data/member/wal";

    private readonly bool _isBeside35 = prng.Percent(15);
    private readonly bool _isBeside38 = prng.Percent(15);
    private readonly bool _hasEtcdHistory = prng.Percent(40);

    // For each process, the end of the log with which it started, and the last version 2 request that it has applied from there.
    private readonly Dictionary<MemberRun, (LogIndex AtStart, LogIndex Last)> _requests = [];

    private readonly List<byte[]> _checkpoints = [];

    /// <summary>Whether only the database has the members of a snapshot.</summary>
    public bool DeletesSnapshotFiles => _isBeside38;

    public void Start()
    {
        world.Cluster.Opened += run => _requests[run] = (run.Member.RaftLog.LastIndex, default);
        world.Cluster.Applying += OnApplying;
        if (_isBeside35)
        {
            PlanPublication();
        }
    }

    public void BeforeStart(SimDisk disk, bool hasDamage)
    {
        if (_hasEtcdHistory && !hasDamage && disk.DirectoryExists(SnapshotsPath))
        {
            ListNewerMembers(disk);
        }

        if (_isBeside35 && disk.FileExists(SnapshotsPath + "/db"))
        {
            MixCheckpoints(disk);
        }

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

    // As a careless copy would: the file is deleted, cut, changed, or replaced with an older one or another member's.
    private void MixCheckpoints(SimDisk disk)
    {
        foreach (var name in disk.List("/data/member").Where(static name => name.EndsWith(".checkpoint", StringComparison.Ordinal)))
        {
            var path = $"/data/member/{name}";
            using (var file = disk.Kill().Open(path, DiskOpenMode.Read))
            {
                _checkpoints.Add(new byte[file.Length]);
                file.Read(0, _checkpoints[^1]);
            }

            if (prng.Percent(50))
            {
                world.Tally.Add("checkpoints spoiled");
                disk.DeleteFile(path);
                if (prng.Pick(_checkpoints).ToArray() is { Length: > 0 } bytes && prng.Percent(80))
                {
                    bytes[prng.Next(bytes.Length)] ^= (byte)(prng.Percent(30) ? 1 << prng.Next(8) : 0);
                    using var file = disk.Open(path, DiskOpenMode.Create);
                    file.Write(0, bytes.AsSpan(0, prng.Percent(20) ? prng.Next(bytes.Length) : bytes.Length));
                }
            }
        }
    }

    private static bool IsVersion2(in Entry entry) => entry is { Type: EntryType.Normal, Data.Span: [0x08, ..] };

    private void OnApplying(MemberRun run, Entry entry)
    {
        if (run.IsUp && IsVersion2(entry) && _requests[run] is var known && entry.Index <= known.AtStart)
        {
            _requests[run] = known with { Last = entry.Index };
        }

        if (_hasEtcdHistory && run.IsUp && run.Member.Leader == run.Member.Id && world.HealedAt is null
            && entry.Type == EntryType.ConfChange && MembershipChange.Read(entry) is ({ Type: ConfChangeType.AddLearnerNode } or { IsPromotion: true }) and var change)
        {
            run.Process.Time.CreateTimer(_ => Update(run, change.Id, change.IsPromotion), null, prng.WildTime(1, 300), Timeout.InfiniteTimeSpan);
        }
    }

    // The basis makes sure that the update changes no URL. An etcd leader also appends one that has crossed a promotion.
    private void Update(MemberRun run, MemberId id, bool isLate)
    {
        var cluster = run.Member.Core.Cluster;
        if (run.IsServing && cluster.TryFind(id, out var member))
        {
            world.Tally.Add(isLate ? "updates that cross a promotion" : "updates as etcd writes them");
            var context = MemberJson.Write(new ClusterMember(id, "", member.PeerUrls, [], IsLearner: isLate));
            _ = run.Member.Intake.ProposeChangeAsync(
                ConfChangeType.UpdateNode, id, context, ChangeBasis.Of(cluster.Configuration, member.PeerUrls), default);
        }
    }

    // As if the snapshot was saved while the log was read again. 3.7 takes the voters from the database too.
    private void ListNewerMembers(SimDisk disk)
    {
        var synced = disk.CrashKeepNothing();
        if (!WriteAheadLog.Exists(synced, LogPath) || Checks.Recovery.NewestSnapshotOn(synced) == LogIndex.Zero
            || new SnapshotDirectory(synced, SnapshotsPath).LoadNewest(WriteAheadLog.ValidSnapshots(synced, LogPath), []) is not { } snapshot
            || DatabaseOutline.Read(synced, SnapshotsPath + "/db") is not { } database || database.ConsistentIndex <= snapshot.Metadata.Index
            || MembershipStore.Read(database) is var view && view.Configuration.Equals(snapshot.Metadata.ConfState))
        {
            return;
        }

        world.Tally.Add("snapshots with newer members");
        view.Version = V2Tree.Read(snapshot.Data, "snapshot").Version;
        var metadata = prng.Percent(50) ? snapshot.Metadata : snapshot.Metadata with { ConfState = view.Configuration };
        var name = $"{metadata.Term.Value:x16}-{metadata.Index.Value:x16}.snap";
        new SnapshotDirectory(synced, SnapshotsPath).Save(new Snapshot(metadata, V2Tree.Write(view)));
        using (var from = synced.Open($"{SnapshotsPath}/{name}", DiskOpenMode.Read))
        using (var to = disk.Open($"{SnapshotsPath}/tmp0", DiskOpenMode.Create))
        {
            var bytes = new byte[from.Length];
            from.Read(0, bytes);
            to.Write(0, bytes);
            to.SyncData();
        }

        disk.Rename($"{SnapshotsPath}/tmp0", $"{SnapshotsPath}/{name}");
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
