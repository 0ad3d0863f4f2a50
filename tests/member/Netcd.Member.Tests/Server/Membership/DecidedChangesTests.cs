using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.Server.Tests.Cluster;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Membership;

/// <summary>A member that starts on the files of etcd counts the voters that etcd has counted.</summary>
public sealed class DecidedChangesTests
{
    private const string Updated = "learner 2, update 2, promote 2, learner 3, update 3, promote 3";
    private const string Promoted = "learner 2, promote 2, learner 3, promote 3";

    private readonly LogLines _log = new();

    [Theory]
    [InlineData("3.4.23")]
    [InlineData("3.5.16")]
    [InlineData("3.5.30")]
    [InlineData("3.5.31")]
    [InlineData("3.6.14")]
    [InlineData("3.7.1")]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public void Random_histories_end_with_the_members_of_etcd(string release)
    {
        for (var seed = 1UL; seed <= 400; seed++)
        {
            var prng = new Prng(seed);
            var isNew = release is "3.6.14" or "3.7.1";
            var (unlists, learnersMax) = (!isNew && release != "3.5.31", isNew ? prng.Next(1, 4) : 1);
            var script = Script(prng, unlists, learnersMax);
            var files = new EtcdFiles(script, unlists, learnersMax)
            {
                KeepsFirstRecords = release == "3.5.16",
                StoredVotersAt = release == "3.4.23" ? 0 : null,
            };
            files.SnapshotAt = prng.Next(files.Count + 1);
            files.ListAt = isNew && files.SnapshotAt > 0 ? prng.Next(files.SnapshotAt, files.Count) : null;
            files.VotersAt = release == "3.7.1" ? files.ListAt : null;
            var (disk, expected) = (files.Write(), Text(files.Last.Members, files.Last.Configuration));
            for (var start = 1; start <= 2; start++)
            {
                using var one = Open(disk);
                var found = Text(one.Member.Members, one.Member.RaftLog.InitialConfState);
                Assert.True(
                    found == expected,
                    $"seed {seed}, start {start}: {script}; snapshot {files.SnapshotAt} {files.ListAt}\n{expected}\n{found}");
            }
        }
    }

    // The numbers are entries: of the snapshot, of its list, of its voters, and of the voters in the database.
    [Theory]
    [InlineData(Updated,                0, 0, 0, 7, "1 2 3", null)]
    [InlineData(Updated,                0, 0, 0, 3, "1 2 3", "no file shows")]
    [InlineData(Promoted,               1, 5, 1, 5, "1 2 3", null)]
    [InlineData(Promoted,               1, 5, 1, 1, "1 2 3", null)]
    [InlineData(Promoted,               4, 5, 4, 4, "1 2 3", "no file shows")]
    [InlineData(Promoted,               5, 5, 1, 5, "1 2 3", "as the database records")]
    [InlineData(Promoted,               5, 5, 2, 5, "1 2 3", "as the database records")]
    [InlineData(Promoted,               5, 5, 1, 1, "1 2 3", "no file shows")]
    [InlineData("voter 2, remove 2",    3, 3, 2, 3, "1",     "was removed")]
    [InlineData("learner 2, learner 3", 1, 3, 1, 3, "1",     null)]
    public void A_member_leads_alone_only_if_it_is_the_only_voter(
        string script, int snapshot, int list, int voters, int stored, string expected, string? warning)
    {
        var files = new EtcdFiles(script) { SnapshotAt = snapshot, ListAt = list, VotersAt = voters, StoredVotersAt = stored };
        using var cluster = new TestCluster(1, options => options with { Log = _log, Wal = EtcdFiles.SmallLog }, files.Write());
        for (var start = 0; start < 2; start++)
        {
            cluster.Pass(TimeSpan.FromSeconds(5));
            var member = cluster[0].Member;
            Assert.Equal(expected, string.Join(' ', member.Core.Cluster.Configuration.Voters));
            Assert.Equal(expected, string.Join(' ', member.Members.Where(one => !one.IsLearner).Select(one => one.Id)));
            Assert.Equal(expected == "1", member.Leader == member.Id);
            cluster.Restart(0, cluster.DiskOf(0));
        }

        var said = string.Concat(_log.All.Select(line => line.Fields.GetValueOrDefault("differences") is { } text && line.Fields.ContainsKey("voters") ? text : ""));
        Assert.Equal(warning is null, said.Length == 0);
        Assert.Contains(warning ?? "", said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_learner_that_was_removed_does_not_come_back_as_a_voter()
    {
        using var one = Open(new EtcdFiles("learner 2, learner 3, remove 3, voter 3", learnersMax: 2).Write());
        Assert.Equal([new MemberId(1)], one.Member.RaftLog.InitialConfState.Voters);
    }

    [Fact]
    public void A_listed_member_that_the_log_has_removed_does_not_vote()
    {
        var files = new EtcdFiles("voter 2, remove 2") { SnapshotAt = 3, ListAt = 2 };
        using var one = Open(files.Write());
        Assert.Equal([Assert.Single(one.Member.Members).Id], one.Member.RaftLog.InitialConfState.Voters);
    }

    // The member has a log, but has not published itself. The first number is the release that the log has named.
    [Theory]
    [InlineData(0,         "3.5.30", 1)]
    [InlineData(0,         "3.5.33", 2)]
    [InlineData(3_005_016, "3.5.33", 2)]
    [InlineData(3_005_016, null,     1)]
    public async Task A_joining_member_reads_the_log_as_the_members_that_it_finds(uint named, string? found, int voters)
    {
        const string Database = "/data/member/snap/db";
        var disk = new EtcdFiles("learner 2, update 2, promote 2").Write();
        disk.DeleteFile(Database);
        using (var backend = Backend.Open(disk, Database, new BackendOptions(), static failure => throw failure))
        using (backend.EnterWrite())
        {
            MetaBucket.WriteOldestEtcd(backend, named, LogIndex.Zero);
        }

        using var other = await TestMember.StartAsync();
        var peers = new MemoryPeerClient(_ => found is null ? null : other.Member.PeerService, () => found, () => default, () => false);
        using var one = new TestMember(disk, options => options with { Name = "new", IsNewCluster = false, PeerClient = peers }, starts: false);
        await one.Member.ResumeJoinAsync();
        one.Member.Start();

        await Eventually.MatchesAsync(() => one.Member.AppliedIndex, seen => seen >= new LogIndex(4));
        Assert.Equal(voters, one.Member.Core.Cluster.Configuration.Voters.Count);
    }

    [Fact]
    public async Task A_forced_cluster_removes_the_voters_that_only_the_database_knows()
    {
        var disk = new EtcdFiles(Promoted) { SnapshotAt = 5, VotersAt = 1 }.Write();
        using var one = await TestMember.StartAsync(disk, options => options with { ForceNewCluster = true });
        Assert.Single(one.Member.Members);
    }

    [Fact]
    public void The_snapshot_of_a_leader_that_has_forgotten_voters_gets_them_back()
    {
        var files = new EtcdFiles(Promoted) { SnapshotAt = 5, VotersAt = 1 };
        var disk = files.Write();
        using var database = disk.Open("/data/member/snap/db", DiskOpenMode.Read);
        var bytes = new byte[database.Length];
        database.Read(0, bytes);
        using var incoming = new ReceivedDatabases(disk, "/data", new ReceivedScan(disk), _log, TimeProvider.System, new MemberMetrics()).Open(new LogIndex(5));
        incoming.Write(bytes);
        incoming.Complete();

        var message = incoming.WithMembers(new Message { Type = MessageType.Snap, Snapshot = files.Snapshot });

        Assert.Equal(files.Last.Configuration, message.Snapshot?.Metadata.ConfState);
    }

    // Nobody learns the id of a member whose addition was refused.
    private static string Script(Prng prng, bool unlists, int learnersMax)
    {
        string[] verbs = ["learner", "learner", "voter", "update", "update", "promote", "promote", "remove"];
        List<string> steps = ["learner 2"];
        for (var count = prng.Next(14); count > 0; count--)
        {
            var (verb, id) = (verbs[prng.Next(verbs.Length)], prng.Next(2, 5));
            if (verb is "learner" or "voter" || new EtcdFiles(string.Join(", ", steps), unlists, learnersMax).Last.Members.Any(one => one.Id.Value == (ulong)id))
            {
                steps.Add($"{verb} {id}");
            }
        }

        return string.Join(", ", steps);
    }

    private static TestMember Open(SimDisk disk) => new(disk, options => options with { Wal = EtcdFiles.SmallLog }, starts: false);

    private static string Text(IEnumerable<ClusterMember> members, ConfState configuration) =>
        $"voters {string.Join(' ', configuration.Voters)}, learners {string.Join(' ', configuration.Learners)}: "
        + string.Join(", ", members.Select(one => $"{one.Id} {one.PeerUrls[0]} {one.IsLearner}"));
}
