using System.Text;
using Netcd.Commands.Tests.Objects;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;
using static Netcd.Commands.Tests.Recovery.Shop;

namespace Netcd.Commands.Tests.Recovery;

public sealed class NamespaceRestoreTests
{
    private static readonly string[] Workload =
    [
        Item("Deployment", "web"), Item("ReplicaSet", "web-1", metadata: OwnedBy("Deployment", "web")),
        Item("Pod", "web-1-a", metadata: OwnedBy("ReplicaSet", "web-1")), Item("Event", "news"),
        Item("Secret", "password", metadata: OwnedBy("Deployment", "web")), Volume("Delete"), Claim(),
    ];

    [Fact]
    public async Task Owners_and_claims_come_first_and_the_namespace_last()
    {
        var target = Live();
        var dry = await target.RestoreAsync(With(Workload));
        Assert.EndsWith("6 objects can be restored. Nothing was written: use --yes to restore.\n", dry.Output, StringComparison.Ordinal);
        Assert.Contains("its data is probably gone", dry.Output, StringComparison.Ordinal);
        Assert.Empty(target.Written);
        Assert.Equal(0, (await target.RestoreAsync(With(Workload), "--yes")).Code);
        Assert.Equal(
            [
                "deployments/shop/web", "secrets/shop/password", "persistentvolumeclaims/shop/data",
                "replicasets/shop/web-1", "persistentvolumes/disk", "namespaces/shop",
            ],
            target.Written);
    }

    [Fact]
    public async Task An_interrupted_restore_from_the_own_history_is_completed_by_the_next_run()
    {
        for (var capacity = 0; capacity < 4; capacity++)
        {
            var store = With(Workload[..2]).PutObject(Workload[4]).PutObject(Terminating)
                .Delete("/registry/deployments/shop/web").Delete("/registry/replicasets/shop/web-1")
                .Delete("/registry/secrets/shop/password").Delete("/registry/namespaces/shop");
            var target = new FakeTarget(store) { Capacity = capacity };
            Assert.Equal(1, (await target.RestoreAsync(store, "--yes")).Code);
            target.Capacity = int.MaxValue;
            Assert.Equal(0, (await target.RestoreAsync(store, "--yes")).Code);
            Assert.Equal(4, target.Written.Count);
            Assert.EndsWith("There is nothing to restore.\n", (await target.RestoreAsync(store, "--yes")).Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Objects_that_were_created_again_stay_and_become_the_owners()
    {
        var target = Live(Namespace, Item("Deployment", "web", uid: "new"));
        var result = await target.RestoreAsync(With(Workload), "--yes");
        Assert.Matches("deployments/web +keep +it was created again", result.Output);
        Assert.Matches("replicasets/web-1 +leave out +its controller Deployment web exists", result.Output);
        var owner = (await target.ReadAsync("secrets/shop/password"))["metadata"]["ownerReferences"].Items.Single();
        Assert.Equal("new", owner["uid"].Text);
    }

    [Fact]
    public async Task An_object_whose_owner_is_gone_loses_the_reference()
    {
        var target = Live();
        await target.RestoreAsync(With(Workload[1], Workload[4]), "--yes");
        Assert.Equal(["secrets/shop/password", "namespaces/shop"], target.Written);
        Assert.False((await target.ReadAsync("secrets/shop/password"))["metadata"]["ownerReferences"].Exists);
    }

    [Fact]
    public async Task Objects_that_own_each_other_are_restored()
    {
        var target = Live();
        await target.RestoreAsync(
            With(Item("Secret", "a", metadata: OwnedBy("Secret", "b")), Item("Secret", "b", metadata: OwnedBy("Secret", "a"))),
            "--yes");
        Assert.Equal(3, target.Written.Count);
    }

    [Fact]
    public async Task Nothing_is_written_into_a_namespace_that_is_being_deleted()
    {
        var target = Live(Terminating);
        var result = await target.RestoreAsync(With(Workload), "--yes");
        Assert.Equal((1, 0), (result.Code, target.Written.Count));
        Assert.Contains("is still being deleted", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("name: data, uid: data", "data", true)]
    [InlineData("name: data, uid: later", "later", true)]
    [InlineData("name: data", "data", false)]
    public async Task A_claim_fits_the_live_volume(string reference, string uid, bool isBound)
    {
        var target = Live(Volume(claim: reference));
        await target.RestoreAsync(With(Volume(), Claim()), "--yes");
        var metadata = (await target.ReadAsync("persistentvolumeclaims/shop/data"))["metadata"];
        Assert.Equal((uid, isBound), (metadata["uid"].Text, metadata["annotations"].Count > 0));
    }

    [Fact]
    public async Task A_volume_that_would_be_deleted_without_its_claim_is_left_out()
    {
        var target = Live(Namespace, Item("PersistentVolumeClaim", "data", "spec: {volumeName: new}", uid: "new"));
        Assert.Matches("disk +leave out", (await target.RestoreAsync(With(Volume("Delete"), Claim()), "--yes")).Output);
        Assert.Empty(target.Written);
    }

    [Theory]
    [InlineData("clusterIP: 10.0.0.9", "its IP or node port 10.0.0.9 now belongs to shop/new")]
    [InlineData("healthCheckNodePort: 30001", "its IP or node port 30001 now belongs to shop/new")]
    public async Task Objects_that_would_harm_the_cluster_are_refused(string taken, string reason)
    {
        var target = Live(Item("Service", "new", $"spec: {{{taken}}}"), Volume(claim: "name: thief"), Definition("v2"));
        var source = With(Item("Service", "web", "spec: {clusterIP: 10.0.0.9, ports: [{nodePort: 30001}]}"), Claim())
            .PutCart("v1", "v1").Put("/registry/secrets/shop/bad", "k8s\0damaged");
        var result = await target.RestoreAsync(source, "--yes");
        Assert.Equal((1, "namespaces/shop"), (result.Code, Assert.Single(target.Written)));
        Assert.All(
            [reason, "now belongs to shop/thief", "no longer has the version v1", "it is damaged"],
            text => Assert.Contains(text, result.Output, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("servicenodeports", "30000-32767", "AgE=")]
    [InlineData("serviceips", "10.0.0.0/24", "AQE=")]
    [InlineData("secondaryserviceips", "fd00::/112", "Aw==")]
    public async Task Addresses_are_reserved_in_the_bitmaps(string name, string range, string bits)
    {
        var allocation = RegistryStore.Parse($"{{apiVersion: v1, kind: RangeAllocation, range: '{range}', data: AQ==}}");
        var target = new FakeTarget(new FakeStore().Put(
            $"/registry/ranges/{name}", ObjectWriter.Write(allocation, ValueEncoding.Protobuf, KindTable.BuiltIn)));
        await target.RestoreAsync(
            With(Item("Service", "web", "spec: {clusterIPs: [10.0.0.9, 'fd00::2'], ports: [{nodePort: 30009}]}")), "--yes");
        Assert.Equal(bits, (await target.ReadAsync($"ranges/{name}"))["data"].Text);
    }

    [Fact]
    public async Task A_pod_without_a_controller_starts_again_and_a_token_follows_its_new_account()
    {
        var target = Live(Item("ServiceAccount", "ci", uid: "new"));
        await target.RestoreAsync(
            With(
                Item("Pod", "shell", "status: {phase: Running, podIP: 10.1.0.1}"),
                Item(
                    "Secret", "ci", "type: kubernetes.io/service-account-token, data: {token: b2xk}",
                    "annotations: {kubernetes.io/service-account.name: ci, kubernetes.io/service-account.uid: ci}")),
            "--yes");
        Assert.Equal("""{"phase":"Pending"}""", (await target.ReadAsync("pods/shop/shell"))["status"].Node!.ToJsonString());
        var secret = await target.ReadAsync("secrets/shop/ci");
        Assert.Equal(("new", 0), (secret["metadata"]["annotations"]["kubernetes.io/service-account.uid"].Text, secret["data"].Count));
    }

    [Fact]
    public async Task Values_are_not_written_with_a_key_that_the_cluster_does_not_use()
    {
        var source = With().Put("/registry/secrets/shop/db", EncryptedValues.Of("secrets"));
        var rotated = EncryptedValues.Config.Replace(
            "aescbc: {keys: [", $"aescbc: {{keys: [{{name: key2, secret: B{EncryptedValues.CbcKey[1..]}}}, ", StringComparison.Ordinal);
        var config = EncryptionConfig.Parse("file", rotated);
        var target = new FakeTarget(new FakeStore().Put(
            "/registry/secrets/other/a", config.WriterOf("secrets", "")!.Encrypt([], "{\"a\":1}"u8)));
        using var values = new EncryptedValues();
        foreach (var flags in new[] { ["--yes"], new[] { "--yes", values.Flag() } })
        {
            var result = await target.RestoreAsync(source, flags);
            Assert.Equal((1, 0), (result.Code, target.Written.Count));
            Assert.Contains("secrets/db is stored with aescbc, key key1, but", result.Error, StringComparison.Ordinal);
            Assert.Equal(flags.Length > 1, result.Error.Contains("with kubectl first", StringComparison.Ordinal));
        }

        Assert.Equal(0, (await target.RestoreAsync(source, "--yes", values.Flag(rotated))).Code);
        var written = config.Decrypt(await target.FindAsync("secrets/shop/db"));
        Assert.True(written.Value.Span.StartsWith("k8s:enc:aescbc:v1:key2:"u8));
        Assert.Contains("hunter2", Encoding.Latin1.GetString(written.Decrypted.Span), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Objects_below_the_second_prefix_of_OpenShift_belong_to_the_namespace()
    {
        var source = new FakeStore().PutObject(Namespace, "/kubernetes.io").Put(
            "/openshift.io/routes/shop/web",
            """{"apiVersion":"route.openshift.io/v1","kind":"Route","metadata":{"name":"web","namespace":"shop"}}""");
        var result = await new FakeTarget(new FakeStore().PutObject(Other, "/kubernetes.io")).RestoreAsync(source);
        Assert.Matches(@"routes/web +restore *\nnamespaces/shop +restore", result.Output);
    }

    [Theory]
    [InlineData("same", false, "")]
    [InlineData("other", false, "secrets/db was encrypted by another cluster")]
    [InlineData("same", true, "the key is wrong")]
    public async Task A_value_is_copied_unread_only_if_nothing_says_that_its_key_is_another(
        string cluster, bool hasWrongKey, string error)
    {
        const string System = "{apiVersion: v1, kind: Namespace, metadata: {name: kube-system, uid: same}}";
        using var values = new EncryptedValues();
        var target = Live(System.Replace("same", cluster, StringComparison.Ordinal));
        var result = await target.RestoreAsync(
            With(System).Put("/registry/secrets/shop/db", EncryptedValues.Of("secrets")), "--yes",
            hasWrongKey ? values.Flag(EncryptedValues.Config.Replace("AAEC", "BAEC", StringComparison.Ordinal)) : "--yes");
        Assert.Equal(error == "" ? (0, 2) : (1, 0), (result.Code, target.Written.Count));
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("- identity: {}\n  - aescbc:", true)]
    [InlineData("- aescbc:", false)]
    [InlineData("- kms: {name: vault}\n  - aescbc:", false)]
    public async Task A_cluster_with_plain_secrets_gets_no_encrypted_one(string providers, bool isWritten)
    {
        using var values = new EncryptedValues();
        var target = Live(Item("Secret", "live"));
        var result = await target.RestoreAsync(
            With().Put("/registry/secrets/shop/db", EncryptedValues.Of("secrets")), "--yes",
            values.Flag(EncryptedValues.Config.Replace("- aescbc:", providers, StringComparison.Ordinal)));
        Assert.Equal(isWritten ? (0, 2) : (1, 0), (result.Code, target.Written.Count));
        Assert.True(isWritten
            ? (await target.FindAsync("secrets/shop/db")).Value.Span.StartsWith("k8s\0"u8)
            : result.Error.Contains("in the cluster is stored in plain text", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("same", 2)]
    [InlineData("other", 0)]
    public async Task A_value_of_a_KMS_plugin_is_copied_only_within_its_cluster(string cluster, int written)
    {
        const string System = "{apiVersion: v1, kind: Namespace, metadata: {name: kube-system, uid: same}}";
        var target = Live(System.Replace("same", cluster, StringComparison.Ordinal));
        await target.RestoreAsync(With(System).Put("/registry/secrets/shop/db", "k8s:enc:kms:v2:vault:AAAA"), "--yes");
        Assert.Equal(written, target.Written.Count);
    }

    [Theory]
    [InlineData("--yes", "services/specs/shop/rest")]
    [InlineData("--all", "services/specs/shop/rest replicasets/shop/web-1 pods/shop/web-1-a")]
    public async Task A_running_controller_stands_in_only_for_what_it_makes(string flag, string written)
    {
        var target = Live(Namespace, Workload[0]);
        await target.RestoreAsync(
            With([.. Workload[..3], Item("Service", "rest", metadata: OwnedBy("Deployment", "web"))]), "--yes", flag);
        Assert.Equal(written, string.Join(' ', target.Written));
    }

    [Fact]
    public async Task The_revision_is_named_that_has_what_was_not_restored()
    {
        var source = With(Item("Secret", "kept"), Item("Service", "web", "spec: {clusterIP: 10.0.0.9}"))
            .Delete("/registry/services/specs/shop/web");
        var target = Live(Namespace, Item("Secret", "kept"), Item("Service", "new", "spec: {clusterIP: 10.0.0.9}"));
        Assert.Contains("--rev=5 includes them", (await target.RestoreAsync(source)).Error, StringComparison.Ordinal);
        Assert.Contains(
            "k8s export -n shop --rev=5", (await target.RestoreAsync(source, "--rev=5")).Output, StringComparison.Ordinal);
    }

    private static FakeTarget Live(params string[] objects) => new(RegistryStore.Of([Other, .. objects]));
}
