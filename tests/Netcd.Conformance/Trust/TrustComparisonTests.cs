using Netcd.Conformance.Trust.Certificates;
using Netcd.Conformance.Trust.Generator;
using Netcd.Conformance.Trust.Probes;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust;

/// <summary>The parts of <c>tools/compare-trust</c>.</summary>
public sealed class TrustComparisonTests
{
    private const int Seeds = 100;

    [Fact]
    public void The_hundred_PKIs_have_every_oddity() => Assert.InRange(PkiGenerator.Oddities.Count, 1, Seeds);

    [Fact]
    public void A_seed_gives_the_same_PKI_again()
    {
        static string Shape(int seed) =>
            PkiGenerator.Make(seed) is var pki ? $"{pki} {string.Join(',', pki.Sent.Select(one => one.Serial))}" : "";
        var seeds = Enumerable.Range(Seeds, 20).ToList();

        Assert.Equal(seeds.ConvertAll(Shape), seeds.ConvertAll(Shape));
    }

    [Fact]
    public void Every_known_difference_is_documented()
    {
        var page = File.ReadAllText(Path.Combine(Fixtures.RepositoryRoot, "docs", "security.md"));
        var section = Assert.Single(page.Split("\n#"), part => part.TrimStart('#', ' ').StartsWith("Differences from Go"));

        Assert.All(ListedDifference.All, listed => Assert.Contains(listed.Words, section));
    }

    [Fact]
    public void No_listed_difference_excuses_accepting_what_Go_refuses()
    {
        var pki = new Pki(1) { IsOwnPair = true };
        pki.Leaf.Key = pki.NewKey(PoolKeyKind.Rsa1024);
        var (accepts, ends) = (new TrustAnswer(Accepts: true, ""), TrustAnswer.Ended("key too small"));

        Assert.Equal(TrustOutcome.ListedDifference, new TrustResult(pki, default, accepts, ends).Outcome);
        Assert.Equal(TrustOutcome.AcceptedAlthoughGoRefuses, new TrustResult(pki, default, ends, accepts).Outcome);
    }

    // Both programs refuse this hash, so they would not notice a wrong one.
    [Theory]
    [InlineData("abc", "8eb208f7e05d987a9b044a8e98c6b087f15a0bfc")]
    [InlineData("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", "12a053384a9c0c88e405a06c27dcf49ada62eb2b")]
    public void Ripemd160_gives_the_published_hashes(string text, string hash) =>
        Assert.Equal(hash, Convert.ToHexStringLower(Ripemd160.Hash(System.Text.Encoding.ASCII.GetBytes(text))));
}
