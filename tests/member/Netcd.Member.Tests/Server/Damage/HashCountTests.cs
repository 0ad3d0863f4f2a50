using Netcd.Base;
using Netcd.Server.Jobs.Damage;

namespace Netcd.Server.Tests.Damage;

public sealed class HashCountTests
{
    // One letter for each voter that answers: s has the same hash, o another, n is not asked. Capitals have confirmed data.
    [Theory]
    [InlineData(1, true, "", "majority")]
    [InlineData(1, false, "s", "majority")]
    [InlineData(1, false, "S", "confirmed")]
    [InlineData(2, true, "s", "confirmed")]
    [InlineData(3, true, "sn", "confirmed")]
    [InlineData(3, true, "s", "majority")]
    [InlineData(3, true, "S", "confirmed")]
    [InlineData(3, true, "Os", "disputed")]
    [InlineData(3, true, "Ns", "majority")]
    [InlineData(3, true, "OS", "confirmed")]
    [InlineData(3, true, "oo", "outvoted")]
    [InlineData(3, true, "O", "open")]
    [InlineData(5, true, "S", "open")]
    [InlineData(5, true, "Ss", "confirmed")]
    public void Unconfirmed_copies_confirm_nobody_against_a_confirmed_one(int voters, bool isVoter, string answers, string expected)
    {
        var peers = answers.Select((one, i) => (new ClusterMember(new MemberId((ulong)i + 1), "m", [], [], false), char.IsUpper(one)));
        var count = new HashCount(own: 1, voters, isVoter, [.. peers]);

        foreach (var one in answers.Where(static one => one is not ('n' or 'N')))
        {
            count.Add(new PeerHashes.Answer(one is 's' or 'S' ? 1u : 2u, MayComeLater: false), char.IsUpper(one), mayOutvote: true);
        }

        Assert.Equal(expected, count switch
        {
            { IsOutvoted: true } => "outvoted",
            { MayConfirm: true } => "confirmed",
            { HasMajority: true } => count.IsDisputed ? "disputed" : "majority",
            _ => "open",
        });
    }
}
