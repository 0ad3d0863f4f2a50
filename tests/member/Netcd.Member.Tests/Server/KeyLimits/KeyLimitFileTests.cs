using System.Text;
using Netcd.Server.Jobs.KeyLimits;

namespace Netcd.Server.Tests.KeyLimits;

public sealed class KeyLimitFileTests
{
    private const string Cluster = """
        # Kubernetes
        /registry/*/          1
        /registry/{kind}/     2
        /registry/*/kube-system/ none
        /registry/{kind}/*/   3 warn
        /registry/events/     4   # they are many
        /registry/leases/     none
        /registry/            5
        /registry/leases/shop/ 8
        job-                  6
        "a b\x00"             7
        """;

    [Theory]
    [InlineData("/registry/pods/shop/web", "/registry/=5 /registry/pods/=1 /registry/pods/shop/=3")]
    [InlineData("/registry/events/shop/e", "/registry/=5 /registry/events/=4 /registry/events/shop/=3")]
    [InlineData("/registry/leases/nodes/l", "")]
    [InlineData("/registry/leases/shop/l", "/registry/leases/shop/=8")]
    [InlineData("/registry/pods/kube-system/p", "")]
    [InlineData("/registry/a.io/reports/r", "/registry/=5 /registry/a.io/=1 /registry/a.io/reports/=2")]
    [InlineData("/registry/services/specs/s", "/registry/=5 /registry/services/=1 /registry/services/specs/=2")]
    [InlineData("/registry/a.io/r", "/registry/=5 /registry/a.io/=1")]
    [InlineData("/registry//r", "/registry/=5 /registry//=1")]
    [InlineData("/registry/health", "/registry/=5")]
    [InlineData("/registry/", "/registry/=5")]
    [InlineData("/registry", "")]
    [InlineData("job-17", "job-=6")]
    [InlineData("a b\0c", "a b\0=7")]
    public void Each_prefix_of_a_key_gets_the_rule_with_the_fewest_wildcards_and_then_the_first(string key, string expected)
    {
        var matches = Parse(Cluster).Match(Encoding.UTF8.GetBytes(key));
        Assert.Equal(expected, string.Join(' ', matches.OrderBy(one => one.Length).Select(one => $"{key[..one.Length]}={one.Rule.KeysMax}")));
    }

    [Theory]
    [InlineData("/a/", "line 2: expected PREFIX KEYS")]
    [InlineData("/a/ 1 refuse", "line 2: expected PREFIX KEYS")]
    [InlineData("/a/ 1 000", "line 2: expected PREFIX KEYS")]
    [InlineData("- prefix: /a/", "line 2: expected PREFIX KEYS")]
    [InlineData("100 /a/", "line 2: the number of keys must be in plain digits")]
    [InlineData("/a/ 10k", "line 2: the number of keys must be in plain digits")]
    [InlineData("/a/ -1", "line 2: the number of keys must be in plain digits")]
    [InlineData("/a/ 1,000", "line 2: the number of keys must be in plain digits")]
    [InlineData("/a/ 99999999999999999999", "line 2: the number of keys must be in plain digits")]
    [InlineData("/a/: 5", "line 2: put a prefix that ends with ':' in double quotes")]
    [InlineData("'/a/' 5", "line 2: put a prefix with the character U+0027 in double quotes")]
    [InlineData("\u200b/a/ 5", "line 2: put a prefix with the character U+200B in double quotes")]
    [InlineData("\"/a/ 5", "line 2: the quoted prefix is not valid")]
    [InlineData("\"/a/\": 5", "line 2: the quoted prefix is not valid")]
    [InlineData("\"/caf\ufffd/\" 5", "line 2: the prefix is not UTF-8")]
    [InlineData("/a/* 5", "line 2: the prefix ends with a wildcard")]
    [InlineData("/a*/ 5", "line 2: the only wildcards are")]
    [InlineData("/{kinds}/ 5", "line 2: the only wildcards are")]
    [InlineData("*/*/*/*/*/*/*/*/*/ 5", "line 2: a prefix can have at most 8 wildcards")]
    [InlineData("\"/first/\" 5 warn", "line 2: line 1 has the same prefix")]
    public void A_bad_line_is_named(string line, string problem) => Assert.StartsWith(
        problem, Assert.Throws<FormatException>(() => Parse($"/first/ 1\n{line}\n")).Message, StringComparison.Ordinal);

    [Fact]
    public void Files_of_any_editor_have_the_same_rules()
    {
        var text = Cluster.ReplaceLineEndings("\r\n").Replace("   ", "\t", StringComparison.Ordinal);
        Assert.All(
            new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode },
            encoding => Assert.Equal(Describe(Parse(Cluster)), Describe(KeyLimitFile.Parse([.. encoding.GetPreamble(), .. encoding.GetBytes(text)]))));
        Assert.Empty(Parse("").All);

        static string[] Describe(KeyLimitRules rules) => [.. rules.All.Select(rule => $"{rule.Pattern.Text} {rule.KeysMax} {rule.Action}")];
    }

    [Fact]
    public void A_file_may_have_its_largest_size_in_one_prefix_but_no_more()
    {
        var prefix = new string('k', KeyLimitFile.BytesMax - 2);
        Assert.Single(Parse($"{prefix} 1").Match(Encoding.UTF8.GetBytes(prefix)));
        Assert.Equal("the file is larger than 256 KiB", Assert.Throws<FormatException>(() => Parse($"{prefix} 10")).Message);
    }

    private static KeyLimitRules Parse(string text) => KeyLimitFile.Parse(Encoding.UTF8.GetBytes(text));
}
