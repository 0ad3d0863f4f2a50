using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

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
            .Put("/registry/podsecuritypolicy/p", """{"apiVersion":"policy/v1beta1","kind":"PodSecurityPolicy","metadata":{"name":"p"}}""")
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

    [Theory]
    [InlineData("routes", "route/r")]
    [InlineData("route", "route/r")]
    [InlineData("routes.route.openshift.io", "route/r")]
    [InlineData("routes.other.io", "")]
    [InlineData("oauthaccesstokens", "oauthaccesstoken/t")]
    [InlineData("routes,secrets", "route/r secret/s")]
    [InlineData("secrets,routes", "secret/s route/r")]
    public async Task Each_resource_is_found_below_its_own_prefix_of_openshift(string words, string names)
    {
        var store = new FakeStore()
            .PutObject("{apiVersion: v1, kind: Namespace, metadata: {name: default}}", "/kubernetes.io")
            .PutObject("{apiVersion: v1, kind: Secret, metadata: {name: s}}", "/kubernetes.io")
            .Put("/openshift.io/health", "")
            .Put("/openshift.io/oauth/accesstokens/t", """{"apiVersion":"oauth.openshift.io/v1","kind":"OAuthAccessToken","metadata":{"name":"t"}}""")
            .Put("/openshift.io/routes/default/r", """{"apiVersion":"route.openshift.io/v1","kind":"Route","metadata":{"name":"r"}}""");
        var expected = names.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(expected, Lines(await store.RunAsync("get", words, "-o=name")));
        foreach (var command in new[] { "ls", "top", "diff" })
        {
            Assert.Equal(expected.Length, Lines(await store.RunAsync(command, words, "-o=json")).Length);
        }

        static string[] Lines(CommandResult result) => result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Top_and_diff_find_a_resource_that_is_gone(int compacted)
    {
        var store = Custom("boats", "Boat").Delete("/registry/example.com/boats/default/a")
            .Delete("/registry/apiextensions.k8s.io/customresourcedefinitions/boats.example.com")
            .PutObject("{apiVersion: v1, kind: Namespace, metadata: {name: default}}").Compact(compacted);
        foreach (var command in new[] { "top boats.example.com", "diff boats.example.com --rev=3.." })
        {
            Assert.Contains("boats.example.com/a", (await store.RunAsync(command.Split(' '))).Output, StringComparison.Ordinal);
        }

        Assert.Equal(1, (await store.RunAsync("top", "ships.example.com")).Code);
    }

    [Theory]
    [InlineData("None", "boats", "v10")]
    [InlineData("None", "boats.v2.example.com", "v2")]
    [InlineData("None", "boats.v11beta1.example.com", "v11beta1")]
    [InlineData("Webhook", "boats.v2.example.com", "v1")]
    public async Task A_custom_resource_has_the_served_version_unless_a_webhook_converts_it(string strategy, string word, string version)
    {
        var store = Custom("boats", "Boat").PutObject($$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: boats.example.com}
            spec:
              group: example.com
              names: {plural: boats, kind: Boat}
              conversion: {strategy: {{strategy}} }
              versions: [{name: a, served: true}, {name: v1, served: true, storage: true}, {name: v2, served: true},
                {name: v11beta1, served: true}, {name: v10, served: true}, {name: v12}]
            """);
        var result = await store.RunAsync("get", word, "a", "-o=yaml");
        Assert.StartsWith($"apiVersion: example.com/{version}\n", result.Output, StringComparison.Ordinal);
        Assert.Equal(strategy == "Webhook", result.Error.Contains("only their webhook converts them to v2", StringComparison.Ordinal));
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
