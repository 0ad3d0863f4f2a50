using System.Text.Json.Nodes;
using Netcd.Conformance.Backups;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary>Deleted namespaces come back from a continuous backup, while the real controllers run.</summary>
[StartsEarly]
public sealed class NamespaceRecoveryTests
{
    private const string Applied = "applied";
    private const string ServerSide = "server-side";
    private const string Restored = "restored";

    private const string Kinds = "pvc,cm,secret,sa,role,rolebinding,svc,endpoints,ingress,netpol,limits,quota,deploy,ds,"
        + "rs,sts,controllerrevision,rc,job,cronjob,pod,podtemplate,hpa,pdb,lease,carts";

    // The garbage collector and the namespace controller act within seconds. The slowest loops run twice in this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [KubernetesFact]
    public async Task A_deleted_namespace_comes_back_both_ways_and_informers_notice_a_whole_restore()
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Netcd)
        {
            EncryptsSecrets = true,

            // They must outlive the restart of the only member, also on a busy machine.
            ControllerFlags = ["--leader-elect-lease-duration=5m", "--leader-elect-renew-deadline=4m"],
            ApiServerFlags = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd-compaction-interval"] = "5s" },
        });
        var kubectl = plane.Kubectl;
        var place = new BackupPlace(Path.Combine(plane.Folder, "backup"));
        await using var backup = place.Start(plane.ClientUrl(1), plane.EtcdctlFlags);
        await backup.CatchUpAsync();
        var rollouts = new UnfinishedRollouts(kubectl);
        await Task.WhenAll(CreateAsync(kubectl), rollouts.StartAsync());
        var (applied, restored) = (await SettledAsync(kubectl, Applied), await SettledAsync(kubectl, Restored));
        var serverSide = await SettledAsync(kubectl, ServerSide);
        await ControlPlane.UntilAsync("the marker has no pod", async () => (await MarkerPodsAsync(kubectl)).Length > 0);
        var (pods, whole) = (await MarkerPodsAsync(kubectl), await backup.CatchUpAsync());
        await kubectl.OkAsync("delete", "replicaset/marker");
        await kubectl.OkAsync("delete", "namespace", Applied, ServerSide, Restored, "--wait=false");
        await rollouts.DeleteAsync();
        await ControlPlane.UntilAsync(
            "the namespaces are not gone",
            async () => await kubectl.OkAsync("get", "namespace", Applied, ServerSide, Restored, "--ignore-not-found") == "");
        await backup.CatchUpAsync();

        // First, because applied services get random addresses and ports, which may be the ones that these had.
        string[] restore = ["k8s", "restore", "-n", Restored, $"--endpoints={plane.ClientUrl(1)}", .. plane.EtcdctlFlags];
        Assert.EndsWith("use --yes to restore.\n", (await place.CtlAsync(restore)).Success, StringComparison.Ordinal);
        Assert.Matches(@"\nrestored (\d+) of \1 objects\n$", (await place.CtlAsync([.. restore, "--yes"])).Success);
        var keys = $"--encryption-config={plane.Folder}/etc/kubernetes/encryption.yaml";
        await kubectl.ApplyAsync((await place.UtlAsync("k8s", "export", "-n", Applied, keys)).Success);
        var export = (await place.UtlAsync("k8s", "export", "-n", ServerSide, keys)).Success;
        await kubectl.ApplyOnServerAsync(export);
        await kubectl.ApplyOnServerAsync(export);
        await rollouts.BringBackAsync(place, [$"--endpoints={plane.ClientUrl(1)}", .. plane.EtcdctlFlags]);
        await Task.Delay(Patience);

        await rollouts.AssertSameAsync();
        AssertSame(applied, await ReadAsync(kubectl, Applied), keepsIdentity: false);
        AssertSame(serverSide, await ReadAsync(kubectl, ServerSide), keepsIdentity: false);
        AssertSame(restored, await ReadAsync(kubectl, Restored), keepsIdentity: true);
        await AssertNodePortsAreTakenAsync(kubectl, restored["Service/door"]);
        await backup.StopAsync();
        await AssertInformersListAgainAsync(plane, place, whole, pods);
    }

    internal static string Manifest(string name) => File.ReadAllText(
        Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Conformance/Kubernetes/Recovery", name));

    private static async Task CreateAsync(Kubectl kubectl)
    {
        await kubectl.ApplyAsync(Manifest("cluster.yaml"));
        await kubectl.OkAsync("wait", "--for=condition=established", "crd/carts.example.com");
        foreach (var (space, port) in new[] { (Applied, "30001"), (Restored, "30002"), (ServerSide, "30003") })
        {
            await kubectl.ApplyAsync(Manifest("shop.yaml")
                .Replace("SPACE", space, StringComparison.Ordinal).Replace("PORT", port, StringComparison.Ordinal));
        }
    }

    // Waits until the controllers have made their pods and tokens, and have bound the claims.
    private static async Task<Dictionary<string, JsonNode>> SettledAsync(Kubectl kubectl, string space)
    {
        Dictionary<string, JsonNode> objects = [];
        await ControlPlane.UntilAsync($"{space} is not complete", async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            objects = await ReadAsync(kubectl, space);
            return objects.Keys.Count(name => name.StartsWith("Pod/", StringComparison.Ordinal)) == 7
                && objects.Values.Count(item => $"{item["status"]?["phase"]}" == "Bound") == 2
                && objects["Secret/robot"]["data"]?["token"] is not null
                && objects.Keys.Count(name => name.StartsWith("Endpoints/", StringComparison.Ordinal)) == 5
                && objects.Keys.Count(name => name.StartsWith("ControllerRevision/", StringComparison.Ordinal)) == 2
                && objects.ContainsKey("ConfigMap/kube-root-ca.crt");
        });
        Assert.InRange(objects.Count, 40, 100);
        return objects;
    }

    // Pods with random names count under the name of their controller.
    private static async Task<Dictionary<string, JsonNode>> ReadAsync(Kubectl kubectl, string space) =>
        JsonNode.Parse(await kubectl.OkAsync("get", Kinds, "-n", space, "-o=json"))!["items"]!.AsArray().ToDictionary(
            item => $"{item!["kind"]}/{item["metadata"]!["generateName"] ?? item["metadata"]!["name"]}",
            item => item!, StringComparer.Ordinal);

    private static void AssertSame(
        Dictionary<string, JsonNode> before, Dictionary<string, JsonNode> after, bool keepsIdentity)
    {
        Assert.Equal(before.Keys.Order(StringComparer.Ordinal), after.Keys.Order(StringComparer.Ordinal));
        foreach (var (name, old) in before)
        {
            var item = after[name];
            var kind = name.Split('/')[0];
            Assert.Null(item["metadata"]!["deletionTimestamp"]);
            if ((kind == "Endpoints" && name != "Endpoints/legacy") || (kind == "Pod" && name != "Pod/shell"))
            {
                continue;
            }

            string[] fields = keepsIdentity ? ["spec", "data", "metadata.uid", "metadata.ownerReferences"]
                : kind is "Service" ? ["spec.type", "spec.selector"]
                : kind is "Job" ? ["spec.template.spec"]
                : name is "Secret/robot" ? ["type"]
                : ["spec", "data", "metadata.labels"];
            fields = [.. fields, "binaryData", "rules", "subjects", "subsets", "status.phase", "status.paid"];
            Assert.All(fields, field => Assert.Equal($"{name} {field}: {At(old, field)}", $"{name} {field}: {At(item, field)}"));
        }

        Assert.NotNull(after["Secret/robot"]["data"]!["token"]);
        Assert.Equal(At(before["Service/door"], "spec.ports"), At(after["Service/door"], "spec.ports"));
    }

    private static string? At(JsonNode item, string path) =>
        path.Split('.').Aggregate((JsonNode?)item, (node, name) => node?[name])?.ToJsonString();

    private static async Task AssertNodePortsAreTakenAsync(Kubectl kubectl, JsonNode service)
    {
        var port = $"--node-port={service["spec"]!["ports"]![0]!["nodePort"]}";
        var result = await kubectl.RunAsync("create", "service", "nodeport", "thief", "--tcp=80", port);
        Assert.Contains("provided port is already allocated", result.Error, StringComparison.Ordinal);
    }

    // The API server and the controller manager keep running, with caches that are ahead of the restored store.
    // No event tells them that the marker is back. They know it, and replace its pod, only if they list again.
    private static async Task AssertInformersListAgainAsync(
        ControlPlane plane, BackupPlace place, DateTimeOffset time, string[] pods)
    {
        var (data, fresh) = (Path.Combine(plane.Folder, "cp1"), Path.Combine(plane.Folder, "fresh"));
        var peer = plane.ClientUrl(1).Replace(":2379", ":2380", StringComparison.Ordinal);
        _ = (await place.UtlAsync(
            "restore", $"--to-time={time.UtcDateTime:O}", $"--data-dir={fresh}", "--name=cp1",
            $"--initial-cluster=cp1={peer}", $"--initial-advertise-peer-urls={peer}")).Success;
        await plane.Member(1).KillAsync();
        Directory.Delete(data, recursive: true);
        Directory.Move(fresh, data);
        await plane.StartMemberAsync(1, ServerKind.Netcd);

        // Version 0 reads the API server's cache.
        await ControlPlane.UntilAsync("the API server's cache is stale", async () =>
            (await plane.Kubectl.RunAsync("get", "--raw=/apis/apps/v1/namespaces/default/replicasets?resourceVersion=0"))
                .Output.Contains("\"marker\"", StringComparison.Ordinal));

        // Only the old pods: if one that the controller has just made is gone before its informer sees it, the
        // controller waits five minutes for it.
        await plane.Kubectl.OkAsync(["delete", .. pods, "--wait=false", "--ignore-not-found"]);
        await ControlPlane.UntilAsync("the controller manager's cache is stale", async () =>
        {
            Assert.False(plane.ControllerManager.HasExited, "the controller manager has exited");
            return (await MarkerPodsAsync(plane.Kubectl)).Except(pods, StringComparer.Ordinal).Any();
        });
    }

    private static async Task<string[]> MarkerPodsAsync(Kubectl kubectl) =>
        (await kubectl.OkAsync("get", "pods", "-o=name")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
