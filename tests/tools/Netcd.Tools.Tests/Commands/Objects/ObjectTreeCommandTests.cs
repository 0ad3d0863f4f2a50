using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class ObjectTreeCommandTests
{
    private static FakeStore Store() => RegistryStore.Of(
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default, uid: d, creationTimestamp: '2026-01-10T08:00:00Z'}}",
        Owned("apps/v1", "ReplicaSet", "web-1", "r1", "Deployment/web/d"),
        Owned("apps/v1", "ReplicaSet", "web-2", "r2", "Deployment/web/d"),
        Owned("v1", "Pod", "web-1-a", "p1", "ReplicaSet/web-1/r1"),
        Owned("v1", "Pod", "web-1-b", "p2", "ReplicaSet/web-1/r1"),
        Owned("v1", "Pod", "orphan", "p3", "ReplicaSet/gone/r9"),
        "{apiVersion: v1, kind: Pod, metadata: {name: alone, namespace: default, uid: p4}}",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: elsewhere, namespace: other, uid: c, ownerReferences: [{apiVersion: v1, kind: Node, name: node-1, uid: node-1}]}}");

    [Fact]
    public async Task Objects_are_shown_below_their_owners()
    {
        var result = await Store().RunAsync("tree");
        Assert.Equal(
            """
            NAME                 AGE
            Deployment/web       4h
            ├─ReplicaSet/web-1   <unknown>
            │ ├─Pod/web-1-a      <unknown>
            │ └─Pod/web-1-b      <unknown>
            └─ReplicaSet/web-2   <unknown>
            ReplicaSet/gone      <missing>
            └─Pod/orphan         <unknown>

            """, result.Output);
    }

    [Theory]
    [InlineData("rs", "ReplicaSet/gone,└─Pod/orphan")]
    [InlineData("rs/web-1", "ReplicaSet/web-1,├─Pod/web-1-a,└─Pod/web-1-b")]
    [InlineData("deploy", "Deployment/web,├─ReplicaSet/web-1,│ ├─Pod/web-1-a,│ └─Pod/web-1-b,└─ReplicaSet/web-2")]
    public async Task Kind_or_name_selects_a_part(string arguments, string names)
    {
        var lines = (await Store().RunAsync("tree", arguments)).Output.TrimEnd().Split('\n')[1..];
        Assert.Equal(names, string.Join(',', lines.Select(line => line.Split("   ")[0])));
    }

    [Fact]
    public async Task All_namespaces_are_named()
    {
        var result = await Store().Put("/registry/secrets/default/x", "k8s:enc:kms:v2:vault:x").RunAsync("tree", "-A");
        Assert.Contains("other       └─ConfigMap/elsewhere", result.Output, StringComparison.Ordinal);
        Assert.Equal("1 encrypted or damaged objects are left out: their owners cannot be read.\n", result.Error);
    }

    [Fact]
    public async Task Tree_ends_although_owners_form_a_cycle()
    {
        var store = RegistryStore.Of(
            Owned("v1", "Pod", "a", "a", "Pod/b/b"), Owned("v1", "Pod", "b", "b", "Pod/a/a"));
        Assert.Equal("No resources found\n", (await store.RunAsync("tree")).Error);
        Assert.Equal(12, (await store.RunAsync("tree", "pod/a")).Output.TrimEnd().Split('\n').Length);
    }

    private static string Owned(string version, string kind, string name, string id, string owner)
    {
        var parts = owner.Split('/');
        return $$"""
            apiVersion: {{version}}
            kind: {{kind}}
            metadata:
              name: {{name}}
              namespace: default
              uid: {{id}}
              ownerReferences: [{apiVersion: apps/v1, kind: {{parts[0]}}, name: {{parts[1]}}, uid: {{parts[2]}}, controller: true}]
            """;
    }
}
