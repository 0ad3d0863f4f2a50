using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Trees;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests.Cluster;

public sealed class OwnerForestTests
{
    [Fact]
    public async Task Every_limit_that_the_owned_objects_fit_into_gives_the_same_trees()
    {
        await using var store = new FakeStore();
        foreach (var (name, owner) in new[] { ("a", ""), ("b", "c"), ("c", "z"), ("d", "a"), ("e", "gone"), ("x", ""), ("y", ""), ("z", "") })
        {
            var owners = owner is "" ? "" : $$"""{"apiVersion":"v1","kind":"Pod","name":"{{owner}}","uid":"{{owner}}"}""";
            store.Put($"/registry/pods/shop/{name}", $$$"""{"apiVersion":"v1","kind":"Pod","metadata":{"name":"{{{name}}}","namespace":"shop","uid":"{{{name}}}","ownerReferences":[{{{owners}}}]}}""");
        }

        ClusterRegistry[] parts = [new(store, "/registry", KindTable.BuiltIn, revision: 0)];
        for (var limit = 4; limit <= 9; limit++)
        {
            Assert.Equal("a(d()) gone?(e()) z(c(b()))", Text((await OwnerForest.ReadAsync(parts, "", (_, _) => { }, limit, default)).Select([])));
        }

        await Assert.ThrowsAsync<StoreReadException>(() => OwnerForest.ReadAsync(parts, "", (_, _) => { }, objectsMax: 3, default));
    }

    private static string Text(IEnumerable<OwnedObject> items) => string.Join(' ', items.Select(one => $"{one.Name}{(one.IsMissing ? "?" : "")}({Text(one.Owned)})"));
}
