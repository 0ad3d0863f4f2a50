using Netcd.Live.Membership;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Tests;

public sealed class ReplacementTests
{
    private static readonly Replacement Begun = new(3, "m3", new NewMember("m3", ["http://m3"]), IsResumed: true);

    [Theory]
    [InlineData("m3", "m3", true)]
    [InlineData("3",  "m3", true)]
    [InlineData("9",  "m3", true)]
    [InlineData("m3", "",   false)]
    [InlineData("9",  "",   false)]
    public void Each_name_of_an_unfinished_replacement_continues_it(string given, string published, bool works)
    {
        var roll = Roll(Row(9, published, "m3", works, isLearner: true));

        Assert.True(Begun.IsHalfDone(roll));
        Assert.Equal([new ChangeStep(Begun.Successor, null)], Replacement.Find(roll, given, [Begun]).Plan(roll, given).Steps);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_successor_that_has_failed_is_replaced_by_a_voter(bool isLearner)
    {
        var found = Replacement.Find(Roll(Row(9, "m3", "m3", works: false, isLearner)), "m3", [Begun]);

        Assert.Equal((9UL, false), (found.OldId, found.Successor.StaysLearner));
    }

    [Fact]
    public void A_record_whose_successor_votes_no_longer_stands_for_that_member_or_comes_first()
    {
        var roll = Roll(Row(9, "m3", "m3"));
        var abandoned = Begun with { OldId = 2, OldName = "m2" };

        Assert.All([Begun, abandoned], record => Assert.Equal((9UL, false), (Replacement.Find(roll, "9", [record]).OldId, record.IsHalfDone(roll))));
    }

    [Fact]
    public void Only_its_ID_replaces_a_working_member_in_its_place()
    {
        var roll = Roll(Row(9, "m3", "m3"));

        Assert.Throws<MembershipException>(() => Replacement.Find(roll, "m3", []).Plan(roll, "m3"));
        Assert.Equal(2, Replacement.Find(roll, "9", []).Plan(roll, "9").Steps.Count);
    }

    [Fact]
    public void An_ID_wins_over_a_name_and_a_shared_name_is_refused()
    {
        Assert.Equal(1UL, Replacement.Find(Roll(Row(9, "1", "m3")), "1", []).OldId);
        Assert.Throws<MembershipException>(() => Replacement.Find(Roll(Row(9, "m2", "m3")), "m2", []));
    }

    private static MemberRoll Roll(PolledMember third) => new(1, "", [Row(1, "m1", "m1"), Row(2, "m2", "m2"), third]);

    private static PolledMember Row(ulong id, string name, string host, bool works = true, bool isLearner = false) =>
        new(new Member { ID = id, Name = name, PeerURLs = { $"http://{host}" }, IsLearner = isLearner }, "", works ? new StatusResponse { Leader = 1 } : null);
}
