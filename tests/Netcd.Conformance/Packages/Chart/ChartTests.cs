using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>Helm and the API server accept the chart, and the chart rejects bad values.</summary>
[Collection(nameof(SharedImages))]
public sealed class ChartTests(BuiltImages images, ImagePlane plane)
{
    [KubernetesFact]
    public async Task Chart_is_valid_with_other_values()
    {
        const string Values = "--set=members=5,antiAffinity=preferred,storage.className=fast,image.pullSecrets={login},"
            + "nodeSelector.disk=ssd,tolerations[0].operator=Exists,priorityClassName=high,podAnnotations.a=b,"
            + "tls.extraNames={store.example},monitoring.dashboard=true,monitoring.labels.team=x,compactionRetention=0";
        const string Operators = "--set=monitoring.rules=true,monitoring.podMonitor=true,tls.source=cert-manager,tls.issuerRef.name=ca";
        const string Backup = "--set=backup.enabled=true,backup.to=s3://a/b,backup.s3Secret=s3,backup.serviceAccountName=a,"
            + "restore.from=s3://a/b,restore.revision=2000000001,restore.timeline=2,restore.s3Secret=s3,restore.serviceAccountName=a";
        await plane.StartAsync(images);
        _ = (await plane.HelmAsync("lint", "--strict", plane.Chart)).Success;
        _ = (await plane.HelmAsync("lint", "--strict", plane.Chart, Values, Operators, Backup)).Success;
        var manifests = (await plane.HelmAsync("template", "store", plane.Chart, Values, Backup)).Success;
        var result = await plane.Kubectl.RunAsync(manifests, ["create", "--filename=-", "--dry-run=server", "--validate=strict"]);
        Assert.Contains("statefulset.apps/store-netcd created", result.Success, StringComparison.Ordinal);
        Assert.Contains("deployment.apps/store-netcd-backup created", result.Success, StringComparison.Ordinal);
        Assert.Contains("{name: RESTORE_REVISION, value: \"2000000001\"}", manifests, StringComparison.Ordinal);
        Assert.Equal(3, manifests.Replace("\"", "").Replace(" ", "").Split("envFrom:[{secretRef:{name:s3}}]").Length);
    }

    [KubernetesFact]
    public async Task The_usual_values_reach_their_objects()
    {
        const string Space = "usual";
        var digest = "sha256:" + new string('a', 64);
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(Space);
        await File.WriteAllTextAsync(plane.PathOf("usual.yaml"), $$$"""
            image: {digest: "{{{digest}}}"}
            commonLabels: {team: "007", tier: all}
            podLabels: {tier: "true"}
            serviceAccount: {create: true, annotations: {role: "a: b"}}
            autoDefrag: {window: "22:30-04:00", freeMegabytes: 2000000, interval: 2h}
            extraArgs: [--auto-defrag-interval=3h]
            extraEnv: [{name: ETCD_ACCESS_LOG, value: /logs/access.log}]
            extraEnvFrom: [{configMapRef: {name: settings}}]
            extraVolumes: [{name: logs, emptyDir: {}}]
            extraVolumeMounts: [{name: logs, mountPath: /logs}]
            networkPolicy: {enabled: true, clients: [{podSelector: {matchLabels: {app: web}} }]}
            backup: {enabled: true, extraEnv: [{name: HTTPS_PROXY, value: proxy}]}
            monitoring: {dashboard: true, labels: {tier: charts}}
            """);
        _ = (await plane.HelmAsync("install", "netcd", plane.Chart, $"--namespace={Space}", $"--values={plane.PathOf("usual.yaml")}")).Success;

        var set = (await plane.GetAsync(Space, "statefulset/netcd"))["spec"]!["template"]!;
        var (pod, container) = (set["spec"]!, set["spec"]!["containers"]![0]!);
        Assert.Equal(("007", "true"), ($"{set["metadata"]!["labels"]!["team"]}", $"{set["metadata"]!["labels"]!["tier"]}"));
        Assert.EndsWith($"-shell@{digest}", $"{container["image"]}", StringComparison.Ordinal);
        Assert.Equal(
            ["ETCD_AUTO_DEFRAG=true", "ETCD_AUTO_DEFRAG_FREE_MEGABYTES=2000000", "ETCD_AUTO_DEFRAG_WINDOW=22:30-04:00", "ETCD_ACCESS_LOG=/logs/access.log"],
            container["env"]!.AsArray().Select(one => $"{one!["name"]}={one["value"]}").Where(one => one.StartsWith("ETCD_A", StringComparison.Ordinal)));
        Assert.Equal(
            ("settings", "/logs", "logs", "netcd"),
            ($"{container["envFrom"]![0]!["configMapRef"]!["name"]}", $"{container["volumeMounts"]!.AsArray()[^1]!["mountPath"]}",
                $"{pod["volumes"]![0]!["name"]}", $"{pod["serviceAccountName"]}"));
        Assert.Equal("a: b", $"{(await plane.GetAsync(Space, "serviceaccount/netcd"))["metadata"]!["annotations"]!["role"]}");
        Assert.Equal("charts", $"{(await plane.GetAsync(Space, "configmap/netcd-dashboard"))["metadata"]!["labels"]!["tier"]}");
        Assert.Contains("HTTPS_PROXY", $"{await plane.GetAsync(Space, "deployment/netcd-backup")}", StringComparison.Ordinal);
        Assert.All(
            (await plane.GetAsync(Space, "statefulsets,deployments,services,networkpolicies,poddisruptionbudgets"))["items"]!.AsArray(),
            one => Assert.Equal("007", $"{one!["metadata"]!["labels"]!["team"]}"));
        Assert.Equal(
            ["netcd: 2379 2380 2381", "netcd-backup: 2379", "web: 2379", "everybody: 2381"],
            (await plane.GetAsync(Space, "networkpolicy/netcd"))["spec"]!["ingress"]!.AsArray().Select(rule =>
                $"{rule!["from"]?[0]!["podSelector"]!["matchLabels"]!.AsObject().Last().Value ?? "everybody"}: "
                + string.Join(' ', rule["ports"]!.AsArray().Select(port => port!["port"]))));
    }

    [KubernetesFact]
    public async Task An_upgrade_is_judged_by_the_installed_release()
    {
        const string Space = "judged";
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(Space);
        Task<ProcessResult> UpgradeAsync(string values) =>
            plane.HelmAsync("upgrade", "--install", "netcd", plane.Chart, $"--namespace={Space}", $"--set={values}");
        async Task RefusesAsync(string values, string message) =>
            Assert.Contains(message, (await UpgradeAsync(values)).Error, StringComparison.Ordinal);
        Task SetReadyAsync(int number, string isReady) => plane.Kubectl.OkAsync(
            "patch", $"pod/netcd-{number}", $"--namespace={Space}", "--subresource=status",
            $$$"""--patch={"status": {"conditions": [{"type": "Ready", "status": "{{{isReady}}}"}]}}""");
        _ = (await UpgradeAsync("members=5")).Success;

        await plane.Kubectl.ApplyAsync($"{{apiVersion: v1, kind: ServiceAccount, metadata: {{name: default, namespace: {Space}}}}}");
        var spec = (await plane.GetAsync(Space, "statefulset/netcd"))["spec"]!["template"]!["spec"]!;
        spec["volumes"]!.AsArray().Add(JsonNode.Parse("""{"name": "data", "emptyDir": {}}"""));
        for (var number = 0; number < 5; number++)
        {
            await plane.Kubectl.ApplyAsync($"{{apiVersion: v1, kind: Pod, metadata: {{name: netcd-{number}, namespace: {Space}}}, spec: {spec.ToJsonString()}}}");
            await SetReadyAsync(number, number == 1 ? "False" : "True");
        }

        await RefusesAsync("members=3", "netcd-1 is not ready");
        await SetReadyAsync(1, "True");
        await RefusesAsync("members=1", "start.sh leave' for netcd-1, netcd-2, netcd-3, netcd-4");

        // A pod that is down may still have a vote, unless it has left.
        const string HasLeft = """--patch={"status": {"containerStatuses": [{"name": "etcd", "lastState": {"terminated": {"exitCode": 75}}}]}}""";
        await Task.WhenAll(SetReadyAsync(3, "False"), SetReadyAsync(4, "False"));
        await plane.Kubectl.OkAsync("patch", "pod/netcd-4", $"--namespace={Space}", "--subresource=status", HasLeft);
        await RefusesAsync("members=1", "start.sh leave' for netcd-1, netcd-2, netcd-3. ");
        _ = (await UpgradeAsync("members=3")).Success;

        // A volume that was enlarged counts, and a release may keep a quota that an older chart has accepted.
        await RefusesAsync("quotaBytes=5000000000", "does not fit a volume of 8Gi");
        await plane.Kubectl.ApplyAsync($$$"""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data-netcd-0, namespace: {{{Space}}}, finalizers: []}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 11Gi}} }
            """);
        _ = (await UpgradeAsync("quotaBytes=5000000000")).Success;
        await plane.Kubectl.OkAsync("delete", "pvc/data-netcd-0", $"--namespace={Space}", "--wait=false");
        await plane.Kubectl.OkAsync("patch", "pvc/data-netcd-0", $"--namespace={Space}", """--patch={"metadata": {"finalizers": null}}""");
        _ = (await UpgradeAsync("quotaBytes=5000000000")).Success;
        await RefusesAsync("quotaBytes=5000000001", "does not fit a volume of 8Gi");
        _ = (await UpgradeAsync("quotaBytes=5000000001,checks.quota=false")).Success;
    }

    [KubernetesFact]
    public async Task Bad_values_are_rejected()
    {
        await plane.StartAsync(images);
        await plane.Kubectl.ApplyAsync("""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: single}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
        foreach (var (value, message) in new[]
        {
            ("members=2",                 "must be one of 1, 3, 5, 7"),
            ("quotaBytes=4100000000",     "a quota of 4100000000 bytes does not fit a volume of 8Gi"),
            ("storage.size=4800M",        "lower quotaBytes to 2131564544"),
            ("extraArgs={--quota-backend-bytes=5000000000}", "a quota of 5000000000 bytes does not fit"),
            ("image.digest=latest",       "digest"),
            ("autoDefrag.window=night",   "window"),
            ("extraEnv[0].name=ETCD_WAL_DIR",             "extraEnv cannot have ETCD_WAL_DIR"),
            ("extraEnv[0].name=ETCD_QUOTA_BACKEND_BYTES", "extraEnv cannot have ETCD_QUOTA_BACKEND_BYTES"),
            (@"podLabels.app\.kubernetes\.io/name=x",     "the chart selects its pods by it"),
            ("keyLimits[0].prefix=/a/*,keyLimits[0].keys=1", "prefix"),
            ("keyLimits[0].prefix=/a/",                      "needs either keys or"),
            ("keyLimits[0].prefix=/a/,keyLimits[0].keys=1,keyLimits[1].prefix=/a/,keyLimits[1].keys=2", "the prefix /a/ twice"),
            ("keyLimits[0].prefix=/a/,keyLimits[0].keys=1,extraArgs={--key-limits=/a}", "cannot be used beside"),
            ("replicas=3",                "'replicas' not allowed"),
            ("tls.source=cert-manager",   "needs tls.issuerRef.name"),
            ("extraArgs={--wal-dir=/a}",  "extraArgs cannot have --wal-dir"),
            ("restore.from=s3://a",       "restore.from needs restore.revision"),
            ("restore.from=volume,restore.revision=2,restore.claim=single", "only one node can mount single"),
            ("restore.from=volume,restore.revision=2,backup.volume.existingClaim=single", "only one node can mount single"),
        })
        {
            var result = await plane.HelmAsync("install", "netcd", plane.Chart, $"--set={value}");
            Assert.Equal(1, result.ExitCode);
            Assert.Contains(message, result.Error, StringComparison.Ordinal);
        }
    }

    [KubernetesFact]
    public async Task Second_build_has_the_same_bytes()
    {
        await plane.StartAsync(images);
        using var folder = new TemporaryDirectory();
        var names = (await BuiltImages.BuildAsync("kubernetes", BuiltImages.Bin, folder.Path, umask: "077")).Success;
        Assert.All(
            names.TrimEnd().Split('\n'),
            name => Assert.Equal(File.ReadAllBytes(plane.PathOf(name)), File.ReadAllBytes(folder.File(name))));
    }
}
