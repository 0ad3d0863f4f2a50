using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class ClusterCheckTests
{
    private const string Namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: default}}";

    [Theory]
    [InlineData("{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: '1'}", "")]
    [InlineData("{apiVersion: extensions/v1beta1, kind: ReplicaSet, name: web, uid: '1'}", "")]
    [InlineData("{apiVersion: v1, kind: Namespace, name: default}", "")]
    [InlineData("{apiVersion: v1, kind: Secret, name: encrypted, uid: '2'}", "")]
    [InlineData("{apiVersion: served.io/v1, kind: Thing, name: a, uid: '2'}", "")]
    [InlineData("{apiVersion: v1, kind: Node, name: n1, uid: '2'}, {apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: '1'}", "")]
    [InlineData("{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: '2'}", "its owner ReplicaSet/web has another UID now")]
    [InlineData("{apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: '1'}", "its owner ReplicaSet/old does not exist")]
    [InlineData("{apiVersion: gone.io/v1, kind: Thing, name: a, uid: '2'}", "its owner Thing/a is of a kind that has no definition")]
    public async Task An_object_is_an_orphan_if_all_its_owners_are_certainly_gone(string owners, string detail)
    {
        var store = RegistryStore.Of(
                Namespace, Pod("a", $"ownerReferences: [{owners}]"), Pod("b", $"ownerReferences: [{owners}]"),
                "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web, namespace: default, uid: '1'}}")
            .Put("/registry/secrets/default/encrypted", "k8s:enc:aescbc:v1:key1:xxxx")
            .Put(
                "/registry/apiregistration.k8s.io/apiservices/v1.served.io",
                """{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","metadata":{"name":"v1.served.io"},"spec":{"service":{"name":"a"}}}""");
        Assert.Equal(detail.Length == 0 ? [] : [$"orphaned pods/a: {detail}", $"orphaned pods/b: {detail}"], await CheckAsync(store));
    }

    [Fact]
    public async Task Each_kind_of_problem_is_listed_and_the_tour_counts_them()
    {
        var store = RegistryStore.Of(
                Namespace, Pod("old", "deletionTimestamp: '2026-01-10T09:00:00Z', finalizers: [a.io/keep]"),
                Pod("recent", "deletionTimestamp: '2026-01-10T11:59:00Z'"),
                "{apiVersion: v1, kind: Namespace, metadata: {name: n1, deletionTimestamp: '2026-01-10T11:00:00Z'}, spec: {finalizers: [kubernetes]}}",
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: gone}}",
                "{apiVersion: v1, kind: Event, metadata: {name: e, namespace: gone}}")
            .Put("/registry/a.io/boats/b", """{"apiVersion":"a.io/v1","kind":"Boat","metadata":{"name":"b"}}""")
            .Put("/registry/secrets/default/s", "k8s\0\n")
            .Put("/registry/health", "ok");
        var problems = await CheckAsync(store);
        Assert.StartsWith("undecodable secrets/s: ", problems[2], StringComparison.Ordinal);
        Assert.Equal(
            [
                "orphaned boats.a.io/b: its custom resource definition does not exist",
                "orphaned configmaps/c: its namespace does not exist", problems[2],
                "stuck namespaces/n1: its deletion was due 60m ago, and waits for kubernetes",
                "stuck pods/old: its deletion was due 3h ago, and waits for a.io/keep",
            ],
            problems);
        Assert.Equal(6, (await CheckAsync(store, "--stuck-after=0")).Count);
        Assert.Equal([problems[3]], await CheckAsync(store, "-n", "n1"));
        Assert.Contains(
            "\nProblems     1 undecodable, 2 stuck, 2 orphaned; k8s check lists them\n",
            (await store.RunAsync("tour")).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_past_moment_has_the_time_of_its_latest_object()
    {
        var store = RegistryStore.Of(
            Namespace, Pod("a", "deletionTimestamp: '2025-01-01T00:00:00Z'"),
            Pod("b", "creationTimestamp: '2025-01-01T00:01:00Z'"), Pod("c", "creationTimestamp: '2025-01-01T01:00:00Z'"));
        Assert.Empty(await CheckAsync(store, "--rev=4"));
        Assert.Equal(["stuck pods/a: its deletion was due 60m ago, and waits for no finalizer"], await CheckAsync(store, "--rev=5"));
    }

    [Theory]
    [InlineData("OpenShift    2 more of 2 kinds below /openshift.io", "tour")]
    [InlineData("\nroutes ", "top")]
    [InlineData(" routes/r ", "top routes")]
    [InlineData("+ routes/r -n gone", "diff routes")]
    [InlineData("/openshift.io/oauth/accesstokens/\n", "ls")]
    [InlineData("+ oauthaccesstokens/t\n", "diff")]
    [InlineData("orphaned   gone        routes/r   its namespace does not exist   /openshift.io/routes/gone/r\n\nProblems in 3 objects: 1", "check")]
    public async Task Both_prefixes_of_OpenShift_are_shown(string expected, string command)
    {
        var store = new FakeStore().PutObject(Namespace, "/kubernetes.io")
            .Put("/openshift.io/routes/gone/r", """{"apiVersion":"route.openshift.io/v1","kind":"Route","metadata":{"namespace":"gone"}}""")
            .Put("/openshift.io/oauth/accesstokens/t", "k8s:enc:aescbc:v1:key1:xxxx");
        Assert.Contains(expected, (await store.RunAsync(command.Split(' '))).Output, StringComparison.Ordinal);
        Assert.DoesNotContain(expected, (await store.RunAsync([.. command.Split(' '), "--prefix=/kubernetes.io"])).Output, StringComparison.Ordinal);
    }

    private static string Pod(string name, string metadata) =>
        $"{{apiVersion: v1, kind: Pod, metadata: {{name: {name}, namespace: default, {metadata}}}}}";

    private static async Task<List<string>> CheckAsync(FakeStore store, params string[] flags)
    {
        var result = await store.RunAsync(["check", "-o=json", .. flags]);
        Assert.Equal(result.Output.Length == 0 ? 0 : 1, result.Code);
        return
        [
            .. result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(RegistryStore.Parse)
                .Select(row => $"{row["problem"]} {row["name"]}: {row["detail"]}"),
        ];
    }
}
