using Netcd.Daemon.Flags;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Flags;

/// <summary>docs/reference/configuration.md must describe exactly the flags of the server.</summary>
public sealed class ConfigurationPageTests
{
    private static readonly string Page = Path.Combine(Fixtures.RepositoryRoot, "docs", "reference", "configuration.md");

    /// <summary>
    /// If <c>UPDATE_TESTDATA=1</c> is set, as in tools/make-configuration-page, this writes the tables.
    /// </summary>
    [Fact]
    public void The_tables_of_the_page_equal_the_flag_table()
    {
        var actual = File.ReadAllText(Page);
        var expected = ConfigurationPage.Update(actual);
        if (Environment.GetEnvironmentVariable("UPDATE_TESTDATA") == "1")
        {
            File.WriteAllText(Page, expected);
            return;
        }

        Assert.True(expected == actual, "docs/reference/configuration.md is outdated: run tools/make-configuration-page");
    }

    [Fact]
    public void The_page_lists_every_feature_gate()
    {
        var page = File.ReadAllText(Page);
        Assert.All(
            FeatureGates.Parse(""),
            gate => Assert.Contains($"\n| `{gate.Key}` | {(gate.Value ? "on" : "off")} | ", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_help_text_of_every_flag_ends_with_a_full_stop() =>
        Assert.All(
            FlagTable.All.Where(flag => flag.Help.Length > 0),
            flag => Assert.EndsWith(".", flag.Help, StringComparison.Ordinal));
}
