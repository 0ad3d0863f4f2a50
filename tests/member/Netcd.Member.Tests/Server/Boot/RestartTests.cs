using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Membership;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Tests.Boot;

/// <summary>
/// Restarts from a disk with received databases, or with the log of a cluster that is replaced by force.
/// </summary>
public sealed class RestartTests
{
    private const string SnapshotFolder = "/data/member/snap";
    private const string Database = SnapshotFolder + "/db";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_swaps_in_a_database_that_was_received_before_it(bool hasOldDatabase)
    {
        var (disk, old, index) = await SnapshottedAsync();
        disk.Rename(Database, ReceivedPath(index));
        Write(disk, ReceivedPath(index - 1), [1, 2, 3]);
        Write(disk, ReceivedPath(index + 1_000), [1, 2, 3]);
        Write(disk, SnapshotFolder + "/tmp2847", [1, 2, 3]);
        if (hasOldDatabase)
        {
            Write(disk, Database, old);
        }

        using var one = await TestMember.StartAsync(disk, Often);
        Assert.Equal("last", one.Get("k"));
        Assert.DoesNotContain(
            disk.List(SnapshotFolder),
            name => name.EndsWith(".snap.db", StringComparison.Ordinal)
                || name.StartsWith("tmp", StringComparison.Ordinal));
    }

    // The root of a mounted volume may contain a folder that belongs to the file system.
    [Fact]
    public async Task Unknown_files_and_folders_are_left_alone()
    {
        var (disk, _, _) = await SnapshottedAsync();
        foreach (var folder in new[] { "/data", "/data/member", "/data/member/wal", SnapshotFolder })
        {
            disk.CreateDirectory(folder + "/lost+found");
            Write(disk, folder + "/lost+found/file", [1, 2, 3]);
            Write(disk, folder + "/notes.txt", [1, 2, 3]);
        }

        using var one = await TestMember.StartAsync(disk, Often);
        Assert.Equal("last", one.Get("k"));
        Assert.Equal([1, 2, 3], Read(disk, "/data/member/wal/lost+found/file"));
        Assert.Equal([1, 2, 3], Read(disk, SnapshotFolder + "/notes.txt"));
    }

    [Fact]
    public async Task A_database_older_than_the_snapshot_is_refused()
    {
        var (disk, old, index) = await SnapshottedAsync();
        disk.DeleteFile(Database);
        Write(disk, Database, old);
        var error = Assert.Throws<MemberStartException>(() => new TestMember(disk, Often));
        Assert.Matches(
            $@"^database file \({Database} index \d+\) does not match with snapshot \(index {index}\)\.$",
            error.Message);

        // The received database must be complete enough to replace the old one.
        Write(disk, ReceivedPath(index), old);
        error = Assert.Throws<MemberStartException>(() => new TestMember(disk, Often));
        Assert.Contains("does not match with snapshot", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_database_is_refused_if_there_is_a_snapshot()
    {
        var (disk, _, _) = await SnapshottedAsync();
        disk.DeleteFile(Database);
        var error = Assert.Throws<MemberStartException>(() => new TestMember(disk, Often));
        Assert.Equal($"database file ({Database}) of the backend is missing", error.Message);
        Assert.False(disk.FileExists(Database));
    }

    [Fact]
    public async Task A_member_starts_without_a_snapshot_that_cannot_be_read()
    {
        var (disk, _, _) = await SnapshottedAsync();
        var newest = $"{SnapshotFolder}/{disk.List(SnapshotFolder).Last(IsSnapshot)}";
        disk.DeleteFile(newest);
        disk.CreateDirectory(newest);
        using var one = await TestMember.StartAsync(disk);
        Assert.Equal("last", one.Get("k"));
        Assert.False(disk.DirectoryExists(newest));
        Assert.True(disk.DirectoryExists(newest + ".broken"));
    }

    [Fact]
    public void Received_files_are_kept_if_a_member_cannot_start_without_a_snapshot()
    {
        var disk = Logged(new MemberId(7), Change(ConfChangeType.AddNode, 7));
        using (var log = WriteAheadLog.Open(disk, "/data/member/wal", WalSnapshot.Start, out _))
        {
            log.Append(new HardState(new Term(1), MemberId.None, new LogIndex(0x32)), []);
            log.Sync();
        }

        const string Unreadable = SnapshotFolder + "/0000000000000001-0000000000000032.snap";
        disk.CreateDirectory(Unreadable);
        Write(disk, ReceivedPath(0x32), [1, 2, 3]);
        Assert.Contains(Unreadable, Assert.Throws<IOException>(() => new TestMember(disk)).Message, StringComparison.Ordinal);
        Assert.True(disk.DirectoryExists(Unreadable));
        Assert.True(disk.FileExists(ReceivedPath(0x32)));
    }

    [Fact]
    public async Task A_promotion_recorded_only_in_the_snapshot_is_written_to_the_database()
    {
        var (disk, _, _) = await SnapshottedAsync();
        using (var backend = Backend.Open(disk, Database, new BackendOptions(), failure => throw failure))
        {
            var store = new MembershipStore(backend);
            using (backend.EnterWrite())
            {
                store.Put(Assert.Single(store.Read().Members) with { IsLearner = true });
            }

            backend.Commit();
        }

        using var one = await TestMember.StartAsync(disk, Often);
        Assert.False(Assert.Single(one.Member.Members).IsLearner);
    }

    [Fact]
    public async Task A_member_starts_with_more_learners_than_its_flag_allows()
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.Member.Changes.AddAsync(["http://127.0.0.1:2391"], isLearner: true, default);
        }

        using var again = new TestMember(disk, options => options with { LearnersMax = 0 });
        Assert.Contains(again.Member.Members, member => member.IsLearner);
    }

    [Fact]
    public async Task A_forced_cluster_adds_this_member_before_it_removes_the_others()
    {
        var self = new MemberId(7);
        var disk = Logged(self, Change(ConfChangeType.AddNode, 1), Change(ConfChangeType.AddLearnerNode, 2));
        using (var one = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true }))
        {
            var member = Assert.Single(one.Member.Members);
            Assert.Equal(self, member.Id);
            Assert.Equal("http://localhost:2380", Assert.Single(member.PeerUrls));
        }

        Assert.Equal(
            [
                (ConfChangeType.AddNode, 1UL), (ConfChangeType.AddLearnerNode, 2UL), (ConfChangeType.AddNode, 7UL),
                (ConfChangeType.RemoveNode, 1UL), (ConfChangeType.RemoveNode, 2UL),
            ],
            ChangesIn(disk));
    }

    // A single member writes its commit index after it answers, but the acknowledged writes are committed all the same.
    [Fact]
    public async Task A_forced_cluster_keeps_every_write_that_its_only_voter_acknowledged()
    {
        using var one = await TestMember.StartAsync();
        for (var i = 0; i < 5; i++)
        {
            await one.PutAsync($"k{i}", "v");
        }

        var disk = one.Disk.Kill();
        using var again = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true });
        Assert.Equal("v", again.Get("k4"));
    }

    [Fact]
    public async Task A_forced_cluster_discards_entries_that_another_voter_may_not_have()
    {
        var disk = Logged(new MemberId(7), Change(ConfChangeType.AddNode, 7), Change(ConfChangeType.AddNode, 1));
        using (var log = WriteAheadLog.Open(disk, "/data/member/wal", WalSnapshot.Start, out _))
        {
            var change = ConfChangeCodec.Encode(Change(ConfChangeType.AddLearnerNode, 2));
            log.Append(default, [new Entry(new Term(1), new LogIndex(3), EntryType.ConfChange, change)]);
            log.Sync();
        }

        using (await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true }))
        {
        }

        Assert.Equal(
            [(ConfChangeType.AddNode, 7UL), (ConfChangeType.AddNode, 1UL), (ConfChangeType.RemoveNode, 1UL)],
            ChangesIn(disk));
    }

    [Theory]
    [InlineData(ConfChangeType.AddLearnerNode, "member 7 is a learner: it cannot form a new cluster")]
    [InlineData(
        ConfChangeType.RemoveNode,
        "member 7 has been permanently removed from the cluster: it cannot form a new cluster")]
    public void A_member_without_a_vote_cannot_be_forced_to_form_a_new_cluster(ConfChangeType last, string text)
    {
        var added = Change(last == ConfChangeType.RemoveNode ? ConfChangeType.AddNode : ConfChangeType.UpdateNode, 7);
        var disk = Logged(new MemberId(7), Change(ConfChangeType.AddNode, 1), added, Change(last, 7));
        var error = Assert.Throws<MemberStartException>(
            () => new TestMember(disk, options => options with { ForceNewCluster = true }));
        Assert.Equal(text, error.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_starts_from_a_log_that_removes_it_as_the_last_one(bool isForced)
    {
        var disk = Logged(
            new MemberId(7),
            Change(ConfChangeType.AddNode, 7),
            Change(ConfChangeType.AddNode, 1),
            Change(ConfChangeType.RemoveNode, 1),
            Change(ConfChangeType.RemoveNode, 7));
        using var one = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = isForced });
        Assert.Equal(new MemberId(7), Assert.Single(one.Member.Members).Id);
    }

    [Fact]
    public async Task A_forced_cluster_ignores_changes_that_were_refused()
    {
        var disk = Logged(
            new MemberId(7),
            Change(ConfChangeType.AddNode, 7),
            Change(ConfChangeType.AddNode, 1),
            Change(ConfChangeType.AddLearnerNode, 7));
        using var one = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true });
        Assert.False(Assert.Single(one.Member.Members).IsLearner);
    }

    [Fact]
    public async Task A_refused_learner_stays_refused_after_a_restart_although_its_id_was_added_as_a_voter()
    {
        var disk = Logged(
            new MemberId(7),
            Change(ConfChangeType.AddNode, 7),
            Change(ConfChangeType.AddLearnerNode, 1),
            Change(ConfChangeType.AddLearnerNode, 2),
            Change(ConfChangeType.AddNode, 2));
        for (var start = 0; start < 2; start++)
        {
            using var one = new TestMember(disk);
            await Eventually.EqualAsync(new LogIndex(4), () => one.Member.AppliedIndex);
            Assert.Equal([true, false, false], one.Member.Members.Select(member => member.IsLearner));
        }
    }

    [Fact]
    public async Task A_forced_cluster_leaves_a_log_alone_that_is_older_than_the_database()
    {
        const string Segment = "/data/member/wal/0000000000000000-0000000000000000.wal";
        static MemberOptions Small(MemberOptions options) =>
            options with { Wal = WalOptions.Default with { SegmentSizeBytes = 64 * 1024 } };
        var disk = new SimDisk();
        (await TestMember.StartAsync(disk, Small)).Dispose();
        var old = Read(disk, Segment);
        (await TestMember.StartAsync(disk, Small)).Dispose();
        Write(disk, Segment, old);

        var error = Assert.Throws<MemberStartException>(
            () => new TestMember(disk, options => Small(options) with { ForceNewCluster = true }));

        Assert.Contains("but the log ends at entry", error.Message, StringComparison.Ordinal);
        Assert.Equal(old, Read(disk, Segment));
    }

    // The first kill comes between the record of a leader's snapshot and the commit index that confirms it.
    [Fact]
    public async Task A_snapshot_that_a_kill_left_unconfirmed_is_not_used_when_the_log_has_passed_it()
    {
        var disk = Logged(new MemberId(7), Change(ConfChangeType.AddNode, 7));
        var configuration = new ConfState { Voters = [new MemberId(7)] };
        var metadata = new SnapshotMetadata(new LogIndex(30), new Term(2), configuration);
        new SnapshotDirectory(disk, SnapshotFolder).Save(new Snapshot(metadata, V2Tree.Write(new MembershipView())));
        Write(disk, ReceivedPath(30), [1, 2, 3]);
        using (var log = WriteAheadLog.Open(disk, "/data/member/wal", WalSnapshot.Start, out _))
        {
            log.SaveSnapshot(new WalSnapshot(metadata.Index, metadata.Term, metadata.ConfState));
        }

        using var one = await TestMember.StartAsync(disk);
        for (var i = 1; i <= 40; i++)
        {
            await one.PutAsync("k", $"{i}");
        }

        using var again = await TestMember.StartAsync(disk.Kill());
        Assert.Equal("40", again.Get("k"));
    }

    private static MemberOptions Often(MemberOptions options) => options with { SnapshotCount = 5 };

    private static string ReceivedPath(ulong index) => $"{SnapshotFolder}/{index:x16}.snap.db";

    // Returns a member's disk with a snapshot, its database from before that snapshot, and the snapshot's index.
    private static async Task<(SimDisk Disk, byte[] Old, ulong Index)> SnapshottedAsync()
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk))
        {
            await one.PutAsync("k", "first");
        }

        var old = Read(disk, Database);
        using (var one = await TestMember.StartAsync(disk, Often))
        {
            for (var i = 0; i < 20; i++)
            {
                one.Time.Advance(TimeSpan.FromSeconds(2));
                await one.PutAsync("k", i == 19 ? "last" : "next");
            }

            await one.PassUntilAsync(
                TimeSpan.FromSeconds(2),
                () => disk.List(SnapshotFolder).Any(IsSnapshot));
        }

        var name = disk.List(SnapshotFolder).Last(IsSnapshot);
        return (disk, old, Convert.ToUInt64(name[17..33], 16));
    }

    private static bool IsSnapshot(string name) => name.EndsWith(".snap", StringComparison.Ordinal);

    private static byte[] Read(SimDisk disk, string path)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    private static void Write(SimDisk disk, string path, byte[] bytes)
    {
        using var file = disk.Open(path, DiskOpenMode.Create);
        file.Write(0, bytes);
        file.SyncData();
    }

    private static ConfChange Change(ConfChangeType type, ulong id) => new()
    {
        Type = type,
        MemberId = new MemberId(id),
        Context = type == ConfChangeType.RemoveNode
            ? default
            : MemberJson.Write(new ClusterMember(
                new MemberId(id), "", [$"http://127.0.0.1:{id}"], [], type == ConfChangeType.AddLearnerNode)),
    };

    private static SimDisk Logged(MemberId self, params ConfChange[] changes)
    {
        var disk = new SimDisk();
        disk.CreateDirectory(SnapshotFolder);
        var entries = changes.Select((change, i) => new Entry(
            new Term(1), new LogIndex((ulong)i + 1), EntryType.ConfChange, ConfChangeCodec.Encode(change)));
        WriteAheadLog.Create(
            disk,
            "/data/member/wal",
            new WalMetadata(self, 99).Encode(),
            new HardState(new Term(1), MemberId.None, new LogIndex((ulong)changes.Length)),
            entries.ToArray()).Dispose();
        return disk;
    }

    private static IEnumerable<(ConfChangeType Type, ulong Id)> ChangesIn(SimDisk disk) =>
        ReadLog(disk).Where(entry => entry.Type == EntryType.ConfChange)
            .Select(entry => ConfChangeCodec.Read(entry.Data.Span))
            .Select(change => (change.Type, change.MemberId.Value));

    private static IReadOnlyList<Entry> ReadLog(SimDisk disk)
    {
        using var log = WriteAheadLog.Open(disk, "/data/member/wal", WalSnapshot.Start, out var content);
        return content.Entries;
    }
}
