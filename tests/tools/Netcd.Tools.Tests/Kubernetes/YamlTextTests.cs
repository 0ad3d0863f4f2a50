using System.Text.Json.Nodes;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests;

/// <summary>
/// kubectl 1.34.3 created both files in <c>testdata</c> from one object with awkward texts, keys and numbers:
/// <c>kubectl annotate --local --overwrite -f texts.json zz=v -o yaml</c>, and the same with <c>-o json</c>.
/// </summary>
public sealed class YamlTextTests
{
    [Fact]
    public void Yaml_of_awkward_texts_equals_that_of_kubectl() =>
        Assert.Equal(File.ReadAllLines(Data("texts.yaml")), Yaml(Texts).TrimEnd('\n').Split('\n'));

    [Fact]
    public void Json_of_awkward_texts_equals_that_of_kubectl()
    {
        var json = new StringWriter();
        JsonText.Write(Texts, json);
        Assert.Equal(File.ReadAllText(Data("texts.json")), json.ToString());
    }

    [Fact]
    public void Awkward_texts_survive_a_round_trip() =>
        Assert.True(JsonNode.DeepEquals(Texts, YamlText.Read(Yaml(Texts))));

    [Theory]
    [InlineData("a: yes\nb: 010\nc: 1_000\nd: ~\ne: 2006-01-02\nf: !!str 5\ng: '5'", """{"a":true,"b":8,"c":1000,"d":null,"e":"2006-01-02","f":"5","g":"5"}""")]
    [InlineData("a: &x {b: [1]}\nc: *x\nd: {<<: *x, e: 2}", """{"a":{"b":[1]},"c":{"b":[1]},"d":{"e":2,"b":[1]}}""")]
    [InlineData("1: a\ntrue: b\n1.5: c", """{"1":"a","true":"b","1.5":"c"}""")]
    [InlineData("""{"a": [1, "x"]}""", """{"a":[1,"x"]}""")]
    [InlineData("# nothing", "null")]
    public void Yaml_is_read_as_kubectl_reads_it(string yaml, string json) =>
        Assert.Equal(json, YamlText.Read(yaml)?.ToJsonString() ?? "null");

    [Theory]
    [InlineData("a: 1\nb: [", "line 3, column 1: ")]
    [InlineData("a: [\n  b: c\nd: [e]\n", "line ")]
    [InlineData("a: [\nprogress: 600\nselector:\n  x: y\n", "line ")]
    [InlineData("a: 1\na: 2", "line 2, column 1: the key 'a' occurs twice")]
    [InlineData("a: *x", "line 1, column 4: there is no anchor 'x'")]
    [InlineData("a: 1\n---\nb: 2", "line 2, column 1: there is more than one document")]
    [InlineData("a: .inf", "line 1, column 4: the number .inf is not possible here")]
    public void Mistakes_are_reported_with_line_and_column(string yaml, string message) =>
        Assert.StartsWith(message, Assert.Throws<ObjectFormatException>(() => YamlText.Read(yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public void Aliases_cannot_expand_without_limit()
    {
        var lines = Enumerable.Range(1, 20).Select(level => $"a{level}: &a{level} [{string.Join(", ", Enumerable.Repeat($"*a{level - 1}", 10))}]");
        var yaml = $"a0: &a0 x\n{string.Join('\n', lines)}";
        Assert.Contains("too large", Assert.Throws<ObjectFormatException>(() => YamlText.Read(yaml)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Aliases_cannot_nest_without_limit()
    {
        var lines = Enumerable.Range(1, 3).Select(level => $"a{level}: &a{level} {new string('[', 100)}*a{level - 1}{new string(']', 100)}");
        var yaml = $"a0: &a0 x\n{string.Join('\n', lines)}";
        Assert.StartsWith("line 4, ", Assert.Throws<ObjectFormatException>(() => YamlText.Read(yaml)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_whose_order_has_cycles_can_be_written()
    {
        var random = new Random(1);
        string[] keys = ["a10", "a1b", "a01", "a1", "a1-", "a9", "a09", "a00"];
        var members = Enumerable.Range(0, 500).Select(number => keys[random.Next(keys.Length)] + random.Next(99));
        var node = new JsonObject(members.Distinct().Select(key => KeyValuePair.Create<string, JsonNode?>(key, key)));
        Assert.True(JsonNode.DeepEquals(node, YamlText.Read(Yaml(node))));
    }

    private static JsonObject Texts =>
        ObjectReader.Read(File.ReadAllBytes(Data("texts.json")), KindTable.BuiltIn)!.Content!;

    private static string Yaml(JsonNode node)
    {
        var text = new StringWriter();
        YamlText.Write(node, text);
        return text.ToString();
    }

    private static string Data(string name) =>
        Path.Combine(Fixtures.RepositoryRoot, "tests", "tools", "Netcd.Tools.Tests", "Kubernetes", "testdata", name);
}
