using Netcd.Base.Records;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Schema;

namespace Netcd.Server.Tests.Releases;

/// <summary>Cluster version 3.7, and the way down from it.</summary>
public sealed class ClusterVersionTests
{
    [Fact]
    public void The_operator_raises_the_version_to_3_7_and_lowers_it_step_by_step()
    {
        var highest = "3.7.0";
        using var cluster = TestCluster.Found(3, options => options with { MaxClusterVersion = highest });
        UntilAt(cluster, "3.7.0");

        highest = "3.5.0";
        for (var i = 0; i < 3; i++)
        {
            cluster.Restart(i, cluster.DiskOf(i));
        }

        cluster.Pass(TimeSpan.FromSeconds(20));
        UntilAt(cluster, "3.7.0");
        foreach (var target in new[] { "3.6.0", "3.5.0" })
        {
            cluster.Until(cluster[0].Ask(InternalRequestKind.DowngradeInfoSet, Messages.Of((1, 1), (2, target))));
            UntilAt(cluster, target);

            // The older program must not find the entry that raised the version.
            Assert.All(Enumerable.Range(0, 3), i => Assert.Empty(StoredLog.AfterSnapshot(cluster.DiskOf(i))));

            // Nor the newer storage version, even after a crash.
            Assert.All(Enumerable.Range(0, 3), i => Assert.Equal(
                target == "3.5.0" ? null : target,
                DatabaseOutline.Read(cluster.DiskOf(i).CrashKeepNothing(), "/data/member/snap/db")?.StorageVersion));
            cluster.Until(cluster[0].Ask(InternalRequestKind.DowngradeInfoSet, []));
        }
    }

    [Theory]
    [InlineData("3.6.0", "3.5.0", false)]
    [InlineData("3.7.0", "3.6.0", false)]
    [InlineData("3.7.0", "3.6.0", true)]
    public void A_downgrade_gets_its_snapshot_wherever_the_member_is_killed(string from, string to, bool hasSnapshot)
    {
        for (var (changes, isKilled) = (0, true); isKilled; changes++)
        {
            using var cluster = TestCluster.Found(1, options => options with { MaxClusterVersion = from });
            UntilAt(cluster, from);
            if (hasSnapshot)
            {
                // Then only the snapshot has the higher version.
                StoredLog.PublishAsEtcd35(cluster, 0);
            }

            var disk = cluster.DiskOf(0);
            cluster.Until(cluster[0].Ask(InternalRequestKind.DowngradeInfoSet, Messages.Of((1, 1), (2, to))));
            cluster.StepUntil(() => cluster[0].Member.ClusterVersion == to);
            var lowering = cluster[0].Member.Store.Backend.ConsistentIndex;
            disk.CutPowerAtChange(disk.Changes + changes);
            cluster.StepUntil(() => disk.IsOff || cluster[0].Member.StorageVersion == to);
            isKilled = disk.IsOff;

            cluster.Restart(0, disk.Kill());
            cluster.StepUntil(() => cluster[0].Member.StorageVersion == to);

            var entries = StoredLog.AfterSnapshot(cluster.DiskOf(0).CrashKeepNothing());
            Assert.DoesNotContain(entries, entry => entry.Index <= lowering);
        }
    }

    [Fact]
    public void A_follower_takes_its_members_from_the_database_of_a_snapshot_without_any()
    {
        using var cluster = TestCluster.Found(3, options => options with
        {
            MaxClusterVersion = "3.7.0",
            SnapshotCatchUpEntries = 1,
            CatchUpEntriesOnDisk = 0,
            StrictReconfigCheck = false,
        });
        var (leader, away) = (cluster.Leader, cluster.Follower);
        cluster.Stop(away);
        cluster.Wait(cluster[leader].Member.Changes.AddAsync(["http://127.0.0.1:1"], isLearner: true, default));
        for (var i = 0; i < 210; i++)
        {
            cluster[leader].Put("k", $"v{i}");
        }

        cluster.Pass(TimeSpan.FromSeconds(3));
        var sent = 0;
        cluster.TransportOf(leader).ChangeSnapshot = snapshot =>
        {
            sent++;
            return new Snapshot(snapshot.Metadata, default);
        };
        for (var start = 0; start < 2; start++)
        {
            cluster.Start(away);
            cluster.UntilEqual();
            Assert.Equal("3.7.0", cluster[away].Member.ClusterVersion);
            Assert.Equal(Describe(cluster[leader].Member), Describe(cluster[away].Member));
            cluster.Stop(away);
        }

        Assert.Equal(1, sent);
    }

    [Theory]
    [InlineData("3.7.0", "3.7.0", "3.7.0")]
    [InlineData("3.6.0", "3.6.0", "3.6.0")]
    [InlineData("3.8.0", "3.7.0", "3.7.0")] // Migrated.
    [InlineData("3.7.0", "3.6.0", "3.7.0")] // As in etcd.
    [InlineData("3.5.0", null,    "3.5.0")]
    [InlineData("3.4.0", null,    "3.4.0")]
    [InlineData("",      "3.7.0", null)]
    public void A_restored_backup_keeps_its_version(string cluster, string? storage, string? kept) =>
        Assert.Equal(kept, DataVersions.OfBackup(cluster, storage)?.ToString());

    private static IEnumerable<string> Describe(Member member) =>
        member.Members.Select(one => $"{one.Id} {one.Name} {one.PeerUrls[0]} {one.IsLearner}");

    private static void UntilAt(TestCluster cluster, string version) => cluster.Until(() => cluster.Running.All(
        one => one.Member.ClusterVersion == version && one.Member.StorageVersion == version));
}
