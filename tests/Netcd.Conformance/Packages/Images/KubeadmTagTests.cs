using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Images;

/// <summary>kubeadm replaces the image of etcd unless its tag is a higher semantic version than the wanted one.</summary>
public sealed partial class KubeadmTagTests
{
    [Fact]
    public async Task Tags_rank_above_every_etcd_3_7_and_in_the_order_of_netcds_releases()
    {
        List<string> ascending = ["3.6.8-0", "3.7.0-0", "3.7.1-0", "3.7.1", "3.7.40-1"];
        foreach (var version in new[] { "0.1.1-dev.9+g0a.01", "0.1.1-dev.10+g0b", "1.0.0-rc.1", "1.0.0", "1.9.0", "1.10.0" })
        {
            ascending.Add((await TagAsync(version)).Success.TrimEnd());
        }

        ascending.Add("3.8.0-0");
        Assert.Contains("3.7.999-netcd.1.0.0", ascending);
        Assert.All(ascending.SelectMany(tag => new[] { tag, tag + "-shell" }), tag => Assert.Matches(Semantic(), tag));
        Assert.All(ascending.Zip(ascending.Skip(1)), pair => Assert.True(IsLower(pair.First, pair.Second), $"{pair}"));
    }

    [Theory]
    [InlineData("1.0.0-rc.01")]
    [InlineData("1_0")]
    public async Task A_version_that_kubeadm_cannot_parse_gets_no_tag(string version) =>
        Assert.Equal(2, (await TagAsync(version)).ExitCode);

    private static Task<ProcessResult> TagAsync(string version) =>
        ProcessRunner.RunAsync(Path.Combine(Fixtures.RepositoryRoot, "packaging", "images", "kubeadm-tag"), [version]);

    // The order of Kubernetes' package util/version, which compares a number and a word as two texts.
    private static bool IsLower(string left, string right)
    {
        var (lefts, rights) = (left.Split('-', 2), right.Split('-', 2));
        if (lefts[0] != rights[0])
        {
            return Version.Parse(lefts[0]) < Version.Parse(rights[0]);
        }

        if (lefts.Length == 1 || rights.Length == 1)
        {
            return lefts.Length > rights.Length;
        }

        var (first, second) = lefts[1].Split('.').Zip(rights[1].Split('.')).First(pair => pair.First != pair.Second);
        return int.TryParse(first, out var one) && int.TryParse(second, out var other)
            ? one < other
            : string.CompareOrdinal(first, second) < 0;
    }

    [GeneratedRegex(@"\A\d+\.\d+\.\d+(?:-(?!0\d+(?:\.|\z))[0-9A-Za-z-]+(?:\.(?!0\d+(?:\.|\z))[0-9A-Za-z-]+)*)?\z")]
    private static partial Regex Semantic();
}
