using Netcd.Base.Records;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Directory.Boot;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Tests.Boot;

public sealed class StartingPointTests
{
    private const string Log = "/data/member/wal", Folder = "/data/member/snap";

    [Fact]
    public void A_file_that_the_log_does_not_confirm_hides_no_snapshot_without_a_file()
    {
        using var cluster = TestCluster.Found(1, options => options with
        {
            SnapshotCount = 15,
            SnapshotIntervalMin = TimeSpan.Zero,
            Wal = new WalOptions { SegmentSizeBytes = 8192, ZeroAheadBytes = 2048, ZeroNextBytes = 4096 },
        });
        for (var i = 0; i < 22; i++)
        {
            cluster.Put(0, "k", new string('v', i < 17 ? 1 : 6000));
            cluster.Settle();
        }

        // etcd 3.8 writes no files. The first start writes one, and a crash comes before the log's record.
        var (disk, last) = (cluster.DiskOf(0).Kill(), cluster[0].Member.RaftLog.LastIndex);
        var recorded = WriteAheadLog.ValidSnapshots(disk, Log)[^1];
        disk.List(Folder).Where(static name => name.EndsWith(".snap", StringComparison.Ordinal)).ToList().ForEach(name => disk.DeleteFile($"{Folder}/{name}"));
        var snapshots = new SnapshotDirectory(disk, Folder);
        snapshots.Save(new Snapshot(new SnapshotMetadata(last, recorded.Term, recorded.ConfState!), "{}"u8.ToArray()));

        var start = StartingPoint.Find(disk, Log, Folder + "/db", snapshots, static _ => { });

        Assert.InRange(recorded.Index.Value, 15UL, last.Value - 3);
        Assert.Equal((recorded.Index, true), (start.Snapshot.Metadata.Index, start.LacksFile));
    }
}
