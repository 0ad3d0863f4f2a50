using Netcd.Base;
using Netcd.Disk;
using Netcd.Raft.Elections;
using Netcd.Raft.Messages;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Members whose logs have lost acknowledged entries.</summary>
public sealed class DamagedLogTests
{
    private const string Segment = "/data/member/wal/0000000000000000-0000000000000000.wal";
    private const string Mark = "/data/member/lost-entries";
    private const int Keys = 40;

    private static readonly DataLayout Layout = new(TestMember.DataDirectory, null);
    private static readonly string Value = new('v', 700);

    private static readonly Dictionary<string, Action<IDiskFile>> Damages = new(StringComparer.Ordinal)
    {
        ["sector"] = file => file.Write(8192, new byte[512]),
        ["two sectors"] = file => Array.ForEach([8192, 16384], at => file.Write(at, new byte[512])),
        ["end"] = file => file.SetLength(8192),
    };

    [Theory]
    [InlineData("sector",      false)]
    [InlineData("sector",      true)]
    [InlineData("two sectors", false)]
    [InlineData("end",         true)]
    public void It_forms_no_quorum_with_an_outdated_member_also_after_restarts(string damage, bool wasStopped)
    {
        using var cluster = TestCluster.Found(3);
        var (leader, damaged) = (cluster.Leader, cluster.Follower);
        var outdated = 3 - leader - damaged;
        cluster.Stop(outdated);
        Write(cluster);
        var disk = Damage(End(cluster, damaged, wasStopped), damage);
        cluster.Stop(leader);

        cluster.Start(outdated);
        for (var start = 0; start < 2; start++)
        {
            cluster.Start(damaged, disk);
            cluster.Pass(TimeSpan.FromSeconds(30));
            Assert.Equal(-1, cluster.Leader);
            disk = cluster.DiskOf(damaged).CrashKeepNothing();
            cluster.Stop(damaged);
        }

        cluster.Start(damaged, disk);
        cluster.Start(leader);
        AssertComplete(cluster, damaged);
    }

    [Fact]
    public void One_that_a_leader_has_told_of_the_loss_exits_and_then_elects_no_outdated_member()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, emptied) = (cluster.Leader, cluster.Follower);
        var (outdated, early) = (3 - leader - emptied, cluster.DiskOf(emptied).Kill());
        cluster.Stop(outdated);
        Write(cluster);
        cluster.Restart(emptied, early);
        cluster.StepUntil(() => cluster[emptied].Member.Failure is not null);
        Assert.IsType<LostLogException>(cluster[emptied].Member.Failure);
        cluster.Stop(leader);

        cluster.Restart(emptied, cluster.DiskOf(emptied).CrashKeepNothing());
        cluster.Start(outdated);
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(-1, cluster.Leader);

        cluster.Start(leader);
        AssertComplete(cluster, emptied);
    }

    [Fact]
    public void Files_from_its_time_as_the_only_voter_do_not_start_once_a_leader_has_told_of_the_loss()
    {
        using var cluster = TestCluster.Found(1);
        var disk = End(cluster, 0, isOrderly: true);
        new LossMark(new Term(5), new LostEntries(new Term(5), new LogIndex(40), IsReported: true)).Write(disk, Layout);

        Assert.StartsWith("tocommit(40) is out of range", Assert.Throws<MemberStartException>(() => cluster.Start(0, disk)).Message, StringComparison.Ordinal);
        Assert.True(disk.FileExists(Mark));
    }

    // etcd ignores the mark, and leaves it in place when it has caught up.
    [Fact]
    public void The_only_voter_starts_if_its_log_has_grown_beyond_the_reported_loss()
    {
        using var cluster = TestCluster.Found(1);
        Write(cluster);
        var last = cluster[0].Member.CommittedIndex;
        var disk = End(cluster, 0, isOrderly: true);
        new LossMark(new Term(2), new LostEntries(new Term(2), last, IsReported: true)).Write(disk, Layout);

        cluster.Start(0, disk);

        cluster.Until(() => cluster[0].Member.State.IsServing);
        Assert.Equal(Refusal.None, cluster.Put(0, "later", "value").Refusal);
        Assert.False(disk.FileExists(Mark));
    }

    [Fact]
    public void A_member_that_has_begun_to_stop_does_not_count_as_healthy_for_a_removal()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, stopping) = (cluster.Leader, cluster.Follower);
        cluster.Pass(TimeSpan.FromSeconds(10));
        cluster.Wait(cluster[stopping].Member.HandOverAsync(default));

        var removal = cluster[leader].Member.Changes.RemoveAsync(cluster[3 - leader - stopping].Member.Id, default);

        Assert.Equal(Refusal.Unhealthy, cluster.Wait(removal).Refusal);
    }

    [Fact]
    public void It_does_not_count_as_healthy_for_a_change_of_members()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, damaged) = (cluster.Leader, cluster.Follower);
        var (changes, sound) = (cluster[leader].Member.Changes, cluster[3 - leader - damaged].Member.Id);
        Write(cluster);
        var (id, disk) = (cluster[damaged].Member.Id, Damage(End(cluster, damaged, isOrderly: true), "sector"));
        cluster.Network.Filter = message => message.To != id;
        cluster.Start(damaged, disk);
        cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.Equal(Refusal.Unhealthy, cluster.Wait(changes.RemoveAsync(sound, default)).Refusal);
        Assert.Equal(Refusal.Unhealthy, cluster.Wait(changes.AddAsync(["http://127.0.0.1:9"], isLearner: false, default)).Refusal);
        Assert.Equal(Refusal.None, cluster.Wait(changes.RemoveAsync(id, default)).Refusal);
    }

    [Fact]
    public void It_forms_a_quorum_with_a_member_that_has_the_lost_entries()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, damaged) = (cluster.Leader, cluster.Follower);
        cluster.Stop(3 - leader - damaged);
        Write(cluster);
        cluster.Start(damaged, Damage(End(cluster, damaged, isOrderly: false), "sector"));
        AssertComplete(cluster, damaged);
    }

    [Theory]
    [InlineData("sector")]
    [InlineData("end")]
    public void It_catches_up_by_itself_in_a_cluster_that_goes_on(string damage)
    {
        using var cluster = TestCluster.Found(3);
        var damaged = cluster.Follower;
        Write(cluster);
        var term = cluster[cluster.Leader].Member.Term;
        cluster.Start(damaged, Damage(End(cluster, damaged, isOrderly: true), damage));
        AssertComplete(cluster, damaged);
        Assert.Equal(term.Next, cluster[damaged].Member.Term);
    }

    // The next leader has the last entry, but cannot commit it before one of its followers has installed a snapshot.
    [Fact]
    public void It_installs_a_snapshot_that_is_older_than_its_database()
    {
        using var cluster = TestCluster.Found(
            3, options => FollowerSnapshotTests.Small(options) with { CatchUpEntriesOnDisk = 0, SnapshotCount = Keys / 2 });
        var (damaged, next) = (cluster.Leader, cluster.Follower);
        var outdated = 3 - damaged - next;
        cluster.Stop(outdated);
        var early = cluster.DiskOf(damaged).Kill();
        Write(cluster);
        var known = cluster[next].Member.CommittedIndex;
        cluster.Network.Filter = message => message.Commit <= known;
        Assert.Equal(Refusal.None, cluster.Put(damaged, "last", "write").Refusal);
        Assert.Equal(known, cluster[next].Member.CommittedIndex);

        var disk = End(cluster, damaged, isOrderly: true);
        using (var log = early.Open(Segment, DiskOpenMode.ReadWrite))
        using (var file = disk.Open(Segment, DiskOpenMode.ReadWrite))
        {
            var bytes = new byte[8192];
            log.Read(0, bytes);
            file.Write(0, bytes);
            file.SetLength(bytes.Length);
            file.SyncData();
        }

        // Only the damaged member can give the leader its quorum.
        var (outdatedId, holdsEntries) = (MemberId.None, true);
        cluster.Network.Filter = message => message.To == outdatedId
            ? message.Type is MessageType.PreVote or MessageType.Vote
            : !(holdsEntries && message.Type == MessageType.App && message.Index == known);
        cluster.Start(outdated);
        outdatedId = cluster[outdated].Member.Id;
        cluster.Start(damaged, disk);

        // It has served the last write, so it must not serve the snapshot alone.
        cluster.Until(() => cluster[damaged].Get("last") is null);
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.False(cluster[damaged].Member.Ready.IsCompleted);
        holdsEntries = false;
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.True(cluster[damaged].Member.Ready.IsCompletedSuccessfully);
        Assert.Equal("write", cluster[damaged].Get("last"));

        cluster.Network.Filter = null;
        cluster.Until(() => cluster[outdated].Member.Ready.IsCompletedSuccessfully);
        cluster.UntilEqual();
    }

    [Fact]
    public void One_of_two_voters_gets_a_known_end_back_from_the_other()
    {
        using var cluster = TestCluster.Found(2);
        var damaged = cluster.Follower;
        Write(cluster);
        cluster.Start(damaged, Damage(End(cluster, damaged, isOrderly: true), "sector"));
        AssertComplete(cluster, damaged);
    }

    // The lost entries may have added a third voter, with which it has committed what the other one lacks.
    [Fact]
    public void One_of_two_voters_with_an_unknown_end_elects_nobody()
    {
        using var cluster = TestCluster.Found(2);
        var damaged = cluster.Follower;
        Write(cluster);
        cluster.Start(damaged, Damage(End(cluster, damaged, isOrderly: true), "end"));
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(-1, cluster.Leader);
    }

    [Fact]
    public void A_power_cut_at_any_step_of_its_start_leaves_it_abstaining()
    {
        using var cluster = TestCluster.Found(3);
        var damaged = cluster.Follower;
        Write(cluster);
        var term = cluster[damaged].Member.Term;
        var source = Damage(End(cluster, damaged, isOrderly: false), "sector");
        var prng = new Prng(1);
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            var disk = source.Kill();
            disk.CutPowerAtChange(step);
            _ = Record.Exception(() => new TestMember(disk, starts: false).Dispose());
            isDone = !disk.IsOff;
            using var next = new TestMember(disk.Crash(prng), starts: false);
            Assert.True(next.Member.RaftLoop.Node.LacksLostEntries, $"step {step}");
            Assert.Equal(term, next.Member.Term);
            Assert.True(next.Disk.FileExists(Segment + ".broken"), $"step {step}");
        }
    }

    [Fact]
    public void The_only_voter_refuses_to_start_and_changes_nothing()
    {
        using var cluster = TestCluster.Found(1);
        Write(cluster);
        var disk = Damage(End(cluster, 0, isOrderly: false), "sector");
        var files = disk.List(Layout.Wal);
        Assert.Equal(LogDamage.Problem, Assert.Throws<CorruptionException>(() => cluster.Start(0, disk)).Problem);
        Assert.Equal(files, disk.List(Layout.Wal));
        Assert.Throws<CorruptionException>(() => WriteAheadLog.Read(disk, Layout.Wal, WalSnapshot.Start));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_flag_that_accepts_the_loss_lets_it_start_alone(bool isForced)
    {
        using var cluster = TestCluster.Found(
            isForced ? 3 : 1, options => options with { Backend = new() { CommitInterval = TimeSpan.FromHours(1) } });
        Write(cluster);
        var disk = Damage(End(cluster, 0, isOrderly: false), "sector");
        using var member = new TestMember(
            disk, options => isForced ? options with { ForceNewCluster = true } : options with { Disk = new UnsyncedDisk(disk) }, starts: false);
        Assert.False(member.Member.RaftLoop.Node.LacksLostEntries);
        Assert.True(disk.FileExists(Segment + ".broken"));
    }

    [Theory]
    [InlineData("01000000 0700000000000000 0600000000000000 3930000000000000 c9378678", 7, 6, 12345)]
    [InlineData("01000000 0700000000000000 0600000000000000 3830000000000000 c9378678", 0, ulong.MaxValue, ulong.MaxValue)]
    [InlineData("",                                                                     0, ulong.MaxValue, ulong.MaxValue)]
    public void A_mark_of_version_1_is_read_and_a_damaged_one_allows_no_vote(string hex, ulong term, ulong lastTerm, ulong lastIndex)
    {
        var disk = new SimDisk();
        disk.CreateDirectory(Layout.Member);
        using (var file = disk.Open(Mark, DiskOpenMode.Create))
        {
            file.Write(0, Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)));
        }

        Assert.Equal(new LossMark(new Term(term), new LostEntries(new Term(lastTerm), new LogIndex(lastIndex))), LossMark.Read(disk, Layout));
    }

    [Fact]
    public void A_second_loss_never_narrows_the_first()
    {
        var first = new LossMark(new Term(7), new LostEntries(new Term(6), new LogIndex(90)));
        var second = new LossMark(new Term(8), new LostEntries(new Term(6), new LogIndex(50)));
        Assert.Equal(first with { Term = new Term(8) }, second.With(first));
        Assert.Equal(first with { Term = new Term(8) }, first.With(second));
        Assert.Equal(LostEntries.Unknown, first.With(second with { Entries = LostEntries.Unknown }).Entries);
    }

    private static void Write(TestCluster cluster)
    {
        for (var i = 0; i < Keys; i++)
        {
            Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, $"k{i}", Value).Refusal);
        }

        cluster.UntilEqual();
    }

    private static SimDisk End(TestCluster cluster, int member, bool isOrderly)
    {
        var killed = cluster.DiskOf(member).Kill();
        cluster.Stop(member);
        return isOrderly ? cluster.DiskOf(member).Kill() : killed;
    }

    private static SimDisk Damage(SimDisk disk, string kind)
    {
        using var file = disk.Open(Segment, DiskOpenMode.ReadWrite);
        Damages[kind](file);
        file.SyncData();
        return disk;
    }

    private static void AssertComplete(TestCluster cluster, int damaged)
    {
        Assert.True(cluster.DiskOf(damaged).FileExists(Mark));
        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        cluster.UntilEqual();
        Assert.All(Enumerable.Range(0, Keys), i => Assert.Equal(Value, cluster[damaged].Get($"k{i}")));
        Assert.False(cluster.DiskOf(damaged).CrashKeepNothing().FileExists(Mark));
    }
}
