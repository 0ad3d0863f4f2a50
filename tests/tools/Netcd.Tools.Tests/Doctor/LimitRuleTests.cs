using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

public sealed class LimitRuleTests
{
    private const string Reports = "/registry/a.io/reports/";

    private readonly ObservedCluster _cluster = ObservedCluster.Saved();

    [Theory]
    [InlineData("refuse", 799, null, null)]
    [InlineData("refuse", 800, "has 80% of its key limit.", "At the limit, new keys there are refused.")]
    [InlineData("refuse", 1000, "has reached its key limit.", "New keys there are refused. Updates and deletes still work.")]
    [InlineData("warn", 5000, "has reached its key limit.", "The rule only warns, so the keys can go on to fill the store.")]
    public void A_prefix_near_its_limit_is_named_once(string action, int keys, string? summary, string? consequence)
    {
        Limit(action, keys, 1, 2, 3);
        var finding = _cluster.Judge().Findings.SingleOrDefault();
        Assert.Equal((summary is null ? null : $"{Reports} {summary}", consequence), (finding?.Summary, finding?.Consequence));
        Assert.Equal(summary is null ? null : 1, finding?.Evidence.Count);
    }

    [Fact]
    public void Rules_that_only_some_members_have_are_listed()
    {
        Limit("refuse", 1, 1, 2);
        Limit("warn", 1, 3);
        Assert.Equal(
            ["Only m1 and m2 have the rule \"/registry/{kind}/ 1000\".", "Only m3 has the rule \"/registry/{kind}/ 1000 warn\"."],
            _cluster.Expect(Severity.Warning, "key-limits-differ").Evidence.Take(2));
    }

    [Theory]
    [InlineData(Reports, 0, "", Severity.Note)]
    [InlineData(Reports, 10, "", Severity.Warning)]
    [InlineData(Reports, 10, "warn", Severity.Warning)]
    [InlineData(Reports, 10, "refuse", null)]
    [InlineData("/registry/events/", 10, "", null)]
    public void A_kind_with_most_keys_gets_a_limit_unless_it_has_one(string prefix, int rate, string action, Severity? severity)
    {
        _cluster.Observations.LargestKind = new KindSample(prefix, 123_456, 130_000, rate);
        Limit(action, 1, action == "" ? [] : [1, 2, 3]);
        var diagnosis = _cluster.Judge();
        var finding = diagnosis.Findings.Concat(diagnosis.Notes).SingleOrDefault(static one => one.Rule == "runaway-kind");
        Assert.Equal(severity, finding?.Severity);
        Assert.Equal(severity is null ? null : true, finding?.Next[1].Text.Contains($"\"{Reports} 130000\"", StringComparison.Ordinal));
    }

    private void Limit(string action, int keys, params int[] members)
    {
        foreach (var member in members)
        {
            _cluster.SetMetric(member, $$"""netcd_key_limit{action="{{action}}",rule="/registry/{kind}/"}""", 1000);
            _cluster.SetMetric(member, $$"""netcd_key_limit_keys{prefix="{{Reports}}",rule="/registry/{kind}/"}""", keys);
        }
    }
}
