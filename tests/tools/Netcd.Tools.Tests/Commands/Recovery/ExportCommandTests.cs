using Netcd.Commands.Tests.Objects;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Tests;
using static Netcd.Commands.Tests.Recovery.Shop;

namespace Netcd.Commands.Tests.Recovery;

public sealed class ExportCommandTests
{
    private const string Key = "/registry/namespaces/shop";

    [Fact]
    public async Task Objects_come_in_the_order_of_creation_without_those_that_controllers_make()
    {
        var store = With(
            Item("ResourceQuota", "quota"), Item("Deployment", "web"), Item("ServiceAccount", "default"),
            Item("ReplicaSet", "web-1", metadata: OwnedBy("Deployment", "web")), Item("Event", "news"),
            Item("Pod", "web-1-a", metadata: OwnedBy("ReplicaSet", "web-1")), Item("Pod", "shell"),
            Item("Pod", "done", "status: {phase: Succeeded}"), Item("ConfigMap", "kube-root-ca.crt"),
            Item("Service", "web", "spec: {selector: {a: b}}"), Item("Endpoints", "web"), Item("Endpoints", "own"),
            Item("Secret", "password", metadata: OwnedBy("Deployment", "web")), Volume(),
            Claim(OwnedBy("Deployment", "web")), "{apiVersion: v1, kind: Secret, metadata: {name: x, namespace: shop2}}");
        var (documents, result) = await ExportAsync(store.PutCart("v1", "v1"));
        Assert.Equal(
            "shop carts.example.com password disk data data web own shell web one quota",
            string.Join(' ', documents.Select(one => one["metadata"]["name"].Text)));
        Assert.DoesNotMatch("ownerReferences|uid: [^n]|creationTimestamp|resourceVersion", result.Output);
        Assert.Contains("name: data\n    namespace: shop\n    uid: null\n", result.Output, StringComparison.Ordinal);
        Assert.Equal([true, false], documents[4..6].Select(claim => claim["metadata"]["annotations"].Exists));
        Assert.Contains("pods/done is left out", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "{ports: [{nodePort: 30001, port: 80}]}")]
    [InlineData("f:type", "{ports: [{port: 80}]}")]
    [InlineData("f:nodePort", "{ports: [{nodePort: 30001, port: 80}]}")]
    [InlineData("f:clusterIP", "{clusterIP: 10.0.0.9, clusterIPs: [10.0.0.9], ports: [{port: 80}]}")]
    public async Task A_service_keeps_the_addresses_that_a_client_chose(string field, string expected)
    {
        var (documents, _) = await ExportAsync(With(Item(
            "Service", "web", "spec: {clusterIP: 10.0.0.9, clusterIPs: [10.0.0.9], ports: [{port: 80, nodePort: 30001}]}",
            field == "" ? "" : $"managedFields: [{{fieldsV1: {{'f:spec': {{'{field}': {{}}}}}}}}]")));
        var (spec, wanted) = (documents[1]["spec"], new ObjectPart(RegistryStore.Parse(expected)));
        Assert.Equal(
            (wanted["clusterIP"].Text, wanted["clusterIPs"].Count, wanted["ports"].Items.Single()["nodePort"].Text),
            (spec["clusterIP"].Text, spec["clusterIPs"].Count, spec["ports"].Items.Single()["nodePort"].Text));
    }

    [Fact]
    public async Task A_finished_job_loses_its_generated_selector_and_does_not_run_again()
    {
        var (documents, result) = await ExportAsync(With(Item(
            "Job", "once",
            "spec: {selector: {matchLabels: {controller-uid: once}}, template: {metadata: {labels: {controller-uid: once}}}},"
            + "status: {conditions: [{type: Complete, status: 'True'}]}")));
        Assert.True(documents[1]["spec"]["suspend"].IsTrue);
        Assert.DoesNotMatch("controller-uid|selector|status", result.Output);
    }

    [Fact]
    public async Task Generated_tokens_are_left_out_and_others_are_issued_again()
    {
        const string Token = "type: kubernetes.io/service-account-token, data: {token: b2xk}";
        const string Account = "annotations: {kubernetes.io/service-account.name: ci, kubernetes.io/service-account.uid: ci}";
        var (documents, result) = await ExportAsync(With(
            Item("ServiceAccount", "ci", "secrets: [{name: ci-token-abcde}]"),
            Item("Secret", "ci-token-abcde", Token, Account), Item("Secret", "by-hand", Token, Account)));
        Assert.Equal(["shop", "ci", "by-hand"], documents.Select(one => one["metadata"]["name"].Text));
        Assert.DoesNotMatch("abcde|b2xk|account.uid", result.Output);
    }

    [Fact]
    public async Task A_custom_resource_gets_a_served_version_and_keeps_a_status_that_clients_write()
    {
        var (documents, _) = await ExportAsync(With().PutCart(stored: "v1alpha1", served: "v1"));
        Assert.Equal("example.com/v1", documents[2]["apiVersion"].Text);
        Assert.True(documents[2]["status"]["paid"].IsTrue);
    }

    [Fact]
    public async Task A_definition_is_exported_in_the_version_that_clusters_take()
    {
        var (documents, _) = await ExportAsync(With().PutCart("v1", "v1").Put(
            "/registry/apiextensions.k8s.io/customresourcedefinitions/carts.example.com",
            """
            {"apiVersion":"apiextensions.k8s.io/v1beta1","kind":"CustomResourceDefinition",
            "metadata":{"name":"carts.example.com"},"spec":{"group":"example.com","version":"v1",
            "versions":[{"name":"v1","served":true,"storage":true}],"names":{"plural":"carts","kind":"Cart"}}}
            """));
        Assert.Equal("apiextensions.k8s.io/v1", documents[1]["apiVersion"].Text);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(6, true)]
    public async Task A_deleted_namespace_is_exported_as_it_was_before(long compacted, bool isGone)
    {
        var store = With(Item("Secret", "kept"), Item("Secret", "early")).Delete("/registry/secrets/shop/early")
            .PutObject(Terminating).Delete("/registry/secrets/shop/kept").PutObject(Terminating);
        var (documents, result) = await ExportAsync((isGone ? store.Delete(Key) : store).Compact(compacted));
        Assert.Equal(["shop", "kept"], documents.Select(one => one["metadata"]["name"].Text));
        Assert.StartsWith(
            "The deletion of namespace \"shop\" began at revision 7. Using revision 6.", result.Error, StringComparison.Ordinal);
        Assert.Equal(compacted == 0, result.Error.Contains("--rev=5 includes them", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_last_deletion_is_found_at_any_distance()
    {
        long[] distances = [1, 99_998, 99_999, 100_000, 499_999, 500_000, 9_000_000];
        foreach (var (lasting, since) in distances.SelectMany(one => distances.Select(other => (one, other))))
        {
            var store = With(Terminating).Delete(Key).PutObject(Namespace).Pass(lasting).PutObject(Terminating)
                .Pass(lasting).PutObject(Terminating).Delete(Key).Pass(since);
            Assert.Contains($"Using revision {6 + lasting}.", (await ExportAsync(store)).Result.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_namespace_that_was_created_again_names_the_revision_before_its_deletion()
    {
        var (_, result) = await ExportAsync(With(Item("Secret", "a")).PutObject(Terminating).Delete(Key).PutObject(Namespace));
        Assert.Contains("--rev=4 selects its state before the deletion", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Objects_of_an_earlier_namespace_of_that_name_do_not_count_as_deleted_shortly_before()
    {
        var (_, result) = await ExportAsync(With(Item("Secret", "a"), Terminating).Delete("/registry/secrets/shop/a")
            .Delete(Key).PutObject(Namespace).PutObject(Terminating));
        Assert.EndsWith("Using revision 8.\nExported 1 object.\n", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop", "the deletion of namespace \"shop\" began before the history of fake")]
    [InlineData("none", "namespace \"none\" not found in fake")]
    public async Task A_namespace_that_is_not_whole_in_any_revision_is_an_error(string space, string error)
    {
        var result = await With(Terminating, Other).Compact(5).RunAsync("export", "-n", space);
        Assert.Equal((1, ""), (result.Code, result.Output));
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("k8s:enc:aescbc:v1:key1:0123456789abcdef0123456789abcdef", "--encryption-config")]
    [InlineData("k8s\0damaged", "it is damaged")]
    public async Task Nothing_is_printed_if_an_object_cannot_be_read(string value, string error)
    {
        var store = With(Item("Secret", "good")).Put("/registry/secrets/shop/bad", value);
        var result = await store.RunAsync("export", "-n", "shop");
        Assert.Equal((1, ""), (result.Code, result.Output));
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        var (documents, skipped) = await ExportAsync(store, "--skip-unreadable");
        Assert.Equal(["shop", "good"], documents.Select(one => one["metadata"]["name"].Text));
        Assert.Contains("secrets/bad is left out", skipped.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_known_controllers_make_their_objects_again()
    {
        var store = With(
            Item("Deployment", "web"), Item("Service", "rest", metadata: OwnedBy("Deployment", "web")),
            Item("ReplicaSet", "web-1", metadata: OwnedBy("Deployment", "web")),
            Item("Pod", "helper", metadata: OwnedBy("Deployment", "web")), Item("Event", "news"));
        Assert.Equal("shop rest helper web", Names((await ExportAsync(store)).Documents));
        Assert.Equal("shop rest news helper web web-1", Names((await ExportAsync(store, "--all")).Documents));
    }

    [Theory]
    [InlineData("endpointslice-controller.k8s.io", "shop web")]
    [InlineData("staff", "shop web web-1")]
    public async Task Only_the_endpoint_slices_of_Kubernetes_are_made_again(string manager, string names)
    {
        var slice = Item(
            "EndpointSlice", "web-1",
            metadata: $"labels: {{endpointslice.kubernetes.io/managed-by: {manager}}}, {OwnedBy("Service", "web")}");
        var store = With(Item("Service", "web"), slice.Replace("{apiVersion: v1, kind: E", "{apiVersion: discovery.k8s.io/v1, kind: E", StringComparison.Ordinal));
        Assert.Equal(names, Names((await ExportAsync(store)).Documents));
    }

    [Fact]
    public async Task A_definition_comes_from_the_newest_state_or_is_skipped()
    {
        var store = With().PutCart("v1", "v1").PutObject(Terminating).PutObject(Definition("v2"));
        var (documents, result) = await ExportAsync(store);
        Assert.Equal("v2", documents[1]["spec"]["versions"].Items.Single()["name"].Text);
        Assert.Matches("replaces these definitions .* revision 7.*\n.*apply the same manifests again", result.Error);
        (documents, result) = await ExportAsync(store, "--skip-definitions");
        Assert.Equal(("shop one", "example.com/v2"), (Names(documents), documents[1]["apiVersion"].Text));
        Assert.DoesNotContain("Warning", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("claimRef: {namespace: shop, name: data, uid: data}", true)]
    [InlineData("", true)]
    [InlineData("claimRef: {namespace: other, name: data}", false)]
    public async Task A_volume_is_exported_in_its_newest_state_unless_another_claim_has_it(string claim, bool isFree)
    {
        var (documents, result) = await ExportAsync(With(
            Volume("Delete"), Claim(), Terminating,
            Item("PersistentVolume", "disk", $"spec: {{persistentVolumeReclaimPolicy: Retain, {claim}}}")));
        Assert.Equal(isFree ? "shop disk data data" : "shop data", Names(documents));
        Assert.Equal(isFree, documents[^1]["spec"]["volumeName"].Exists);
        Assert.Equal(isFree ? "shop" : "", documents[1]["spec"]["claimRef"]["namespace"].Text);
        Assert.DoesNotContain("Delete", result.Output, StringComparison.Ordinal);
        Assert.Contains(isFree ? "takes these volumes" : "now belongs to other/data", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Users_of_kubectl_apply_learn_how_to_apply_their_own_manifests_again()
    {
        var (_, result) = await ExportAsync(With(
            Item("Secret", "a", metadata: "annotations: {kubectl.kubernetes.io/last-applied-configuration: x}")));
        Assert.Contains("kubectl apply set-last-applied", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1100, true)]
    [InlineData(3500, false)]
    [InlineData(9_000_000, true)]
    [InlineData(9_000_000, false)]
    public async Task Objects_that_were_deleted_long_before_are_pointed_out(long distance, bool isDeleted)
    {
        var store = With(Item("Secret", "old"), Item("Secret", "a"), Item("Secret", "b"))
            .Delete("/registry/secrets/shop/old").Pass(2000).Delete("/registry/secrets/shop/a").Pass(900)
            .Delete("/registry/secrets/shop/b").Pass(distance);
        var (_, result) = await ExportAsync(isDeleted ? store.Delete(Key) : store);
        Assert.Single(result.Error.Split('\n'), "2 of its objects had been deleted before, the first at revision 2008. --rev=2007 includes them.");
    }

    // Go writes "<" as six bytes, a quote as two, and "+" and "é" as they are.
    [Theory]
    [InlineData("x", 261_900, false, false)]
    [InlineData("x", 262_100, false, true)]
    [InlineData("<", 44_000, false, true)]
    [InlineData("+", 200_000, false, false)]
    [InlineData("é", 130_000, false, false)]
    [InlineData("\"", 132_000, false, true)]
    [InlineData("x", 132_000, true, true)]
    public async Task An_object_that_is_too_large_for_a_client_side_apply_is_named(
        string character, int count, bool isAnnotation, bool isTooLarge)
    {
        var text = $"{{a: '{new string(character[0], count)}'}}";
        var (_, result) = await ExportAsync(With(
            isAnnotation ? Item("ConfigMap", "big", metadata: $"annotations: {text}") : Item("ConfigMap", "big", $"data: {text}")));
        Assert.Equal(
            isTooLarge, result.Error.Contains("configmaps/big. Use \"kubectl apply --server-side", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("env: [{name: A}, {name: A}]", "variable A")]
    [InlineData("ports: [{containerPort: 53}, {containerPort: 53, protocol: TCP}]", "port 53/TCP")]
    [InlineData("ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}]", null)]
    public async Task An_object_that_a_server_side_apply_refuses_is_named(string fields, string? duplicate)
    {
        var (_, result) = await ExportAsync(With(
            Item("Deployment", "web", $"spec: {{template: {{spec: {{containers: [{{name: a, {fields}}}]}} }} }}")));
        Assert.StartsWith(
            duplicate is null ? "Exported" : $"deployments/web: a container has the {duplicate} twice", result.Error,
            StringComparison.Ordinal);
    }

    internal static string Names(ObjectPart[] documents) =>
        string.Join(' ', documents.Select(one => one["metadata"]["name"].Text));

    internal static async Task<(ObjectPart[] Documents, CommandResult Result)> ExportAsync(
        FakeStore store, params string[] flags)
    {
        var result = await store.RunAsync(["export", "-n", "shop", .. flags]);
        Assert.True(result.Code == 0, result.Error);
        return ([.. result.Output.Split("---\n")[1..].Select(text => new ObjectPart(RegistryStore.Parse(text)))], result);
    }
}
