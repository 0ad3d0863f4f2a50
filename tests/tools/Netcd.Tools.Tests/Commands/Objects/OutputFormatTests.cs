using System.Text.Json.Nodes;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class OutputFormatTests
{
    [Theory]
    [InlineData("tour", "\"pods\":{\"Running\":1}")]
    [InlineData("tree", "\"owned\":[{\"created\":null,\"kind\":\"Pod\"")]
    [InlineData("diff", "\"change\":\"added\",\"resource\":\"pods\"")]
    public async Task Json_and_yaml_contain_the_same_data(string command, string part)
    {
        var json = JsonNode.Parse((await Store().RunAsync(command, "-w", "json")).Output)!;
        Assert.Contains(part, json.ToJsonString(), StringComparison.Ordinal);
        Assert.True(JsonNode.DeepEquals(json, RegistryStore.Parse((await Store().RunAsync(command, "-o", "yaml")).Output)));
    }

    private static FakeStore Store() => RegistryStore.Of("""
        apiVersion: v1
        kind: Pod
        metadata: {name: p, namespace: default, ownerReferences: [{kind: Job, name: j, uid: u}]}
        status: {phase: Running}
        """);
}
