using System.Text;
using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Watch;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Cluster;

/// <summary>
/// Followers that need entries which the leader no longer has get its database, while all members keep working.
/// </summary>
public sealed class FollowerSnapshotTests
{
    private const int Many = 400;

    [Fact]
    public void A_follower_far_behind_gets_a_snapshot_and_continues()
    {
        using var cluster = TestCluster.Found(3, Small);
        var laggard = LeaveBehind(cluster);
        Assert.True(cluster[laggard].Member.AppliedIndex < cluster[cluster.Leader].Member.AppliedIndex - 100);
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal($"v{Many - 1}", cluster[laggard].Get($"k{(Many - 1) % 50}"));
        Assert.Equal(3, cluster[laggard].Member.Members.Count);

        Put(cluster, 20);
        cluster.UntilEqual();
        foreach (var disk in new[] { cluster.DiskOf(laggard), cluster.DiskOf(laggard).Kill() })
        {
            cluster.Stop(laggard);
            cluster.Start(laggard, disk);
            cluster.UntilEqual();
        }

        Put(cluster, 5);
        cluster.UntilEqual();
    }

    [Theory]
    [InlineData(1_000, 0)]
    [InlineData(5, 1_000)]
    public void A_follower_gets_entries_as_long_as_the_leader_still_has_them(ulong inMemory, ulong onDisk)
    {
        var snapshots = 0;
        using var cluster = TestCluster.Found(3, options => Small(options) with
        {
            SnapshotCatchUpEntries = inMemory,
            CatchUpEntriesOnDisk = onDisk,
        });
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        LeaveBehind(cluster);
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal(0, snapshots);
    }

    // The power cut takes the last commit index out of the log, and leaves that entry in the database. No quorum can
    // commit it again before the snapshots have arrived.
    [Fact]
    public void A_leader_after_a_power_cut_sends_the_snapshots_that_its_quorum_needs()
    {
        using var cluster = TestCluster.Found(5, Small);
        var leader = cluster.Leader;
        var others = Enumerable.Range(0, 5).Where(member => member != leader).ToArray();
        Array.ForEach(others[..2], cluster.Stop);
        Put(cluster, Many);
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(Refusal.None, cluster.Put(leader, "last", "x").Refusal);
        cluster.Pass(TimeSpan.FromSeconds(10));
        var disk = cluster.DiskOf(leader).CrashKeepNothing();
        Array.ForEach([.. others[2..], leader], cluster.Stop);
        var stored = DatabaseOutline.Read(disk, "/data/member/snap/db")?.ConsistentIndex;
        WriteAheadLog.ValidSnapshots(disk, "/data/member/wal", LogIndex.Zero, out var commit);
        Assert.Equal(commit.Next, stored);

        cluster.Start(leader, disk);
        Array.ForEach(others[..2], member => cluster.Start(member));

        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        cluster.UntilEqual();
        Assert.Equal("x", cluster[others[0]].Get("last"));
    }

    // The log is too short for a snapshot of its own, and nobody writes any more.
    [Fact]
    public void A_follower_gets_a_snapshot_if_the_leader_cannot_read_the_first_entries_of_its_log()
    {
        using var cluster = TestCluster.Found(3, static options => options with { RaftLogBytesMax = 2048 });
        var laggard = cluster.Follower;
        Isolate(cluster, laggard);
        Put(cluster, 20, value: new string('v', 1000));
        cluster.Pass(TimeSpan.FromSeconds(5));
        var disk = cluster.DiskOf(cluster.Leader);
        disk.FailCall(SimCall.Read, 1, error: 5);

        cluster.Network.Heal();

        cluster.UntilEqual();
        Assert.Equal(1, disk.Failures);
    }

    // In the meantime, sixteen times as much is written as the leader keeps in memory.
    [Fact]
    public void Two_followers_need_one_snapshot_each_however_much_is_written_while_they_arrive()
    {
        var snapshots = 0;
        using var cluster = TestCluster.Found(5, options => Small(options) with
        {
            RaftLogBytesMax = 16 * 1024,
            Wal = new WalOptions { SegmentSizeBytes = 64 * 1024, ZeroAheadBytes = 4096, ZeroNextBytes = 8192 },
            WalFilesMax = 2,
        });
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        var leader = cluster.Leader;
        Isolate(cluster, (leader + 1) % 5);
        Isolate(cluster, (leader + 2) % 5);
        Put(cluster, Many);
        var transport = cluster.TransportOf(leader);
        transport.IsSlow = true;
        cluster.Network.Heal();
        cluster.Until(() => transport.Slow.Count == 2);
        Put(cluster, 256, value: new string('v', 1024));
        Assert.Equal(leader, cluster.Leader);
        transport.DeliverSnapshots();
        cluster.UntilEqual();
        Assert.Equal(2, snapshots);
    }

    [Fact]
    public void Readers_of_the_old_database_finish_and_watchers_get_every_change()
    {
        using var cluster = TestCluster.Found(3, Small);
        Put(cluster, 10);
        cluster.UntilEqual();
        var laggard = cluster.Follower;
        var sink = new RecordingSink();
        var stream = cluster[laggard].Member.Watchers.OpenStream(sink);
        stream.Create(new WatchRequest { Key = "k"u8.ToArray(), RangeEnd = "l"u8.ToArray(), StartRevision = 2 });
        cluster.Until(() => sink.Revisions.Count == 10);
        Isolate(cluster, laggard);
        Assert.Equal(
            StoreStatus.Ok,
            cluster[laggard].Member.Store.Range(new RangeQuery { Key = "k3"u8.ToArray() }, out var selection));
        Assert.NotNull(selection);

        Put(cluster, Many, from: 10);
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal("v3", Encoding.UTF8.GetString(selection.KeyValueAt(0).Value));
        selection.Release();
        cluster.Until(() => sink.Revisions.Count >= Many);
        Assert.Equal(Enumerable.Range(2, Many).Select(revision => (long)revision), sink.Revisions);
        stream.Close();
    }

    // After a slow snapshot, the member may be far behind again. Its clients would time out.
    [Fact]
    public void A_member_whose_publication_a_snapshot_covers_publishes_again_at_once_and_serves_only_after_that()
    {
        using var cluster = TestCluster.Found(3, Small);
        var laggard = LeaveBehind(cluster);
        var id = cluster[laggard].Member.Id;
        cluster.Restart(laggard, cluster.DiskOf(laggard).Kill());

        // The member never sees its own proposal applied, as if the snapshot had been made after it.
        var (hasSnapshot, proposals, isBehind) = (false, 0, true);
        cluster.Network.Filter = message =>
        {
            hasSnapshot |= message.Type == MessageType.Snap;
            proposals += hasSnapshot && message.Type == MessageType.Prop && message.From == id ? 1 : 0;
            return hasSnapshot ? !(isBehind && message.Type == MessageType.App && message.To == id) : message.Type != MessageType.Prop;
        };
        cluster.Network.Heal();
        cluster.Until(() => cluster[laggard].Member.AppliedIndex.Value >= Many);
        cluster.Settle();
        Assert.False(cluster[laggard].Member.Ready.IsCompleted);
        Assert.InRange(proposals, 1, 2);

        isBehind = false;
        cluster.Until(() => cluster[laggard].Member.Ready.IsCompletedSuccessfully);
    }

    // Members that ran while both alarms were raised obey only the last one, which refuses puts but not deletions.
    [Fact]
    public void A_follower_that_gets_a_snapshot_makes_the_same_checks_as_the_others()
    {
        var snapshots = 0;
        using var cluster = new TestCluster(3, Small) { ProgramVersion = "3.5.30" };
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        cluster.Until(() => cluster.Running.All(
            member => MetaBucket.ReadOldestEtcd(member.Member.Store.Backend) == 3_005_030));
        Put(cluster, 1);
        var laggard = cluster.Follower;
        Isolate(cluster, laggard);
        var leader = cluster[cluster.Leader];
        foreach (var alarm in new[] { AlarmType.Corrupt, AlarmType.NoSpace })
        {
            var raise = Messages.Of((1, (int)AlarmAction.Activate), (2, 1), (3, (int)alarm));
            cluster.Until(leader.Ask(InternalRequestKind.Alarm, raise));
        }

        for (var i = 0; i < Many; i++)
        {
            leader.Ask(InternalRequestKind.DeleteRange, Messages.Of((1, "none")));
        }

        cluster.Settle();
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal(1, snapshots);
        Assert.Equal(Refusal.NoSpace, cluster.Put(cluster.Leader, "k1", "v").Refusal);
        var delete = leader.Ask(InternalRequestKind.DeleteRange, Messages.Of((1, "k0")));
        Assert.Equal(Refusal.None, cluster.Until(delete).Refusal);
        cluster.UntilEqual();
        Assert.Null(cluster[laggard].Get("k0"));
    }

    // A netcd leader's database may say that the last etcd is gone. An etcd leader's says nothing, or is outdated.
    [Theory]
    [InlineData(null,      "old",     3_005_030)]
    [InlineData(0,         "old",     3_005_030)]
    [InlineData(3_005_016, "old",     3_005_030)]
    [InlineData(0,         "foreign", 3_005_030)]
    [InlineData(0,         "missed",  0)]
    [InlineData(3_005_033, "missed",  3_005_033)]
    public void A_follower_keeps_the_oldest_release_unless_the_snapshot_has_news(
        int? said, string entry, uint expected)
    {
        using var cluster = new TestCluster(3, Small) { ProgramVersion = "3.5.30" };
        cluster.Until(() => cluster.Running.All(
            member => MetaBucket.ReadOldestEtcd(member.Member.Store.Backend) == 3_005_030));
        var laggard = LeaveBehind(cluster);
        var id = cluster[laggard].Member.Id;
        var backend = cluster[cluster.Leader].Member.Store.Backend;
        using (backend.EnterWrite())
        {
            var index = entry == "missed" ? backend.ConsistentIndex : new LogIndex(entry == "old" ? 1UL : 1_000_000);
            MetaBucket.WriteOldestEtcd(backend, (uint)(said ?? 0), index);
            if (said is null)
            {
                backend.Delete(BucketId.Meta, "netcdOldestEtcdIndex"u8);
                backend.Delete(BucketId.Meta, "netcdOldestEtcd"u8);
            }
        }

        // The follower cannot announce the release again.
        cluster.Network.Filter = message => message.Type != MessageType.Prop || message.From != id;
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal(expected, MetaBucket.ReadOldestEtcd(cluster[laggard].Member.Store.Backend));
    }

    [Fact]
    public void A_damaged_database_is_refused_and_the_member_keeps_running()
    {
        using var cluster = TestCluster.Found(3, Small);
        var laggard = LeaveBehind(cluster);
        cluster.TransportOf(cluster.Leader).Damage = 3;
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal(0, cluster.TransportOf(cluster.Leader).Damage);
        Assert.DoesNotContain(
            cluster.DiskOf(laggard).List("/data/member/snap"),
            name => name.StartsWith("tmp", StringComparison.Ordinal));
    }

    internal static MemberOptions Small(MemberOptions options) => options with
    {
        SnapshotCount = 50,
        SnapshotIntervalMin = TimeSpan.Zero,
        SnapshotCatchUpEntries = 5,
    };

    internal static int LeaveBehind(TestCluster cluster)
    {
        var laggard = cluster.Follower;
        Isolate(cluster, laggard);
        Put(cluster, Many);
        return laggard;
    }

    internal static void Put(TestCluster cluster, int count, int from = 0, string value = "v")
    {
        for (var i = from; i < count; i++)
        {
            var put = cluster.Put(cluster.Leader, $"k{i % 50}", $"{value}{i}");
            Assert.Equal(Refusal.None, put.Refusal);
        }
    }

    /// <summary>Isolates a member, and waits until the leader notices that it accepts no entries.</summary>
    internal static void Isolate(TestCluster cluster, int member)
    {
        cluster.Network.Isolate(cluster[member].Member.Id, cluster.Running.Select(other => other.Member.Id));
        var end = cluster.Time.GetTimestamp() + (cluster.Time.TimestampFrequency / 2);
        cluster.Until(() => cluster.Time.GetTimestamp() >= end);
    }
}
