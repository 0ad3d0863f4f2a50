using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class ObjectTopCommandTests
{
    private static FakeStore Store() => new FakeStore()
        .Put("/registry/pods/default/a", new string('x', 476))
        .Put("/registry/pods/other/b", new string('x', 978))
        .Put("/registry/minions/n", new string('x', 81)).Put("/registry/minions/n", new string('x', 81))
        .Put("/registry/minions/n", new string('x', 81))
        .Put("/registry/example.com/boats/default/anna", new string('x', 60))
        .Put("/registry/health", "")
        .Put("/other/key", new string('x', 5000));

    [Fact]
    public async Task Kinds_are_sorted_by_size()
    {
        var result = await Store().RunAsync("top");
        Assert.Equal(
            """
            RESOURCE            OBJECTS   BYTES    WRITES   OLD-REVISIONS   OLD-BYTES   DELETED   WRITERS
            pods                2         1.5 kB   2        0               0 B         0
            nodes               1         100 B    3        2               200 B       0
            boats.example.com   1         100 B    1        0               0 B         0
            health              1         16 B     1        0               0 B         0

            """, string.Join('\n', result.Output.Split('\n').Select(line => line.TrimEnd())));
    }

    [Fact]
    public async Task Deleted_objects_count_with_their_writers()
    {
        static string Managed(string name, int second) => $"{{manager: {name}, time: '2026-01-01T00:00:0{second}Z'}}";
        static string Map(params string[] managers) =>
            $"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: c, managedFields: [{string.Join(',', managers)}]}}}}";
        var store = RegistryStore.Of(
                Map(Managed("helm", 1)), Map(Managed("loop", 2), Managed("helm", 1)), Map(Managed("helm", 1), Managed("loop", 3)),
                Map(Managed("loop", 3), Managed("helm", 3)),
                "{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: l}, spec: {holderIdentity: node-1}}")
            .Delete("/registry/configmaps/default/c")
            .Put("/registry/a.io/boats/b", """{"kind":"Boat","metadata":{"managedFields":[7,{"manager":"sailor"}]}}""");
        var rows = (await store.RunAsync("top", "--objects", "-o=json")).Output.TrimEnd().Split('\n')
            .Select(RegistryStore.Parse)
            .Select(row => $"{row["name"]} {row["oldRevisions"]} {row["deleted"]} {row["writers"]!.ToJsonString()}");
        Assert.Equal(
            [
                """configmaps/c 4 1 {"loop":2,"helm":1,"helm or loop":1}""", """leases/l 0 0 {"node-1":1}""",
                """boats.a.io/b 0 0 {"sailor":1}""",
            ],
            rows);
    }

    [Theory]
    [InlineData("nodes/n 100 3,pods/b 1000 1", "--objects", "--sort-by=writes", "--limit=2")]
    [InlineData("pods/b 1000 1,pods/a 500 1", "pods")]
    [InlineData("pods/a 500 1", "--objects", "-n=default", "--limit=1")]
    public async Task Objects_are_ranked(string expected, params string[] arguments)
    {
        var result = await Store().RunAsync(["top", "-o=json", .. arguments]);
        var rows = result.Output.TrimEnd().Split('\n').Select(RegistryStore.Parse)
            .Select(row => $"{row["name"]} {row["bytes"]} {row["writes"]}");
        Assert.Equal(expected, string.Join(',', rows));
    }

    [Fact]
    public async Task Unknown_order_is_refused()
    {
        var result = await Store().RunAsync("top", "--sort-by=age");
        Assert.Equal((128, "Error: cannot sort by 'age': use total, bytes, writes or revisions\n"), (result.Code, result.Error));
    }
}
