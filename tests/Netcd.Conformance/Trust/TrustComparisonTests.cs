using Netcd.Conformance.Trust.Certificates;
using Netcd.Conformance.Trust.Generator;
using Netcd.Conformance.Trust.Probes;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Trust;

/// <summary>netcd trusts whom Go trusts. <c>tools/compare-trust</c> runs more seeds.</summary>
public sealed class TrustComparisonTests(ITestOutputHelper output)
{
    private const int Seeds = 100;

    [Fact]
    public async Task A_hundred_PKIs_get_the_same_answers_as_from_Go()
    {
        var comparison = new TrustComparison(Path.Combine(Fixtures.RepositoryRoot, "artifacts", "trust"));
        var all = new List<IReadOnlyList<TrustResult>>();
        comparison.Compared = all.Add;

        await comparison.RunAsync(Enumerable.Range(1, Seeds), jobs: 2, CancellationToken.None);

        output.WriteLine(comparison.Report.ToString());
        var faults = all.Where(results => results.Any(result => result.IsFault)).Select(comparison.Describe);
        Assert.True(comparison.Report.Faults == 0, string.Join('\n', faults));
        Assert.Equal(Seeds, comparison.Report.Pkis);

        // A generator or a probe with a fault would make both programs refuse everything.
        foreach (var question in all.SelectMany(results => results).GroupBy(result => result.Question))
        {
            Assert.InRange(question.Count(result => result.Go.Accepts), Seeds / 4, Seeds * 3 / 4);
        }

        var onMetricsPort = all.SelectMany(results => results)
            .Where(result => result.Question == TrustQuestion.MetricsPort && result.Pki.Seed <= DeployedOddities.All.Length)
            .OrderBy(result => result.Pki.Seed);
        Assert.Equal(DeployedOddities.All.Select(one => one.GoAccepts), onMetricsPort.Select(one => one.Go.Accepts));
    }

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
        var page = File.ReadAllText(Path.Combine(Fixtures.RepositoryRoot, "docs", "reference", "differences.md"));
        var section = Assert.Single(page.Split("\n#"), part => part.TrimStart('#', ' ').StartsWith("Differences from Go"));

        Assert.All(ListedDifference.All, listed => Assert.Contains(listed.Words, section));
        Assert.All(ListedDifference.FileForms, form => Assert.Contains(form.Words, section));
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
