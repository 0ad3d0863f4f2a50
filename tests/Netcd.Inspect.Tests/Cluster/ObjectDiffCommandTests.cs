namespace Netcd.Inspect.Tests.Cluster;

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
        data: {word: {{Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(word))}}, same: {{same}} }
        """;
}
