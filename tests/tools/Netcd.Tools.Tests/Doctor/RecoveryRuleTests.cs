using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;
using Netcd.Doctor.Survivors;

namespace Netcd.Doctor.Tests;

public sealed class RecoveryRuleTests
{
    private static readonly RecoveryAdvice Advice = new("again", CommandText.Plain);
    private static readonly ListedMember[] Five = [.. Enumerable.Range(1, 5).Select(ObservedCluster.Listed)];

    [Fact]
    public void A_silent_member_is_unknown_until_it_is_named_and_counts_again_when_it_answers()
    {
        var doubts = new Dictionary<string, string> { ["a4"] = "no answer", ["a5"] = "no answer" };

        Assert.EndsWith("\n  again --gone=m5", Judge(Stopped(Log(1)).WithDoubts(doubts, ["m4"])), StringComparison.Ordinal);
        Assert.Equal("", Judge(Stopped(Log(1)).WithDoubts(doubts, ["m4", "a5"])));
        Assert.StartsWith("the end of some logs", Judge(Stopped(Log(1)).WithRunning(["a5"]).WithDoubts(doubts, ["m4", "m5"])), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RaisedAlarm.Corrupt, 100, "m2", "")]
    [InlineData(RaisedAlarm.NoSpace, 100, "m2", "")]
    [InlineData(RaisedAlarm.NoSpace, 101, "m1", "")]
    [InlineData(RaisedAlarm.Corrupt, 101, "m2", "again --lost=m1|again --lost=m2")]
    public void A_member_that_an_alarm_names_is_not_preferred(string kind, ulong index, string best, string commands)
    {
        var census = Stopped(Log(1, index), Log(2) with { State = new(100, 100, 50) { Alarms = [new(kind, "a1")] } });

        Assert.Equal((best, commands), ($"{census.Ranking[0]}", string.Join('|', RecoveryRules.Judge(census, Advice)?.Remedies.Select(one => one.Command) ?? [])));
    }

    [Theory]
    [InlineData(901, null,  "m2 and m3 lack writes that m1 has committed")]
    [InlineData(50,  false, "m2 and m3 lack writes that m1 has committed")]
    [InlineData(50,  null,  "a quorum lives, so there is nothing to recover\nThe writes of m1 could not be compared")]
    [InlineData(50,  true,  "a quorum lives, so there is nothing to recover\nStart m1.")]
    public void A_majority_does_not_outvote_the_data(long revision, bool? agrees, string start)
    {
        var cluster = new ObservedCluster();
        cluster.Fail(1);
        var census = Census.Of(cluster.Observations, []).With([Log(1, 5000) with { State = new(revision > 900 ? 5000UL : 100, 5000, revision) }]);

        Assert.StartsWith(start, Judge(census with { Verdicts = agrees is { } verdict ? [new("a1", "a2", verdict)] : [] }), StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_is_lost_only_if_the_files_of_a_quorum_fit_together()
    {
        Assert.Contains("Start m1, m2 and m3, and nothing is lost", Judge(Stopped(Log(1), Log(2), Log(3))), StringComparison.Ordinal);
        Assert.DoesNotContain("nothing is lost", Judge(Stopped(Log(1), Log(2)).WithRunning(["a3"])), StringComparison.Ordinal);
        Assert.StartsWith("m3 lacks writes that m1", Judge(Stopped(Log(1), Log(2), Log(3, check: 8))), StringComparison.Ordinal);
        Assert.Contains("--undo --expect-cluster=c1 --expect-member=a2\nStart", Judge(Stopped(Log(1), Log(2), Log(3)).WithRecovered("a2")), StringComparison.Ordinal);
    }

    [Fact]
    public void Answers_of_another_cluster_are_refused_unless_their_members_count_as_lost()
    {
        var cluster = new ObservedCluster();
        Assert.Null(AnswerRules.FindSecondCluster(cluster.Observations, [], Advice));
        Array.ForEach([2, 3], member => cluster.Change(member, status => status with { ClusterId = "c2" }));

        Assert.NotNull(AnswerRules.FindSecondCluster(AnswerRules.WithoutStrangers(cluster.Observations, [], ["m2"]), [], Advice));
        Assert.Equal([cluster[1]], AnswerRules.WithoutStrangers(cluster.Observations, [], ["m2", "m3"]).Endpoints);
    }

    [Fact]
    public void A_recovered_member_beside_the_former_majority_makes_two_clusters()
    {
        var cluster = new ObservedCluster();
        cluster.Change(3, status => status with { MemberId = "ff", Term = 1_000_000 });
        cluster[3].MemberLists = [[Five[2] with { Id = "ff" }]];

        var text = $"{AnswerRules.FindSecondCluster(cluster.Observations, [], Advice)}";
        Assert.StartsWith("two clusters accept writes: the recovered one at https://10.0.0.3:2379,", text, StringComparison.Ordinal);
        Assert.Contains("--from=split-ff-recovered.db --to=split-ff-former.db", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_choice_fits_only_its_member_and_no_older_log_and_no_part_of_it_is_read()
    {
        var choice = Choice.Of(Stopped(Log(1, 105), Log(2)), backupRevision: 52);
        var text = $"{choice}";

        Assert.Equal("c1:a1:2:105:52:a2:v1", text);
        Assert.Equivalent(choice, Choice.TryParse(text), strict: true);
        Assert.All(Enumerable.Range(0, text.Length), length => Assert.Null(Choice.TryParse(text[..length])));
        Assert.All([Log(1, 105), Log(1, 106)], log => Assert.Null(DirectoryRules.FindMismatch(choice, log)));
        Assert.All([Log(1, 104), Log(2, 105), Log(1, 105) with { ClusterId = "c2" }], log => Assert.NotNull(DirectoryRules.FindMismatch(choice, log)));
        Assert.Equal((true, false), (DirectoryRules.FindShortfall(choice, 52) is null, DirectoryRules.FindShortfall(choice, 51) is null));
    }

    [Fact]
    public void A_backup_is_newer_if_the_unapplied_entries_cannot_reach_it()
    {
        Assert.Null(RecoveryRules.ToNewerBackup(Stopped(Log(1, 105)), 55, "--from=b"));
        Assert.Equal(5, RecoveryRules.ToNewerBackup(Stopped(Log(1, 105)), 56, "--from=b")?.Remedies.Count(one => one.Command is not null));
    }

    [Fact]
    public void Files_are_not_recovered_beside_a_member_that_nobody_has_compared()
    {
        var census = Stopped(Log(1)).WithRunning(["a2"]);

        Assert.Null(DirectoryRules.Judge(census, Log(1), ["a2"], Advice));
        var next = DirectoryRules.Judge(census, Log(1), [], Advice)?.Remedies[0].Command;
        Assert.Equivalent(Log(1), SurvivorLog.TryParse($"{next}"["etcdctl recover --survivor=".Length..]), strict: true);
    }

    [Theory]
    [InlineData("4602189ecb0daf0e:bec01f4479edbb32:1:2:YwzPPf6Sr_-8NgODaEZJSYGVvr6hkbmeARAaWRkZWxgwGO1-W-kif2AfpgJDiAIAyycgqg", null)]
    [InlineData("4602189ecb0daf0e:bec01f4479edbb32:1:2:Y2JgZGKAABjNy8gAF1Fk0C9KTc8sLimq1C9KzEtPLdYvTi0qy0xOzctPSS3ILyophmlb_0QGSXFBfkqxfkpqWmJpTol-eWqSrhEP1Nj1IeG5x1_y9Z_XZmAQzSgpKbDS1zc0MtczAEIjKyNjCwMGo91vK13kD-zDVGAIUQAA64l7pQ", 269L)]
    public void Reports_of_each_format_are_read(string text, long? revision)
    {
        var log = Assert.IsType<SurvivorLog>(SurvivorLog.TryParse(text));

        Assert.Equal(("http://127.0.0.1:2380", 2, revision), (log.Self.Listed.PeerUrls[0], log.Members.Count, log.State?.Revision));
        Assert.Equal((log.MemberId, log.Last), (Choice.OfNote("c1", text).MemberId, Choice.OfNote("c1", text).Last));
    }

    private static string Judge(Census census) => $"{RecoveryRules.Judge(census, Advice)}";

    private static Census Stopped(params SurvivorLog[] logs) => new Census("c1", false, [.. Five.Select(one => new MemberFate(one, false, null))]).With(logs);

    private static SurvivorLog Log(int member, ulong index = 100, ushort check = 7) =>
        new("c1", $"a{member}", new LogPosition(index, 2), Five) { State = new(100, 100, 50) { Samples = [new([1], 2, check)] } };
}
