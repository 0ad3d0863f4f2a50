namespace Netcd.Inspect.Tests.Cluster;

/// <summary>Which resource a word means.</summary>
public sealed class ResourceSearchTests
{
    [Theory]
    [InlineData("workloads")]
    [InlineData("workload")]
    [InlineData("workloads.example.com")]
    public async Task A_custom_resource_is_found_if_the_cluster_lacks_the_built_in_one(string word) => Assert.Equal(
        "workload.example.com/a\n", (await Custom("workloads", "Workload").RunAsync("get", word, "-o=name")).Output);

    [Fact]
    public async Task A_built_in_resource_with_objects_wins()
    {
        var store = Custom("ipaddresses", "IPAddress")
            .PutObject("{apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: {name: 10.0.0.1}}");
        Assert.Equal("ipaddress.networking.k8s.io/10.0.0.1\n", (await store.RunAsync("get", "ipaddresses", "-o=name")).Output);
    }

    [Fact]
    public async Task A_resource_of_every_cluster_wins_and_names_the_other()
    {
        var result = await Custom("services", "Service").RunAsync("get", "services");
        Assert.Equal("", result.Output);
        Assert.StartsWith("note: a custom resource has the same name: services.example.com\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_takes_every_name_that_ls_shows()
    {
        var store = Custom("boats", "Boat")
            .Put("/registry/gone.io/things/default/t", """{"apiVersion":"gone.io/v1","kind":"Thing","metadata":{"name":"t"}}""")
            .Put("/registry/masterleases/10.0.0.1", """{"apiVersion":"v1","kind":"Endpoints"}""")
            .Put("/registry/podsecuritypolicy/p", """{"apiVersion":"policy/v1beta1","kind":"PodSecurityPolicy"}""")
            .Put("/registry/ranges/serviceips", """{"apiVersion":"v1","kind":"RangeAllocation"}""");
        var rows = (await store.RunAsync("ls")).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)[1..];
        Assert.Equal(6, rows.Length);
        foreach (var row in rows)
        {
            var result = await store.RunAsync("get", row.Split(' ')[0], "-A", "--no-headers");
            Assert.Equal((0, ""), (result.Code, result.Error));
            Assert.Matches(@"^\S.*\n$", result.Output);
        }

        Assert.Equal(1, (await store.RunAsync("get", "gone.io")).Code);
    }

    [Fact]
    public async Task Get_finds_a_resource_below_the_second_prefix_of_openshift()
    {
        var store = new FakeStore()
            .PutObject("{apiVersion: v1, kind: Namespace, metadata: {name: default}}", "/kubernetes.io")
            .Put("/openshift.io/routes/default/r", """{"apiVersion":"route.openshift.io/v1","kind":"Route"}""");
        Assert.Equal("route/r\n", (await store.RunAsync("get", "routes", "-o=name")).Output);
    }

    [Fact]
    public async Task Ls_counts_only_the_namespace()
    {
        var store = RegistryStore.Of(
            "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}",
            "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop}}",
            "{apiVersion: v1, kind: Pod, metadata: {name: b, namespace: shop2}}",
            "{apiVersion: v1, kind: Secret, metadata: {name: c, namespace: shop2}}");
        Assert.Equal(
            "RESOURCE   OBJECTS   PREFIX\npods       1         /registry/pods/shop/\n",
            (await store.RunAsync("ls", "-n", "shop")).Output);
    }

    private static FakeStore Custom(string plural, string kind) => RegistryStore.Of(
        $$$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: {{{plural}}}.example.com}
        spec: {group: example.com, scope: Namespaced, names: {plural: {{{plural}}}, kind: {{{kind}}} }, versions: [{name: v1, storage: true}]}
        """).Put(
        $"/registry/example.com/{plural}/default/a",
        $$$"""{"apiVersion":"example.com/v1","kind":"{{{kind}}}","metadata":{"name":"a"}}""");
}
