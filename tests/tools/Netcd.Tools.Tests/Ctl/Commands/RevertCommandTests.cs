using System.Text.Json.Nodes;
using Netcd.Client;
using Netcd.Ctl.Tests.Support;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

/// <summary>With a member in process, whose transactions take fewer keys than usual.</summary>
public sealed class RevertCommandTests : IAsyncLifetime
{
    private EtcdTestCluster _cluster = null!; // InitializeAsync sets it.

    private KvClient Kv => _cluster.Client.Kv;

    public async Task InitializeAsync() =>
        _cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Flags = ["--max-txn-ops=2"] });

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task The_printed_command_writes_only_keys_that_are_as_they_were_shown()
    {
        var good = await PutAllAsync("good", "a", "b", "c", "d", "e", "f", "same", "untouched");
        await PutAllAsync("bad", "a", "b", "c", "d", "new", "same");
        await PutAllAsync("good", "same");
        await Kv.DeleteAsync("/e");
        var shown = (await Kv.DeleteAsync("/f")).Header.Revision;

        var dry = await RunAsync("revert", "--prefix", "/", $"--rev={good}");
        Assert.Equal((0, shown), (dry.Code, (await Kv.GetAsync("/a")).Header.Revision));
        Assert.StartsWith("revert /a\n    - bad\n    + good\nrevert /b\n", dry.Output, StringComparison.Ordinal);
        Assert.Contains($"restore /f\n    + good\nkeep 1 key that did not exist at revision {good}, such as /new", dry.Output, StringComparison.Ordinal);

        await PutAllAsync("theirs", "b", "f", "untouched");
        await Kv.DeleteAsync("/c");
        var result = await PasteAsync(dry.Output);
        Assert.Equal("/a=good /b=theirs /d=good /e=good /f=theirs /new=bad /same=good /untouched=theirs", await KeysAsync());
        Assert.Equal(1, result.Code);
        Assert.Contains("reverted 3 of 6 keys", result.Output, StringComparison.Ordinal);
        Assert.Equal(["/b", "/c", "/f"], result.Error.Split('\n').Where(line => line.Contains("has changed since", StringComparison.Ordinal)).Select(line => line[..2]));

        await PutAllAsync("later", "a");
        Assert.Contains("reverted 0 of 6 keys", (await PasteAsync(dry.Output)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_keys_are_deleted_only_on_request_and_a_revert_can_be_reverted()
    {
        var good = await PutAllAsync("good", "a");
        var bad = await PutAllAsync("bad", "a", "new");
        Assert.Contains("No key would be written.", (await RunAsync("revert", "/new", $"--rev={good}", "--yes")).Output, StringComparison.Ordinal);
        var result = await RunAsync("revert", "--prefix", "/", $"--rev={good}", "--delete-new", "--yes");
        Assert.EndsWith($"delete /new\n    - 3 B\nreverted 2 of 2 keys; the state before is at revision {bad}\n", result.Output, StringComparison.Ordinal);
        Assert.Equal("/a=good", await KeysAsync());
        Assert.Equal($"No key differs from revision {good}.\n", (await RunAsync("revert", "/a", $"--rev={good}")).Output);
        await RunAsync("revert", "--prefix", "/", $"--rev={bad}", "--yes");
        Assert.Equal("/a=bad /new=bad", await KeysAsync());
    }

    [Fact]
    public async Task A_key_with_a_lease_is_reverted_only_alone_and_keeps_its_lease()
    {
        var lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID;
        var good = await PutAllAsync("first", "leader");
        await Kv.PutAsync("/leader", "second", new PutOptions { Lease = lease });
        Assert.StartsWith("keep /leader (it has or had a lease", (await RunAsync("revert", "--prefix", "/", $"--rev={good}", "--yes")).Output, StringComparison.Ordinal);
        Assert.Equal("/leader=second", await KeysAsync());
        await RunAsync("revert", "/leader", $"--rev={good}", "--yes");
        Assert.Equal(("/leader=first", lease), (await KeysAsync(), (await Kv.GetAsync("/leader")).Kvs[0].Lease));
    }

    [Fact]
    public async Task A_lease_that_was_dropped_is_a_difference_and_comes_back()
    {
        var lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID;
        var good = (await Kv.PutAsync("/leader", "a", new PutOptions { Lease = lease })).Header.Revision;
        await PutAllAsync("a", "leader");
        Assert.StartsWith($"~ /leader\n    ~ (lease {lease:x16} -> none)\n", (await RunAsync("diff", $"--rev={good}..")).Output, StringComparison.Ordinal);
        Assert.Contains("no lease any more", (await RunAsync("history", "/leader")).Output, StringComparison.Ordinal);
        Assert.StartsWith("keep /leader (it has or had a lease", (await RunAsync("revert", "--prefix", "/", $"--rev={good}", "--yes")).Output, StringComparison.Ordinal);
        Assert.StartsWith($"revert /leader\n    ~ (lease none -> {lease:x16})\n", (await RunAsync("revert", "/leader", $"--rev={good}", "--yes")).Output, StringComparison.Ordinal);
        Assert.Equal(lease, (await Kv.GetAsync("/leader")).Kvs[0].Lease);
        Assert.Contains("--all removes it", (await RunAsync("revert", "/leader", $"--rev={good + 1}", "--yes")).Output, StringComparison.Ordinal);
        await RunAsync("revert", "/leader", $"--rev={good + 1}", "--yes", "--all");
        Assert.Equal(0, (await Kv.GetAsync("/leader")).Kvs[0].Lease);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_value_whose_lease_has_ended_comes_back_only_with_all(bool isReplaced)
    {
        var lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID;
        var good = (await Kv.PutAsync("/leader", "a", new PutOptions { Lease = lease })).Header.Revision;
        await _cluster.Client.Leases.RevokeAsync(lease);
        await PutAllAsync("nobody", isReplaced ? ["leader"] : []);
        var before = await KeysAsync();
        var refused = await RunAsync("revert", "/leader", $"--rev={good}", "--yes");
        Assert.Equal((1, before), (refused.Code, await KeysAsync()));
        Assert.Contains("--all", refused.Output + refused.Error, StringComparison.Ordinal);
        Assert.Equal((0, "/leader=a"), ((await RunAsync("revert", "/leader", $"--rev={good}", "--yes", "--all")).Code, await KeysAsync()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("u:p")]
    public async Task Of_many_keys_each_gets_its_own_lease_back_if_that_runs(string user)
    {
        List<long> leases = [];
        for (var number = 10; number < 30; number++)
        {
            leases.Add((await _cluster.Client.Leases.GrantAsync(3600)).ID);
            await Kv.PutAsync($"/{number}", "v", new PutOptions { Lease = leases[^1] });
        }

        var good = (await Kv.DeleteAsync("/", new DeleteOptions { IsPrefix = true })).Header.Revision - 1;
        await Task.WhenAll(leases.Where((_, index) => index % 3 == 0).Select(lease => _cluster.Client.Leases.RevokeAsync(lease)));

        // This user may not list the leases, because one has a key of somebody else.
        await Kv.PutAsync("other", "v", new PutOptions { Lease = (await _cluster.Client.Leases.GrantAsync(3600)).ID });
        string[] setup = ["user add root:p", "user grant-role root root", "user add u:p", "role add r", "role grant-permission r readwrite / --prefix", "user grant-role u r", "auth enable"];
        foreach (var line in user is "" ? [] : setup)
        {
            Assert.Equal(0, (await RunAsync(line.Split(' '))).Code);
        }

        Assert.Equal(0, (await RunAsync("revert", "--prefix", "/", $"--rev={good}", "--yes", "--all", $"--user={user}")).Code);
        await (user is "" ? Task.CompletedTask : RunAsync("auth", "disable", "--user=root:p"));
        Assert.Equal(leases.Select((lease, index) => index % 3 == 0 ? 0 : lease), (await Kv.GetAsync("/", new() { IsPrefix = true })).Kvs.Select(pair => pair.Lease));
    }

    [Fact]
    public async Task A_compacted_value_comes_from_a_backup_as_it_was_shown_although_that_grows()
    {
        using var directory = new TemporaryDirectory();
        var good = await PutAllAsync("good", "a");
        string[] record = ["backup", "run", "--once", $"--to={directory.File("backup")}"];
        Assert.Equal(0, (await RunAsync(record)).Code);
        await Kv.CompactAsync(await PutAllAsync("bad", "a"));
        Assert.Contains($"revision {good} has been compacted", (await RunAsync("revert", "/a", $"--rev={good}")).Error, StringComparison.Ordinal);

        var dry = await RunAsync("revert", "/a", $"--from={directory.File("backup")}");
        Assert.Equal(0, (await RunAsync(record)).Code);
        var result = await PasteAsync(dry.Output);
        Assert.Equal((0, "", "/a=good"), (result.Code, result.Error, await KeysAsync()));

        await Kv.CompactAsync(await PutAllAsync("later", "a"));
        Assert.Contains("which was shown, has been compacted", (await PasteAsync(dry.Output)).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/a", "needs --rev or --from")]
    [InlineData("/a --rev=0", "--rev must be a revision")]
    [InlineData("/a --rev=99", "the cluster has no revision 99")]
    [InlineData("/a --rev=1 --shown-at=99", "so the difference was not shown for it")]
    [InlineData("--rev=1", "needs one key")]
    public async Task Bad_arguments_write_nothing(string line, string problem)
    {
        await PutAllAsync("v", "a");
        var result = await RunAsync(["revert", .. line.Split(' '), "--delete-new", "--yes"]);
        Assert.Contains(problem, result.Error, StringComparison.Ordinal);
        Assert.Equal((true, "/a=v"), (result.Code != 0, await KeysAsync()));
    }

    [Fact]
    public async Task Secrets_are_shown_only_on_request()
    {
        var good = await PutAllAsync("""{"host":"a","password":"old-word"}""", "db");
        await PutAllAsync("""{"host":"b","password":"new-word"}""", "db");
        Assert.StartsWith(
            "revert /db\n    ~ host: \"b\" -> \"a\"\n    ~ password: \"*** (before)\" -> \"*** (after)\"\n",
            (await RunAsync("revert", "/db", $"--rev={good}")).Output, StringComparison.Ordinal);
        Assert.Contains("old-word", (await RunAsync("revert", "/db", $"--rev={good}", "--show-secrets")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_keeps_its_status_and_gets_a_new_generation()
    {
        const string Key = "/registry/deployments/shop/web";
        Task<long> WriteAsync(int generation, int replicas, int ready) => PutAsync(
            Key, $"{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web, namespace: shop, uid: u, generation: {generation}}}, spec: {{replicas: {replicas}}}, status: {{readyReplicas: {ready}}}}}");
        var good = await WriteAsync(1, 3, 3);
        await WriteAsync(2, 1, 1);
        Assert.Equal(0, (await RunAsync("revert", Key, $"--rev={good}", "--yes")).Code);
        var stored = new ObjectPart(ObjectReader.Read((await Kv.GetAsync(Key)).Kvs[0].Value.Memory, KindTable.BuiltIn)!.Content);
        Assert.Equal((3, 3, 1), (stored["metadata"]["generation"].Number, stored["spec"]["replicas"].Number, stored["status"]["readyReplicas"].Number));
        Assert.Contains("only its status", (await RunAsync("revert", Key, $"--rev={good}", "--yes", "--all")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("configmaps", "ConfigMap", "uid: u}", "uid: v}", "it was deleted and created again")]
    [InlineData("configmaps", "ConfigMap", "uid: u}", "uid: u, deletionTimestamp: '2026-01-01T00:00:00Z'}", "it is being deleted")]
    [InlineData("configmaps", "ConfigMap", "uid: u, deletionTimestamp: '2026-01-01T00:00:00Z'}", "uid: u}", "would delete it again")]
    [InlineData("persistentvolumes", "PersistentVolume", "uid: u}, spec: {persistentVolumeReclaimPolicy: Delete}", "uid: u}, spec: {persistentVolumeReclaimPolicy: Retain}", "ReclaimPolicy would change")]
    [InlineData("statefulsets", "StatefulSet", "uid: u}, spec: {replicas: 3, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}", "uid: u}, spec: {replicas: 5, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}", "would delete volumes")]
    [InlineData("services/specs", "Service", "uid: u}, spec: {ports: [{nodePort: 30001}]}", "uid: u}, spec: {ports: [{nodePort: 30002}]}", "nodePort would change")]
    public async Task A_revert_that_may_harm_Kubernetes_needs_all(string folder, string kind, string before, string after, string reason)
    {
        var (key, start) = ($"/registry/{folder}/shop/x", $"{{apiVersion: {(kind == "StatefulSet" ? "apps/" : "")}v1, kind: {kind}, metadata: {{name: x, namespace: shop, ");
        var good = await PutAsync(key, $"{start}labels: {{a: good}}, {before}}}");
        var bad = await PutAsync(key, $"{start}labels: {{a: bad}}, {after}}}");
        var result = await RunAsync("revert", key, $"--rev={good}", "--yes");
        Assert.Contains(reason, result.Output, StringComparison.Ordinal);
        Assert.Equal((1, bad), (result.Code, (await Kv.GetAsync(key)).Kvs[0].ModRevision));
        Assert.Contains("reverted 1 of 1 key", (await RunAsync("revert", key, $"--rev={good}", "--yes", "--all")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_encrypted_object_that_was_created_again_is_refused_without_its_key()
    {
        const string Key = "/registry/secrets/shop/x";
        var old = (await Kv.PutAsync(Key, "k8s:enc:aescbc:v1:key1:old")).Header.Revision;
        await Kv.DeleteAsync(Key);
        await Kv.PutAsync(Key, "k8s:enc:aescbc:v1:key1:new");
        Assert.StartsWith($"refuse {Key} (it was deleted and created again", (await RunAsync("revert", Key, $"--rev={old}", "--yes")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_encrypted_object_does_not_become_plain_without_its_key()
    {
        const string Key = "/registry/secrets/shop/x";
        await PutAsync($"{Key}2", "{apiVersion: v1, kind: Secret, metadata: {name: x2, namespace: shop, uid: v}}");
        var old = await PutAsync(Key, "{apiVersion: v1, kind: Secret, metadata: {name: x, namespace: shop, uid: u}}");
        await Kv.PutAsync(Key, "k8s:enc:aescbc:v1:key1:new");
        Assert.StartsWith($"refuse {Key} (it would be written in plain text", (await RunAsync("revert", Key, $"--rev={old}", "--yes")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_that_was_overwritten_with_text_gets_its_bytes_back_but_a_new_one_is_left_to_kubectl()
    {
        const string Key = "/registry/configmaps/shop/x";
        var good = await PutAsync(Key, "{apiVersion: v1, kind: ConfigMap, metadata: {name: x, namespace: shop, uid: u}}");
        var bytes = (await Kv.GetAsync(Key)).Kvs[0].Value;
        await Kv.PutAsync(Key, "oops");
        await PutAsync($"{Key}2", "{apiVersion: v1, kind: ConfigMap, metadata: {name: x2, namespace: shop, uid: v}}");
        var result = await RunAsync("revert", "--prefix", "/registry/", $"--rev={good}", "--delete-new", "--yes");
        Assert.Contains($"refuse {Key}2 (delete it with kubectl", result.Output, StringComparison.Ordinal);
        Assert.Equal((bytes, 1), ((await Kv.GetAsync(Key)).Kvs[0].Value, (await Kv.GetAsync($"{Key}2")).Count));
    }

    private async Task<long> PutAllAsync(string value, params string[] names)
    {
        var revision = 0L;
        foreach (var name in names)
        {
            revision = (await Kv.PutAsync($"/{name}", value)).Header.Revision;
        }

        return revision;
    }

    private async Task<long> PutAsync(string key, string yaml) => (await Kv.PutAsync(
        key, ObjectWriter.Write((JsonObject)YamlText.Read(yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn))).Header.Revision;

    private async Task<string> KeysAsync() => string.Join(
        ' ', (await Kv.GetAsync("/", new() { IsPrefix = true })).Kvs.Select(pair => $"{pair.Key.ToStringUtf8()}={pair.Value.ToStringUtf8()}"));

    // These lines have no quotes. RevertTests of the conformance tests gives one with quotes to a shell.
    private static Task<(int Code, string Output, string Error)> PasteAsync(string output) =>
        CtlProcess.RunAsync("", [.. output.TrimEnd().Split('\n')[^1].Trim().Split(' ')[1..], "--command-timeout=60s"]);

    private Task<(int Code, string Output, string Error)> RunAsync(params string[] arguments) =>
        CtlProcess.RunAsync("", [.. arguments, $"--endpoints={_cluster.Endpoints[0]}", "--command-timeout=60s"]);
}
