using System.Text.Json.Nodes;
using Netcd.Backup.Replay;
using Netcd.Client;
using Netcd.Ctl.Tests.Support;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Offline;
using Netcd.Offline.Continuous;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

/// <summary>With a member in process, whose transactions take fewer keys than usual.</summary>
public sealed class UndeleteCommandTests : IAsyncLifetime
{
    private const string Space = "/registry/namespaces/shop";
    private const string Mark = "deletionTimestamp: '2026-01-01T00:00:00Z'";

    private EtcdTestCluster _cluster = null!; // InitializeAsync sets it.

    private KvClient Kv => _cluster.Client.Kv;

    public async Task InitializeAsync() =>
        _cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Flags = ["--max-txn-ops=2"] });

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_object_comes_back_as_before_its_deletion_began(bool isCompacted)
    {
        const string Start = "apiVersion: v1, kind: Namespace, metadata: {name: shop";
        await PutAsync(Space, $"{{{Start}, finalizers: [a/b]}}, spec: {{finalizers: [kubernetes]}}, status: {{phase: Active}}}}");
        await PutAsync(Space, $"{{{Start}, finalizers: [a/b, orphan], {Mark}}}, status: {{phase: Terminating}}}}");
        var last = await PutAsync(Space, $"{{{Start}, finalizers: [orphan], {Mark}}}, status: {{phase: Terminating}}}}");
        await Kv.DeleteAsync(Space);
        await (isCompacted ? Kv.CompactAsync(last) : Task.CompletedTask);
        var result = await RunAsync("undelete", Space, "--yes");
        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Contains(isCompacted ? "only the mark is removed" : "as at revision 2", result.Output, StringComparison.Ordinal);
        Assert.Equal(
            $$$"""{"apiVersion":"v1","kind":"Namespace","metadata":{{{{(isCompacted ? "" : "\"finalizers\":[\"a/b\"],")}}}"name":"shop"},"""
            + """
              "spec":{"finalizers":["kubernetes"]},"status":{"phase":"Active"}}
              """,
            ObjectReader.Read((await Kv.GetAsync(Space)).Kvs[0].Value.Memory, KindTable.BuiltIn)!.Content!.ToJsonString()
                .Replace("\"creationTimestamp\":null,", "", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_a_revision_keys_come_back_as_they_were_then()
    {
        await Kv.PutAsync("/a/kept", "old");
        var good = (await Kv.PutAsync("/a/k", "good")).Header.Revision;
        foreach (var key in new[] { "/a/kept", "/a/k", "/a/later" })
        {
            await Kv.PutAsync(key, "new");
        }

        await Kv.DeleteAsync("/a/k");
        await Kv.DeleteAsync("/a/later");
        Assert.Contains("future revision", (await RunAsync("undelete", "/a/", "--prefix", "--rev=99", "--yes")).Error, StringComparison.Ordinal);
        Assert.Contains("revision 1 has no such key", (await RunAsync("undelete", "/a/", "--prefix", "--rev=1", "--yes")).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("undelete", "/a/", "--prefix", $"--rev={good}", "--yes")).Code);
        Assert.Equal(["good", "new"], (await Kv.GetAsync("/a/", new() { IsPrefix = true })).Kvs.Select(pair => pair.Value.ToStringUtf8()));
    }

    [Theory]
    [InlineData(true,  "/app/",     "--prefix",       "/app/config")]
    [InlineData(false, "/app/",     "--prefix",       "/app/config")]
    [InlineData(true,  "/app/",     "--prefix --all", "/app/config /app/lock")]
    [InlineData(true,  "/app/lock", "--prefix",       "")]
    [InlineData(true,  "/app/lock", "--prefix=false", "/app/lock")]
    public async Task A_key_that_had_a_lease_comes_back_only_if_it_is_asked_for(bool hasEnded, string key, string flags, string restored)
    {
        var lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID;
        await Kv.PutAsync("/app/config", "v");
        await Kv.PutAsync("/app/lock", "v", new PutOptions { Lease = lease });
        await (hasEnded ? _cluster.Client.Leases.RevokeAsync(lease) : Task.CompletedTask);
        await Kv.DeleteAsync("/app/", new DeleteOptions { IsPrefix = true });

        var result = await RunAsync(["undelete", key, "--yes", .. flags.Split(' ')]);

        Assert.Equal(restored, string.Join(' ', (await Kv.GetAsync("/app/", new() { IsPrefix = true })).Kvs.Select(pair => pair.Key.ToStringUtf8())));
        Assert.Equal(restored.Length == 0 ? 1 : 0, result.Code);
        Assert.Equal(flags == "--prefix", result.Error.Contains("left out 1 key that had a lease, such as /app/lock", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/app/service", "--yes", true)]
    [InlineData("/app/LEASE",   "--yes", false)]
    [InlineData("/app/LEASE",   "--all", true)]
    public async Task A_key_gets_a_running_lease_back_but_a_released_lock_needs_all(string key, string flag, bool isRestored)
    {
        var lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID;
        key = key.Replace("LEASE", $"{lease:x}", StringComparison.Ordinal);
        await Kv.PutAsync(key, "v", new PutOptions { Lease = lease });
        await Kv.DeleteAsync(key);
        var result = await RunAsync("undelete", key, "--yes", flag);
        Assert.Equal(isRestored ? [lease] : [], (await Kv.GetAsync(key)).Kvs.Select(pair => pair.Lease));
        Assert.Contains(isRestored ? "comes back with its lease" : "It may be a lock", result.Output + result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Objects_that_Kubernetes_would_delete_again_are_named()
    {
        await PutAsync(Space, $"{{apiVersion: v1, kind: Namespace, metadata: {{name: shop, {Mark}}}}}");
        await PutAsync("/registry/pods/shop/a", "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop}}");
        await Kv.PutAsync("/registry/secrets/other/a", "k8s:enc:aescbc:v1:key1:first");
        await Kv.PutAsync("/registry/secrets/other/a", "k8s:enc:aescbc:v1:key1:second");
        await Kv.PutAsync(
            "/registry/events/other/a", Encode("{apiVersion: v1, kind: Event, metadata: {name: a, namespace: other}}"),
            new PutOptions { Lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID });
        foreach (var key in new[] { "pods/shop/a", "secrets/other/a", "events/other/a" })
        {
            await Kv.DeleteAsync($"/registry/{key}");
        }

        var result = await RunAsync("undelete", "/registry/", "--prefix", "--yes");
        Assert.Equal(1, result.Code);
        Assert.EndsWith("restored 1 of 1 key\n", result.Output, StringComparison.Ordinal);
        Assert.All(
            [
                "/registry/pods/shop/a is left out: its namespace is being deleted", "lets them expire: events (1)",
                "if /registry/secrets/other/a has a deletionTimestamp",
            ],
            text => Assert.Contains(text, result.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_manifest_of_another_program_comes_back_unchanged()
    {
        const string Value = """{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","deletionTimestamp":"2026-01-01T00:00:00Z"}}""";
        await Kv.PutAsync("/app/pods/a", Value);
        await Kv.DeleteAsync("/app/pods/a");
        Assert.Equal(0, (await RunAsync("undelete", "/app/pods/a", "--yes")).Code);
        Assert.Equal(Value, (await Kv.GetAsync("/app/pods/a")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_backup_gives_back_the_keys_that_it_has_or_had_and_the_cluster_lacks()
    {
        using var directory = new TemporaryDirectory();
        var (backup, snapshot) = (directory.File("backup"), directory.File("snapshot.db"));
        foreach (var key in new[] { "a", "b", "c", "d", "e" })
        {
            await Kv.PutAsync($"/{key}", $"old {key}");
        }

        Assert.Equal(0, (await RunAsync("backup", "run", "--once", $"--to={backup}")).Code);
        await Kv.DeleteAsync("/a");
        Assert.Equal(0, (await RunAsync("backup", "run", "--once", $"--to={backup}")).Code);
        await Kv.DeleteAsync("/", new DeleteOptions { IsPrefix = true });
        await Kv.CompactAsync((await Kv.PutAsync("/c", "new c")).Header.Revision);

        Assert.Equal((128, "", "Error: --to-revision needs --from\n"), await RunAsync("undelete", "/a", "--to-revision=3"));
        Assert.Equal((1, "", "Error: the key exists\n"), await RunAsync("undelete", "/c", $"--from={backup}"));
        Assert.Equal(
            (0, "/b (5 B, written at revision 3)\n/d (5 B, written at revision 5)\n/e (5 B, written at revision 6)\n"
                + "3 keys can be restored. Nothing was written: use --yes to restore.\n", ""),
            await RunAsync("undelete", "/", "--prefix", $"--from={backup}", "--to-revision=7"));
        Assert.EndsWith(
            "/a (5 B, deleted at revision 7)\nrestored 4 of 4 keys\n",
            (await RunAsync("undelete", "/", "--prefix", $"--from={backup}", "--yes")).Output, StringComparison.Ordinal);
        Assert.Equal(
            "old a\nold b\nnew c\nold d\nold e\n", (await RunAsync("get", "/", "--prefix", "--print-value-only")).Output);

        Assert.Equal(0, (await RunAsync("snapshot", "save", snapshot)).Code);
        await Kv.DeleteAsync("/c");
        Assert.Equal(
            (0, "/c (5 B, written at revision 9)\nrestored 1 of 1 key\n", ""),
            await RunAsync("undelete", "/c", $"--from={snapshot}", "--yes"));
    }

    [Fact]
    public async Task Replaced_pods_and_refused_values_come_back_only_with_all()
    {
        const string Calico = "/calico/resources/v3/projectcalico.org/ippools/p";
        await PutAsync(Space, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        await PutAsync("/registry/secrets/shop/live", "{apiVersion: v1, kind: Secret, metadata: {name: live, namespace: shop}}");
        await PutAsync(
            "/registry/replicasets/shop/r", "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: r, namespace: shop, uid: r}}");
        await PutAsync(
            "/registry/pods/shop/a",
            "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop, uid: a, ownerReferences: "
            + "[{apiVersion: apps/v1, kind: ReplicaSet, name: r, uid: r, controller: true}]}}");
        await Kv.PutAsync("/registry/secrets/shop/a", "k8s:enc:aescbc:v1:key1:first");
        await Kv.PutAsync(Calico, """{"kind":"IPPool","apiVersion":"projectcalico.org/v3","metadata":{"name":"p","uid":"1"}}""");
        foreach (var key in new[] { "/registry/pods/shop/a", "/registry/secrets/shop/a", Calico })
        {
            await Kv.DeleteAsync(key);
        }

        var result = await RunAsync("undelete", "/", "--prefix", "--yes");
        Assert.Equal((1, $"{Calico} (87 B, deleted at revision 10)\nrestored 1 of 1 key\n"), (result.Code, result.Output));
        Assert.Contains("their controllers make new ones: pods (1)", result.Error, StringComparison.Ordinal);
        result = await RunAsync("undelete", "/", "--prefix", "--yes", "--all");
        Assert.Equal(0, result.Code);
        Assert.EndsWith("restored 2 of 2 keys\n", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/clusters/prod.example.com")]
    [InlineData("/registry/staging")]
    public async Task A_second_run_restores_the_rest_below_any_prefix(string prefix)
    {
        await PutAsync($"{prefix}/namespaces/kube-system", "{apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}");
        await PutAsync(
            $"{prefix}/deployments/shop/d", "{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: shop, uid: d}}");
        await PutAsync(
            $"{prefix}/replicasets/shop/r",
            "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: r, namespace: shop, ownerReferences: "
            + "[{apiVersion: apps/v1, kind: Deployment, name: d, uid: d, controller: true}]}}");
        await Kv.PutAsync($"{prefix}/secrets/shop/s", "k8s:enc:aescbc:v1:key1:first");
        await PutAsync($"{prefix}/namespaces/shop", "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        foreach (var path in new[] { "replicasets/shop/r", "secrets/shop/s", "namespaces/shop" })
        {
            await Kv.DeleteAsync($"{prefix}/{path}");
        }

        var result = await RunAsync("undelete", "/", "--prefix", "--yes");
        Assert.EndsWith("restored 3 of 3 keys\n", result.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch("does not exist|is gone", result.Output);
        Assert.Equal("namespace/kube-system\nnamespace/shop\n", (await RunAsync("k8s", "get", "ns", "-o=name")).Output);
    }

    [Fact]
    public async Task A_value_that_is_too_large_is_named()
    {
        await Kv.PutAsync("/large", new string('x', 5000));
        await Kv.DeleteAsync("/large");
        var result = await RunAsync("undelete", "/large", "--yes", "--max-request-bytes=4000");
        Assert.Equal(1, result.Code);
        Assert.Matches("/large is too large: .* Raise --max-request-bytes", result.Error);
    }

    [Fact]
    public async Task A_user_with_one_prefix_restores_with_a_warning()
    {
        const string Key = "/registry/services/specs/shop/a";
        await PutAsync(Key, "{apiVersion: v1, kind: Service, metadata: {name: a, namespace: shop}, spec: {clusterIP: 10.0.0.9}}");
        await Kv.DeleteAsync(Key);
        string[] commands =
        [
            "user add root --no-password", "user grant-role root root", "role add t", "user add t:t", "user grant-role t t",
            "role grant-permission t --prefix readwrite /registry/services/specs/shop/", "auth enable",
        ];
        foreach (var command in commands)
        {
            Assert.Equal(0, (await RunAsync(command.Split(' '))).Code);
        }

        var result = await RunAsync("undelete", Key, "--yes", "--user=t:t");
        Assert.Equal(0, result.Code);
        Assert.EndsWith("restored 1 of 1 key\n", result.Output, StringComparison.Ordinal);
        Assert.Contains("the user lacks the permission", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_earlier_timeline_is_named_and_its_reader_knows_the_later_one()
    {
        using var directory = new TemporaryDirectory();
        var backup = directory.File("backup");
        await PutAsync(Space, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        await PutAsync("/registry/namespaces/other", "{apiVersion: v1, kind: Namespace, metadata: {name: other}}");
        await PutAsync(
            "/registry/persistentvolumeclaims/shop/a",
            "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a, namespace: shop}, spec: {volumeName: v}}");
        await PutVolumeAsync("shop");
        Assert.Equal(0, (await RunAsync("backup", "run", "--once", $"--to={backup}")).Code);
        await Kv.DeleteAsync(Space);
        await Kv.PutAsync("/a", "");
        await Kv.CompactAsync(await PutVolumeAsync("other"));
        Assert.Equal(0, (await RunAsync("backup", "run", "--once", $"--to={backup}")).Code);
        foreach (var command in new[] { "k8s restore -n shop", $"undelete {Space}" })
        {
            string[] arguments = [.. command.Split(' '), $"--from={backup}"];
            Assert.Contains(
                "--timeline=1 selects revisions 5 to 5", (await RunAsync(arguments)).Error, StringComparison.Ordinal);
            Assert.Contains("can be restored", (await RunAsync([.. arguments, "--timeline=1"])).Output, StringComparison.Ordinal);
        }

        var archive = await BackupArchive.OpenAsync(backup, [], default);
        await using var reader = new BackupReader(
            new OfflineTools(RealDisk.Instance), archive, new RestorePoint(archive.Catalog.Spans[0], 5, Time: null));
        var key = "/registry/persistentvolumes/v"u8.ToArray();
        foreach (var (store, revision) in new[] { (reader, 5L), (reader.Newest, 8L), (reader, 5L) })
        {
            Assert.Equal(revision, (await store.FindAsync(key, 0, default))!.ModRevision);
        }
    }

    [Fact]
    public async Task Another_cluster_in_a_backup_is_named_and_is_not_the_newest_state()
    {
        using var directory = new TemporaryDirectory();
        var backup = directory.File("backup");
        await using var other = await EtcdTestCluster.StartAsync();
        await Kv.PutAsync("k", "ours");
        await other.Client.Kv.PutAsync("k", "theirs");
        foreach (var cluster in new[] { _cluster, other })
        {
            var run = await CtlProcess.RunAsync(
                "", "backup", "run", "--once", $"--to={backup}", $"--endpoints={cluster.Endpoints[0]}", "--command-timeout=60s");
            Assert.True(run.Code == 0, run.Error);
        }

        Assert.EndsWith(")", (await ReadAsync(^1)).Parts.Single(part => part.Contains("of another cluster (")), StringComparison.Ordinal);
        Assert.Equal("ours"u8.ToArray(), (await ReadAsync(0)).Newest);

        async Task<(IReadOnlyList<string> Parts, byte[] Newest)> ReadAsync(Index index)
        {
            var archive = await BackupArchive.OpenAsync(backup, [], default);
            await using var reader = new BackupReader(
                new OfflineTools(RealDisk.Instance), archive, new RestorePoint(archive.Catalog.Spans[index], 2, Time: null));
            return (reader.EarlierParts, (await reader.Newest.FindAsync("k"u8.ToArray(), 0, default))!.Value.ToArray());
        }
    }

    private Task<long> PutVolumeAsync(string space) => PutAsync(
        "/registry/persistentvolumes/v",
        $"{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: v}}, spec: {{claimRef: {{namespace: {space}, name: a}}}}}}");

    private static byte[] Encode(string yaml) =>
        ObjectWriter.Write((JsonObject)YamlText.Read(yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn);

    private async Task<long> PutAsync(string key, string yaml) => (await Kv.PutAsync(key, Encode(yaml))).Header.Revision;

    private Task<(int Code, string Output, string Error)> RunAsync(params string[] arguments) =>
        CtlProcess.RunAsync("", [.. arguments, $"--endpoints={_cluster.Endpoints[0]}", "--command-timeout=60s"]);
}
