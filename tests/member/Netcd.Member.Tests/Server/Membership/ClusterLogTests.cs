using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Tests.Membership;

/// <summary>Lines that operators search for, with the texts and fields of etcd.</summary>
public sealed class ClusterLogTests
{
    [Fact]
    public async Task Alarms_and_versions_are_logged_by_each_member_that_applies_them()
    {
        var log = new LogLines();
        using var one = await TestMember.StartAsync(change: options => options with { Log = log });
        Assert.EndsWith("cluster-version=3.5", log.Of("set initial cluster version"), StringComparison.Ordinal);

        var alarm = Messages.Of((1, 1), (2, 0x1a), (3, 1));
        await one.AskAsync(InternalRequestKind.Alarm, alarm);
        await one.AskAsync(InternalRequestKind.Alarm, alarm);
        Assert.Equal("alarm=NOSPACE from=1a", log.Of("alarm raised"));
        Assert.Single(log.All, line => line.Message == "alarm raised");
        await one.AskAsync(InternalRequestKind.Alarm, Messages.Of((1, 2), (2, 0x1a), (3, 1)));
        Assert.Equal("alarm=NOSPACE from=1a", log.Of("alarm disarmed"));
    }

    [Fact]
    public void An_alarm_is_logged_by_every_member()
    {
        var logs = new List<LogLines>();
        using var cluster = TestCluster.Found(3, options =>
        {
            logs.Add(new LogLines());
            return options with { Log = logs[^1] };
        });
        cluster.Until(cluster[cluster.Follower].Ask(
            InternalRequestKind.Alarm, Messages.Of((1, 1), (2, 0x1a), (3, 2))));
        cluster.UntilEqual();
        Assert.All(logs, log => Assert.Equal("alarm=CORRUPT from=1a", log.Of("alarm raised")));
    }

    [Fact]
    public void A_member_that_waits_for_a_quorum_logs_it_repeatedly()
    {
        var log = new LogLines();
        using var cluster = new TestCluster(3, options => options with { Log = log });
        cluster.Stop(1);
        cluster.Stop(2);
        const string Waiting = "failed to publish local member to cluster through raft";
        cluster.Until(() => log.All.Count(static line => line.Message == Waiting) == 3);
        Assert.EndsWith(
            " publish-timeout=00:00:07 error=etcdserver: request timed out", log.Of(Waiting), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_finished_compaction_is_logged_with_the_hash_that_members_compare()
    {
        var log = new LogLines();
        using var one = await TestMember.StartAsync(change: options => options with
        {
            Log = log,
            Store = new StoreOptions { CompactionHashEnabled = true },
        });
        foreach (var value in new[] { "1", "2", "3" })
        {
            await one.PutAsync("a", value);
        }

        await one.AskAsync(InternalRequestKind.Compaction, Messages.Of((1, 3), (2, 1)));
        await one.PassUntilAsync(TimeSpan.FromMilliseconds(10), () => log.Has("finished scheduled compaction"));

        // What etcd 3.5.30 logs for the same requests.
        Assert.Contains(" hash=535221974 ", log.Of("finished scheduled compaction"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_logs_when_it_is_ready_to_downgrade()
    {
        var log = new LogLines();
        using var one = await TestMember.StartAsync(
            change: options => options with { Log = log, MaxClusterVersion = "3.6.0" });
        await one.PassUntilAsync(TimeSpan.FromSeconds(1), () => one.Member.StorageVersion == "3.6.0");
        Assert.Equal("new-storage-version=3.6.0", log.Of("updated storage version"));
        Assert.False(log.Has("The server is ready to downgrade"));

        await one.AskAsync(InternalRequestKind.DowngradeInfoSet, Messages.Of((1, 1), (2, "3.5.0")));
        await one.PassUntilAsync(TimeSpan.FromSeconds(1), () => log.Has("The server is ready to downgrade"));
        Assert.Equal("3.5.0", one.Member.StorageVersion);

        // Only after the snapshot: without it, an older program would read the entries of the newer version.
        Assert.Equal(
            ["saved snapshot to disk", "updated storage version", "The server is ready to downgrade"],
            log.All.Select(static line => line.Message)
                .Where(static message => message is "saved snapshot to disk" or "updated storage version"
                    or "The server is ready to downgrade")
                .TakeLast(3));
    }
}
