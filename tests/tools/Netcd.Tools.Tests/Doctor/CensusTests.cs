using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;
using Netcd.Doctor.Survivors;

namespace Netcd.Doctor.Tests;

public sealed class CensusTests
{
    [Theory]
    [InlineData("c:a1:5:100", "c:a2:5:103", "m2 has the best log: it has all entries of m1, and 3 more.")]
    [InlineData("c:a1:6:100", "c:a2:5:900", "m1 has the best log: it ends in term 6, that of m2 in term 5.")]
    [InlineData("c:a1:5:100", "c:a6:5:101", "m6 has the best log: it has all entries of m1, and 1 more.")]
    [InlineData("c:a6:5:100", "c:a2:5:100", "m2 and m6 have the same log, and no survivor has a newer one.")]
    [InlineData("c:a1:5:100", "c:ff:5:101", "member ff has the best log: it has all entries of m1, and 1 more.")]
    public void The_later_term_wins_and_then_the_longer_log_even_of_a_learner(string first, string second, string reason)
    {
        var census = FiveAndALearner().With([Log(first), Log(second)]);

        Assert.Equal((reason, false), (census.Reason, census.CouldHaveQuorum));
    }

    [Fact]
    public void Only_a_single_survivor_needs_no_known_log()
    {
        var one = FiveAndALearner().WithRunning(["a1"]);

        Assert.Empty(one.Unread);
        Assert.Equal("m1", Assert.Single(one.With([Log("c:a2:1:1")]).Unread).ToString());
    }

    [Fact]
    public void Stopped_voters_count_for_a_quorum_but_learners_and_lost_members_do_not()
    {
        var two = FiveAndALearner().WithRunning(["a1", "a2", "a6"]);
        var three = two.With([Log("c:a3:1:1")]);

        Assert.Equal((false, true, false), (two.CouldHaveQuorum, three.CouldHaveQuorum, three.Without(["m2"]).CouldHaveQuorum));
    }

    [Fact]
    public void A_log_survives_as_text_and_no_part_or_misspelling_of_it_is_read()
    {
        var log = Log("c:a1:5:100") with { Members = [new("a1", "it's, me", ["https://a:1", "https://b:2"], [], true), new("ff", "", [], ["http://c"], false)] };
        var text = log.ToString();

        Assert.Equivalent(log, SurvivorLog.TryParse($" {text}\r"), strict: true);
        Assert.All(Enumerable.Range(0, text.Length), length => Assert.Null(SurvivorLog.TryParse(text[..length])));
        Assert.Null(SurvivorLog.TryParse(text.Replace(":100:", ":101:", StringComparison.Ordinal)));
    }

    private static SurvivorLog Log(string text) => text.Split(':') is [var cluster, var member, var term, var index]
        ? new SurvivorLog(cluster, member, new LogPosition(ulong.Parse(index, null), ulong.Parse(term, null)), [])
        : throw new FormatException(text);

    private static Census FiveAndALearner() => new(
        "c", false, [.. Enumerable.Range(1, 6).Select(n => new MemberFate(new ListedMember($"a{n}", $"m{n}", [], [], n == 6), false, null))]);
}
