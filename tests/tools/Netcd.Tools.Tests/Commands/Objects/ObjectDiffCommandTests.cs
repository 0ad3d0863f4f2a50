using System.Text;
using Netcd.Commands.Objects;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;

namespace Netcd.Commands.Tests.Objects;

public sealed class ObjectDiffCommandTests
{
    // Revisions 2 to 7.
    private static FakeStore Store() => RegistryStore.Of(
        ConfigMap("a", "color: green"),
        ConfigMap("b", ""),
        Secret("old", "c2FtZQ=="),
        ConfigMap("a", "color: blue"),
        Secret("new", "c2FtZQ=="),
        "{apiVersion: v1, kind: Node, metadata: {name: node-1}}").Delete("/registry/configmaps/default/b");

    [Fact]
    public async Task Objects_are_named_as_in_kubectl_with_their_changed_fields()
    {
        var result = await Store().RunAsync("diff", "--rev=4..");
        Assert.Equal(
            """
            ~ configmaps/a -n default
                ~ data.color: "green" -> "blue"
            - configmaps/b -n default
            + nodes/node-1
            ~ secrets/s -n default
                ~ data.word: "*** (before)" -> "*** (after)"
            revision 4 to 8: 1 added, 2 changed, 1 deleted

            """, result.Output);
    }

    [Theory]
    [InlineData("~ configmaps/a -n default|- configmaps/b -n default", "cm")]
    [InlineData("~ configmaps/a -n default", "cm", "a")]
    [InlineData("", "cm", "-n", "other")]
    [InlineData("+ nodes/node-1", "node/node-1")]
    [InlineData("~ configmaps/a -n default", "cm/a", "secret/b")]
    [InlineData("~ configmaps/a -n default|- configmaps/b -n default", "cm/a", "cm/b")]
    public async Task Arguments_select_objects(string lines, params string[] arguments)
    {
        var result = await Store().RunAsync(["diff", "--rev=4..", "--names-only", .. arguments]);
        Assert.Equal(lines, string.Join('|', result.Output.Split('\n')[..^2]));
    }

    [Fact]
    public async Task Malformed_secret_is_compared_and_hidden()
    {
        var result = await new FakeStore()
            .Put("/registry/secrets/default/s", """{"kind":"Secret","apiVersion":"v1","metadata":"x","data":"a"}""")
            .Put("/registry/secrets/default/s", """{"kind":"Secret","apiVersion":"v1","metadata":"x","data":"b"}""")
            .RunAsync("diff", "--rev=2..");
        Assert.Contains("data: \"*** (before)\" -> \"*** (after)\"", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ValueEncoding.Protobuf, "Secret", "Secreu")]
    [InlineData(ValueEncoding.Protobuf, "\u0012\u0013\n\bpassword", "2\u0013\n\bpassword")]
    [InlineData(ValueEncoding.Protobuf, "\u0012\u0013\n\bpassword", "\n\u0013\n\bpassword")]
    [InlineData(ValueEncoding.Json, "Secret", "Secreu")]
    [InlineData(ValueEncoding.Json, "\"data", "\"dbta")]
    public async Task A_damaged_secret_is_hidden(ValueEncoding encoding, string sound, string damaged)
    {
        const string Key = "/registry/secrets/default/s";
        var secret = RegistryStore.Parse("{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {password: aHVudGVyMg==}}");
        var value = ObjectWriter.Write(secret, encoding, KindTable.BuiltIn);
        var text = Encoding.Latin1.GetString(value).Replace(sound, damaged, StringComparison.Ordinal);
        var store = new FakeStore().Put(Key, value).Put(Key, Encoding.Latin1.GetBytes(text))
            .Put(Key, Encoding.Latin1.GetBytes(text.Replace("hunter2", "hunter3", StringComparison.Ordinal).Replace("yMg", "yMw", StringComparison.Ordinal)));
        foreach (var range in new[] { "2..3", "3..4" })
        {
            var output = (await store.RunAsync("diff", $"--rev={range}")).Output;
            Assert.Matches(@"\*\*\*|cannot be compared", output);
            Assert.DoesNotMatch("hunter|aHVudGVy", output);
        }
    }

    [Theory]
    [InlineData("", "~ configmaps/a -n default|    ~ data.color: \"green\" -> \"blue\"|- configmaps/b -n default|+ boats.a.io/c")]
    [InlineData("boats.a.io", "+ boats.a.io/c")]
    [InlineData("cm b", "- configmaps/b -n default")]
    public async Task A_second_store_has_its_own_prefix_and_resources(string arguments, string lines)
    {
        const string Space = "{apiVersion: v1, kind: Namespace, metadata: {name: default}}";
        var first = RegistryStore.Of(Space, ConfigMap("a", "color: green"), ConfigMap("b", ""));
        IStoreReader second = new FakeStore().PutObject(Space, "/other").PutObject(ConfigMap("a", "color: blue"), "/other")
            .Put("/other/a.io/boats/c", "{}");
        var result = await CommandResult.RunAsync(
            open => KubernetesCommands.Create(open, second: _ => ValueTask.FromResult(second)),
            first,
            ["k8s", "diff", "--to=second", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        Assert.Equal(lines.Split('|').Order(), result.Output.Split('\n')[..^2].Order());
    }

    private static string ConfigMap(string name, string data) =>
        $"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}, namespace: default}}, data: {{{data}}}}}";

    // The value of "same" does not change between revisions.
    private static string Secret(string word, string same) => $$"""
        apiVersion: v1
        kind: Secret
        metadata:
          name: s
          namespace: default
          annotations: {kubectl.kubernetes.io/last-applied-configuration: {{word}} }
        data: {word: {{Convert.ToBase64String(Encoding.UTF8.GetBytes(word))}}, same: {{same}} }
        """;
}
