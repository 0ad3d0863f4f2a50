using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Tests.Cluster;

public sealed class LabelSelectorTests
{
    private static readonly Dictionary<string, string> Labels = new(StringComparer.Ordinal)
    {
        ["app"] = "web", ["tier"] = "", ["example.com/weight"] = "10",
    };

    [Theory]
    [InlineData("", true)]
    [InlineData("app=web", true)]
    [InlineData("app==web", true)]
    [InlineData("app = web , tier=", true)]
    [InlineData("app=db", false)]
    [InlineData("app!=db", true)]
    [InlineData("other!=x", true)]
    [InlineData("app", true)]
    [InlineData("other", false)]
    [InlineData("!other", true)]
    [InlineData("! app", false)]
    [InlineData("app in (db, web)", true)]
    [InlineData("app in (db)", false)]
    [InlineData("app notin (db),tier", true)]
    [InlineData("other notin (db)", true)]
    [InlineData("app notin (web,db)", false)]
    [InlineData("example.com/weight>9", true)]
    [InlineData("example.com/weight<9", false)]
    [InlineData("app>9", false)]
    [InlineData("other in (a),app", false)]
    public void Selector_matches_the_same_labels_as_in_kubectl(string selector, bool matches) =>
        Assert.Equal(matches, LabelSelector.Parse(selector).Matches(Labels.GetValueOrDefault));

    [Theory]
    [InlineData("app=web,")]
    [InlineData(",app")]
    [InlineData("app=a=b")]
    [InlineData("app in db")]
    [InlineData("app in (db")]
    [InlineData("=x")]
    [InlineData("a b")]
    public void Invalid_selectors_are_rejected(string selector) =>
        Assert.Throws<FormatException>(() => LabelSelector.Parse(selector));
}
