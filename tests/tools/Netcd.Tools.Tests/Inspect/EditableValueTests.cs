using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests;

public sealed class EditableValueTests
{
    [Theory]
    [InlineData("\"id\":14841639068965178418", ".json")]
    [InlineData("\"id\":0.12345678901234567890123", ".json")]
    [InlineData("\"<<\":{\"a\":1}", ".json")]
    [InlineData("\"id\":\"\\ud800\"", ".json")]
    [InlineData("\"id\":1.5", ".yaml")]
    public void Untouched_data_stays_the_same(string member, string extension)
    {
        var json = $$"""{"apiVersion":"x/v1",{{member}},"kind":"A","s":"aa"}""" + "\n";
        var value = EditableValue.Read(default, Encoding.UTF8.GetBytes(json), KindTable.BuiltIn);
        Assert.Equal(extension, value.Extension);
        Assert.Equal(json.Replace("aa", "bb", StringComparison.Ordinal), Edit(value, "aa", "bb"));
    }

    [Theory]
    [InlineData("kind: Pod", "kind: Node", "kind")]
    [InlineData("apiVersion: v1", "", "apiVersion")]
    [InlineData("name: a", "name: c", "metadata.name")]
    [InlineData("namespace: b", "", "metadata.namespace")]
    public void Identity_cannot_be_changed(string before, string after, string path)
    {
        var value = Protobuf("{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: b}}", KindTable.BuiltIn);
        Assert.Equal($"{path}: cannot be changed", Assert.Throws<ObjectFormatException>(() => Edit(value, before, after)).Message);
    }

    [Theory]
    [InlineData("label", "1.10", "metadata.labels.a")]
    [InlineData("note", "yes", "metadata.annotations.a")]
    [InlineData("final", "010", "metadata.finalizers[0]")]
    [InlineData("inner", "1.10", "spec.pods[0].metadata.labels.a")]
    [InlineData("chosen", "on", "spec.selector.matchLabels.a")]
    public void Texts_of_a_custom_resource_need_quotes_to_look_like_other_values(string before, string after, string path)
    {
        var json = """
            {"apiVersion":"x/v1","kind":"A","metadata":{"annotations":{"a":"noteX"},"finalizers":["finalX"],"labels":{"a":"labelX"}},
            "spec":{"pods":[{"metadata":{"labels":{"a":"innerX","b":1}}}],"selector":{"matchLabels":{"a":"chosenX"}}}}
            """;
        var value = EditableValue.Read(default, Encoding.UTF8.GetBytes(json), KindTable.BuiltIn);
        Assert.Equal(
            $"{path}: must be text; put it in quotes",
            Assert.Throws<ObjectFormatException>(() => Edit(value, $"{before}X", after)).Message);
        Assert.Contains($"\"{after}\"", Edit(value, $"{before}X", $"'{after}'"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_label_that_is_a_number_can_be_mended()
    {
        var json = """{"apiVersion":"x/v1","kind":"A","metadata":{"labels":{"a":1.1}}}"""u8.ToArray();
        var value = EditableValue.Read(default, json, KindTable.BuiltIn);
        Assert.Contains("\"1.10\"", Edit(value, "1.1", "\"1.10\""), StringComparison.Ordinal);
    }

    [Fact]
    public void Protobuf_that_yaml_would_change_is_refused() =>
        Assert.Throws<ObjectFormatException>(() => Protobuf("{apiVersion: v1, kind: ConfigMap, data: {'<<': a}}", KindTable.BuiltIn));

    [Fact]
    public void Added_kinds_can_be_edited()
    {
        var kinds = KindTable.BuiltIn.With(new StringReader("package a a/v1\nkind W\n2 s string"));
        Assert.Contains("bb", Edit(Protobuf("{apiVersion: a/v1, kind: W, s: aa}", kinds), "s: aa", "s: bb"), StringComparison.Ordinal);
    }

    private static EditableValue Protobuf(string yaml, KindTable kinds) =>
        EditableValue.Read(default, ObjectWriter.Write((JsonObject)YamlText.Read(yaml)!, ValueEncoding.Protobuf, kinds), kinds);

    private static string Edit(EditableValue value, string before, string after) =>
        Encoding.UTF8.GetString(value.Encode(value.Text.Replace(before, after, StringComparison.Ordinal)).Span);
}
