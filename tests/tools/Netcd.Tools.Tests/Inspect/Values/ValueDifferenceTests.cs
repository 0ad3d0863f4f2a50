using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests.Values;

public sealed class ValueDifferenceTests
{
    [Theory]
    [InlineData("a\nb\nc", "a\nc", "- b")]
    [InlineData("a\nb\nc", "a\nx\nb\nc\ny", "+ x|+ y")]
    [InlineData("", "a", "+ a")]
    [InlineData("a\n", "a", "- (newline at the end)")]
    [InlineData("a", "a\n", "+ (newline at the end)")]
    [InlineData("1\n2\n3\n4", "4\n1\n2\n3", "+ 4|- 4")]
    [InlineData("a\eb", "ok", @"- a\x1bb|+ ok")]
    public void Texts_are_compared_by_line(string before, string after, string lines) =>
        Assert.Equal(lines, string.Join('|', LineDifference.Lines(before, after)));

    [Theory]
    [InlineData("""{"a":"\ud800"}""")]
    [InlineData("""{"\ud800":1}""")]
    [InlineData("""{"a":1e99999999999}""")]
    public void Json_with_unreadable_fields_is_compared_by_line(string before) =>
        Assert.Equal("""+ {"a":1}""", Lines(before, """{"a":1}""").Last());

    [Fact]
    public void Json_objects_are_compared_by_field() =>
        Assert.Equal(
            [
                "~ replicas: 1 -> 3", "- old: true", "~ list[web].image: \"nginx:1\" -> \"nginx:2\"",
                "+ list[log]: {\"name\":\"log\"}", "~ text:", "    - b", "    + c", "+ more: null",
            ],
            Lines(
                """{"replicas":1,"old":true,"list":[{"name":"web","image":"nginx:1"}],"text":"a\nb","same":[1]}""",
                """{"replicas":3,"list":[{"name":"web","image":"nginx:2"},{"name":"log"}],"text":"a\nc","same":[1],"more":null}"""));

    [Fact]
    public void Kubernetes_objects_are_compared_by_field_without_managed_fields()
    {
        Assert.Equal(["~ data.a: \"1\" -> \"2\""], ValueDifference.Lines(Object("1"), Object("2")));

        static ValueContent Object(string data) => ValueContent.Read(ObjectWriter.Write(
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "ConfigMap",
                ["metadata"] = new JsonObject
                {
                    ["name"] = "c",
                    ["managedFields"] = new JsonArray(new JsonObject { ["manager"] = data }),
                },
                ["data"] = new JsonObject { ["a"] = data },
            },
            ValueEncoding.Protobuf, KindTable.BuiltIn));
    }

    [Fact]
    public void Other_values_are_compared_by_size() =>
        Assert.Equal(["~ 4 B -> binary, 2 B"], ValueDifference.Lines(Value("text"), Value("\0\0")));

    private static IEnumerable<string> Lines(string before, string after) =>
        ValueDifference.Lines(Value(before), Value(after));

    private static ValueContent Value(string text) => ValueContent.Read(Encoding.UTF8.GetBytes(text));
}
