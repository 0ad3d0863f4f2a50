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
        Assert.Equal(3, manifests.Split("envFrom: [{secretRef: {name: \"s3\"}}]").Length);
    }

    [KubernetesFact]
    public async Task Bad_values_are_rejected()
    {
        await plane.StartAsync(images);
        await plane.Kubectl.ApplyAsync("""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data-netcd-0, annotations: {netcd/members: "3"}}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
        foreach (var (value, message) in new[]
        {
            ("members=2",                 "must be one of 1, 3, 5, 7"),
            ("members=5",                 "members cannot change from 3 to 5"),
            ("replicas=3",                "'replicas' not allowed"),
            ("tls.source=cert-manager",   "needs tls.issuerRef.name"),
            ("extraArgs={--wal-dir=/a}",  "extraArgs cannot have --wal-dir"),
            ("restore.from=s3://a",       "restore.from needs restore.revision"),
            ("restore.from=volume,restore.revision=2,restore.claim=data-netcd-0", "only one node can mount data-netcd-0"),
            ("restore.from=volume,restore.revision=2,backup.volume.existingClaim=data-netcd-0", "only one node can mount data-netcd-0"),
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
