using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests.Cluster;

public sealed class JsonPathTests
{
    private const string Object = """
        metadata: {labels: {example.com/app: web}}
        spec: {replicas: 3, ports: [{name: a, port: 1}, {name: b, port: 2}]}
        status: {conditions: [{type: Ready, status: "True"}, {type: Idle, status: "False"}]}
        """;

    [Theory]
    [InlineData(".spec.replicas", "3")]
    [InlineData(".spec.ports[1].port", "2")]
    [InlineData(".spec.ports[-1].name", "b")]
    [InlineData(".spec.ports[*].name", "a")]
    [InlineData(".status.conditions[?(@.type==\"Idle\")].status", "False")]
    [InlineData(".status.conditions[?(@.type=='Ready')].status", "True")]
    [InlineData(".status.conditions[?(@.type!='Ready')].type", "Idle")]
    [InlineData(@".metadata.labels.example\.com/app", "web")]
    [InlineData(".metadata.labels['example.com/app']", "web")]
    [InlineData(".spec.none.deeper", "")]
    [InlineData(".spec.ports[9].name", "")]
    [InlineData(".spec.replicas[0]", "")]
    [InlineData("{.spec.replicas}", "")]
    [InlineData("..replicas", "")]
    public void Path_returns_the_first_matching_value(string path, string value) =>
        Assert.Equal(value, JsonPath.Find(new ObjectPart(YamlText.Read(Object)), path).Text);
}
