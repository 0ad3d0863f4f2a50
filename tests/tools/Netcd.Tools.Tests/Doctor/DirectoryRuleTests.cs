using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Tests;

public sealed class DirectoryRuleTests
{
    private static readonly StartedState State = new() { Revision = 7, SizeBytes = 1_000_000, InUseBytes = 100_000 };
    private static readonly ListedMember Self = new("a1", "it's me", ["http://a:2380"], [], IsLearner: false);
    private static readonly ListedMember Other = new("b2", "b", ["http://b:2380"], [], IsLearner: false);

    private static readonly DirectoryObservations Healthy = new("/var/my data", null)
    {
        Log = new ObservedLog("a1", "c0", new LogPosition(12, 3), new LogPosition(11, 3)),
        Database = new ObservedDatabase(new LogPosition(10, 2), null),
        Started = State,
        Members = [Self, Other],
        ClusterVersion = "3.5.0",
        DatabaseProblems = [],
    };

    private static readonly Dictionary<string, DirectoryObservations> Cases = new(StringComparer.Ordinal)
    {
        ["healthy"] = Healthy,
        ["torn"] = Healthy with { HasTornWrite = true },
        ["lost entries"] = Healthy with { LostEntries = "an earlier start has cut the log" },
        ["removed"] = Healthy with { Started = State with { IsRemoved = true } },
        ["damaged page"] = Healthy with { DatabaseProblems = ["page 7: unreachable"] },
        ["corrupt"] = Healthy with { Started = State with { Alarms = [new(RaisedAlarm.Corrupt, "0")] } },
        ["full"] = Healthy with
        {
            Started = State with { Alarms = [new(RaisedAlarm.NoSpace, "a1")], SizeBytes = 2_000_000_000 },
        },
        ["free pages"] = Healthy with { Started = State with { SizeBytes = 200_000_000 } },
        ["half in use"] = Healthy with { Started = State with { SizeBytes = 200_000_000, InUseBytes = 100_000_000 } },
        ["follower's old log"] = Healthy with { Database = new(new LogPosition(20, 0), null) },
        ["only voter's old log"] = Healthy with
        {
            Database = new(new LogPosition(20, 0), null), Started = null, Obstacles = [new(ObstacleKind.LogBehind, "the log ends at entry 12")],
        },
        ["emptied log"] = Healthy with { Log = new("a1", "c0", new(0, 0), new(0, 0)), Members = [] },
        ["no database"] = Healthy with { Database = null, DatabaseProblems = null },
        ["snap file"] = Healthy with { SkippedSnapshots = ["crc mismatch"] },
        ["voters"] = Healthy with { VoterDifferences = ["b2 votes"] },
        ["3.0"] = Healthy with { ClusterVersion = "3.0.0" },
        ["3.3"] = Healthy with { ClusterVersion = "3.3.0" },
        ["3.4"] = Healthy with { ClusterVersion = "3.4.0" },
        ["downgrade"] = Healthy with { Started = State with { DowngradeTarget = "3.5.0" } },
        ["learner"] = Healthy with { Members = [Self, Other with { IsLearner = true }] },
    };

    [Theory]
    [InlineData("healthy",              Severity.Note,     "takeover-yes")]
    [InlineData("torn",                 Severity.Note,     "torn-write takeover-yes")]
    [InlineData("removed",              Severity.Critical, "removed takeover-no")]
    [InlineData("damaged page",         Severity.Critical, "damaged-database takeover-unsafe")]
    [InlineData("corrupt",              Severity.Critical, "corrupt takeover-unsafe")]
    [InlineData("full",                 Severity.Critical, "no-space takeover-unsafe")]
    [InlineData("free pages",           Severity.Warning,  "fragmentation takeover-yes")]
    [InlineData("half in use",          Severity.Note,     "takeover-yes")]
    [InlineData("follower's old log",   Severity.Warning,  "log-behind takeover-yes")]
    [InlineData("only voter's old log", Severity.Critical, "log-behind takeover-no")]
    [InlineData("emptied log",          Severity.Critical, "log-behind takeover-unsafe")]
    [InlineData("no database",          Severity.Warning,  "rebuilt-database takeover-yes")]
    [InlineData("lost entries",         Severity.Warning,  "lost-entries takeover-yes")]
    [InlineData("snap file",            Severity.Warning,  "damaged-snapshot takeover-yes")]
    [InlineData("voters",               Severity.Warning,  "voters-differ takeover-yes")]
    [InlineData("3.0",                  Severity.Note,     "takeover-yes")]
    [InlineData("3.3",                  Severity.Critical, "too-old takeover-unsafe")]
    [InlineData("3.4",                  Severity.Note,     "way-back takeover-yes")]
    [InlineData("downgrade",            Severity.Note,     "downgrade takeover-yes")]
    [InlineData("learner",              Severity.Note,     "learner takeover-yes")]
    public void A_member_that_starts_is_judged_by_its_state(string name, Severity severity, string rules)
    {
        var diagnosis = DirectoryDoctor.Judge(Cases[name]);
        Assert.Equal(rules, string.Join(' ', diagnosis.Findings.Concat(diagnosis.Notes).Select(one => one.Rule)));
        Assert.Equal(severity, diagnosis.Severity);
    }

    [Fact]
    public void Every_obstacle_is_critical_and_has_the_error_and_a_next_step()
    {
        foreach (var kind in Enum.GetValues<ObstacleKind>())
        {
            var diagnosis = DirectoryDoctor.Judge(Refused(kind));
            var finding = Assert.Single(diagnosis.Findings);
            Assert.Equal((Severity.Critical, "the error"), (finding.Severity, Assert.Single(finding.Evidence)));
            Assert.NotEmpty(finding.Next);
            Assert.Matches("^takeover-(no|unknown)$", diagnosis.Notes[^1].Rule);
            Assert.Contains(diagnosis.Skipped, one => one.Subject.StartsWith("alarms", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void An_unreadable_file_leaves_the_answer_open() =>
        Assert.Equal("takeover-unknown", DirectoryDoctor.Judge(Refused(ObstacleKind.Unreadable)).Notes[^1].Rule);

    [Fact]
    public void The_verdict_has_the_answer_after_a_warning() => Assert.Equal(
        "The database is mostly free pages. netcd can take this member over.",
        DirectoryDoctor.Judge(Cases["free pages"]).Verdict);

    [Fact]
    public void A_damaged_member_of_several_is_replaced_with_quoted_commands()
    {
        var next = DirectoryDoctor.Judge(Refused(ObstacleKind.DamagedLog)).Findings[0].Next;
        Assert.Equal("etcdctl member replace a1 --expect-cluster=c0", next[0].Command);
        Assert.Equal("etcdctl recover --expect-cluster=c0", next[1].Command);
        Assert.Equal("etcdutl salvage --data-dir='/var/my data' --out=salvaged.db", next[2].Command);
    }

    [Fact]
    public void A_removed_member_is_added_again_with_a_quoted_command() => Assert.Equal(
        "member add 'it'\\''s me' --peer-urls=http://a:2380 --learner --promote", CommandText.MemberAdd(Self));

    [Fact]
    public void The_only_member_is_salvaged_or_restored_and_not_removed()
    {
        var next = DirectoryDoctor.Judge(Refused(ObstacleKind.MissingDatabase) with { Members = [Self] }).Findings[0].Next;
        Assert.Collection(
            next,
            static step => Assert.StartsWith("etcdutl salvage ", step.Command, StringComparison.Ordinal),
            static step => Assert.StartsWith("etcdutl restore --from=BACKUP ", step.Command, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ObstacleKind.DamagedLog)]
    [InlineData(ObstacleKind.MissingLog)]
    public void The_sound_database_of_the_only_member_is_preferred_to_a_backup(ObstacleKind kind)
    {
        var next = DirectoryDoctor.Judge(Refused(kind) with { Members = [Self], Log = null }).Findings[0].Next;
        Assert.StartsWith("etcdutl salvage ", next[^2].Command, StringComparison.Ordinal);
        Assert.StartsWith("Only if a backup loses less", next[^1].Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("BACKUP|member re", string.Join('\n', next.SkipLast(1).Select(static step => step.Command)));
    }

    [Fact]
    public void A_restore_never_falls_back_to_the_default_name_or_the_default_place_of_the_log() => Assert.Equal(
        "etcdutl restore --from=BACKUP --data-dir=NEW_DIRECTORY --wal-dir=NEW_WAL_DIRECTORY --name=NAME "
        + "--initial-cluster=NAME=PEER_URL --initial-advertise-peer-urls=PEER_URL",
        DirectoryDoctor.Judge(Refused(ObstacleKind.DamagedDatabase) with { Members = [], WalDirectory = "/wal" }).Findings[0].Next[^1].Command);

    private static DirectoryObservations Refused(ObstacleKind kind) =>
        Healthy with { Started = null, Obstacles = [new StartObstacle(kind, "the error")] };
}
