using System.Text;
using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Server.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Watch;
using Netcd.Wal;

namespace Netcd.Server.Tests.Cluster;

/// <summary>
/// Followers that need entries which the leader no longer has get its database, while all members keep working.
/// </summary>
public sealed class FollowerSnapshotTests
{
    private const int Many = 400;

    [Fact]
    public async Task A_follower_far_behind_gets_a_snapshot_and_continues()
    {
        using var cluster = await TestCluster.StartAsync(3, Small);
        var laggard = await LeaveBehindAsync(cluster);
        Assert.True(cluster[laggard].Member.AppliedIndex < cluster[cluster.Leader].Member.AppliedIndex - 100);
        cluster.Network.Heal();
        await cluster.UntilEqualAsync();
        Assert.Equal($"v{Many - 1}", cluster[laggard].Get($"k{(Many - 1) % 50}"));
        Assert.Equal(3, cluster[laggard].Member.Members.Count);

        await PutAsync(cluster, 20);
        await cluster.UntilEqualAsync();
        foreach (var disk in new[] { cluster.DiskOf(laggard), cluster.DiskOf(laggard).Kill() })
        {
            cluster.Stop(laggard);
            cluster.Start(laggard, disk);
            await cluster.UntilEqualAsync();
        }

        await PutAsync(cluster, 5);
        await cluster.UntilEqualAsync();
    }

    [Theory]
    [InlineData(1_000, 0)]
    [InlineData(5, 1_000)]
    public async Task A_follower_gets_entries_as_long_as_the_leader_still_has_them(ulong inMemory, ulong onDisk)
    {
        var snapshots = 0;
        using var cluster = await TestCluster.StartAsync(3, options => Small(options) with
        {
            SnapshotCatchUpEntries = inMemory,
            CatchUpEntriesOnDisk = onDisk,
        });
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        await LeaveBehindAsync(cluster);
        cluster.Network.Heal();
        await cluster.UntilEqualAsync();
        Assert.Equal(0, snapshots);
    }

    // In the meantime, sixteen times as much is written as the leader keeps in memory.
    [Fact]
    public async Task Two_followers_need_one_snapshot_each_however_much_is_written_while_they_arrive()
    {
        var snapshots = 0;
        using var cluster = await TestCluster.StartAsync(5, options => Small(options) with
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
        await IsolateAsync(cluster, (leader + 1) % 5);
        await IsolateAsync(cluster, (leader + 2) % 5);
        await PutAsync(cluster, Many);
        var transport = cluster.TransportOf(leader);
        transport.IsSlow = true;
        cluster.Network.Heal();
        await cluster.UntilAsync(() => transport.Slow.Count == 2);
        await PutAsync(cluster, 256, value: new string('v', 1024));
        Assert.Equal(leader, cluster.Leader);
        transport.DeliverSnapshots();
        await cluster.UntilEqualAsync();
        Assert.Equal(2, snapshots);
    }

    [Fact]
    public async Task Readers_of_the_old_database_finish_and_watchers_get_every_change()
    {
        using var cluster = await TestCluster.StartAsync(3, Small);
        await PutAsync(cluster, 10);
        await cluster.UntilEqualAsync();
        var laggard = cluster.Follower;
        var sink = new RecordingSink();
        var stream = cluster[laggard].Member.Watchers.OpenStream(sink);
        stream.Create(new WatchRequest { Key = "k"u8.ToArray(), RangeEnd = "l"u8.ToArray(), StartRevision = 2 });
        await cluster.UntilAsync(() => sink.Revisions.Count == 10);
        await IsolateAsync(cluster, laggard);
        Assert.Equal(
            StoreStatus.Ok,
            cluster[laggard].Member.Store.Range(new RangeQuery { Key = "k3"u8.ToArray() }, out var selection));
        Assert.NotNull(selection);

        await PutAsync(cluster, Many, from: 10);
        cluster.Network.Heal();
        await cluster.UntilEqualAsync();
        Assert.Equal("v3", Encoding.UTF8.GetString(selection.KeyValueAt(0).Value));
        selection.Release();
        await cluster.UntilAsync(() => sink.Revisions.Count >= Many);
        Assert.Equal(Enumerable.Range(2, Many).Select(revision => (long)revision), sink.Revisions);
        stream.Close();
    }

    [Fact]
    public async Task A_member_serves_clients_once_a_snapshot_shows_that_it_was_published()
    {
        using var cluster = await TestCluster.StartAsync(3, Small);
        var laggard = await LeaveBehindAsync(cluster);
        var id = cluster[laggard].Member.Id;
        cluster.Restart(laggard, cluster.DiskOf(laggard).Kill());

        // The member never sees its own proposal applied, as if the snapshot had been made after it.
        cluster.Network.Filter = message => message.Type != MessageType.Prop || message.From != id;
        cluster.Network.Heal();
        await cluster.UntilAsync(() => cluster[laggard].Member.Ready.IsCompletedSuccessfully);
    }

    // Members that ran while both alarms were raised obey only the last one, which refuses puts but not deletions.
    [Fact]
    public async Task A_follower_that_gets_a_snapshot_makes_the_same_checks_as_the_others()
    {
        var snapshots = 0;
        using var cluster = new TestCluster(3, Small) { ProgramVersion = "3.5.30" };
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        await cluster.UntilAsync(() => cluster.Running.All(
            member => MetaBucket.ReadOldestEtcd(member.Member.Store.Backend) == 3_005_030));
        await PutAsync(cluster, 1);
        var laggard = cluster.Follower;
        await IsolateAsync(cluster, laggard);
        var leader = cluster[cluster.Leader];
        foreach (var alarm in new[] { AlarmType.Corrupt, AlarmType.NoSpace })
        {
            var raise = Messages.Of((1, (int)AlarmAction.Activate), (2, 1), (3, (int)alarm));
            await cluster.UntilAsync(leader.Ask(InternalRequestKind.Alarm, raise));
        }

        for (var i = 0; i < Many; i++)
        {
            leader.Ask(InternalRequestKind.DeleteRange, Messages.Of((1, "none")));
        }

        await cluster.SettleAsync();
        cluster.Network.Heal();
        await cluster.UntilEqualAsync();
        Assert.Equal(1, snapshots);
        Assert.Equal(Refusal.NoSpace, (await cluster.PutAsync(cluster.Leader, "k1", "v")).Refusal);
        var delete = leader.Ask(InternalRequestKind.DeleteRange, Messages.Of((1, "k0")));
        Assert.Equal(Refusal.None, (await cluster.UntilAsync(delete)).Refusal);
        await cluster.UntilEqualAsync();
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
    public async Task A_follower_keeps_the_oldest_release_unless_the_snapshot_has_news(
        int? said, string entry, uint expected)
    {
        using var cluster = new TestCluster(3, Small) { ProgramVersion = "3.5.30" };
        await cluster.UntilAsync(() => cluster.Running.All(
            member => MetaBucket.ReadOldestEtcd(member.Member.Store.Backend) == 3_005_030));
        var laggard = await LeaveBehindAsync(cluster);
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
        await cluster.UntilEqualAsync();
        Assert.Equal(expected, MetaBucket.ReadOldestEtcd(cluster[laggard].Member.Store.Backend));
    }

    [Fact]
    public async Task A_damaged_database_is_refused_and_the_member_keeps_running()
    {
        using var cluster = await TestCluster.StartAsync(3, Small);
        var laggard = await LeaveBehindAsync(cluster);
        cluster.TransportOf(cluster.Leader).Damage = 3;
        cluster.Network.Heal();
        await cluster.UntilEqualAsync();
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

    internal static async Task<int> LeaveBehindAsync(TestCluster cluster)
    {
        var laggard = cluster.Follower;
        await IsolateAsync(cluster, laggard);
        await PutAsync(cluster, Many);
        return laggard;
    }

    internal static async Task PutAsync(TestCluster cluster, int count, int from = 0, string value = "v")
    {
        for (var i = from; i < count; i++)
        {
            var put = await cluster.PutAsync(cluster.Leader, $"k{i % 50}", $"{value}{i}");
            Assert.Equal(Refusal.None, put.Refusal);
        }
    }

    /// <summary>Isolates a member, and waits until the leader notices that it accepts no entries.</summary>
    internal static async Task IsolateAsync(TestCluster cluster, int member)
    {
        cluster.Network.Isolate(cluster[member].Member.Id, cluster.Running.Select(other => other.Member.Id));
        var end = cluster.Time.GetTimestamp() + (cluster.Time.TimestampFrequency / 2);
        await cluster.UntilAsync(() => cluster.Time.GetTimestamp() >= end);
    }
}
