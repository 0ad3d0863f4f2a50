using Netcd.Server.Jobs.Damage;

namespace Netcd.Server.Tests.Damage;

public sealed class RepairWitnessesTests
{
    // Each letter is a witness: 'a' agrees, 'd' differs, and 's' is silent. A capital has confirmed data.
    [Theory]
    [InlineData("a", true)]
    [InlineData("A", true)]
    [InlineData("ad", true)]
    [InlineData("aS", true)]
    [InlineData("AD", true)]
    [InlineData("aaD", false)]
    [InlineData("d", false)]
    [InlineData("sS", false)]
    [InlineData("", false)]
    public void A_database_needs_a_witness_that_no_better_one_contradicts(string witnesses, bool isAccepted)
    {
        var opinions = witnesses.Select(one => (one switch { 'a' or 'A' => 1u, 'd' or 'D' => 2u, _ => (uint?)null }, char.IsUpper(one)));

        Assert.Equal(isAccepted, RepairWitnesses.Accept(1, [.. opinions]));
    }
}
