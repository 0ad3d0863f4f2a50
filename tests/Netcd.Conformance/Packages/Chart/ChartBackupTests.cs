using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>A Helm release backs itself up, and comes back from that backup, as docs/guides/restoring.md describes.</summary>
[Collection(nameof(SharedImages))]
public sealed class ChartBackupTests(BuiltImages images, ImagePlane plane)
{
    private const string Space = "saved";

    [KubernetesFact]
    public async Task A_cluster_comes_back_from_its_backup_but_never_over_its_data()
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(Space);
        var key = plane.PathOf("backup.key");
        _ = (await ProcessRunner.RunAsync("age-keygen", ["-o", key])).Success;
        var recipient = (await ProcessRunner.RunAsync("age-keygen", ["-y", key])).Success.Trim();
        await plane.Kubectl.OkAsync("create", "secret", "generic", "age", $"--namespace={Space}", $"--from-file=key={key}");
        await HelmAsync("install", $"backup.enabled=true,backup.volume.accessMode=ReadWriteMany,backup.recipients={{{recipient}}}");
        await BackUpAsync();

        await HelmAsync("upgrade", "restore.from=volume,restore.revision=2,restore.bumpRevision=1500000000,restore.identitySecret=age");
        await using var pods = new MemberPods(plane, Space);
        await pods.CreateAsync(images);
        await pods.StartAsync();
        await ExpectAsync(pods, "blue");
        await ExpectRevisionAsync(pods, 1_500_000_002);

        // With the same values, a member keeps its data, and one without data joins the others.
        await pods.EtcdctlAsync("put", "color", "green");
        await pods[0].StopAsync();
        pods[0].Start();
        await pods[0].WaitReadyAsync();
        await pods[1].LoseVolumeAsync();
        pods[1].Start();
        await ExpectAsync(pods, "green");
        Assert.DoesNotContain("Restored revision", pods[0].Log + pods[1].Log, StringComparison.Ordinal);

        await RestoreFromArchiveAsync(pods);
        await ExpectAsync(pods, "red");
        await ExpectRevisionAsync(pods, 2_000_000_000);
    }

    private static async Task ExpectRevisionAsync(MemberPods pods, long revision) => Assert.Contains(
        $"\"Revision\" : {revision}\n", await pods[0].ExecAsync("etcdctl get color -w fields"), StringComparison.Ordinal);

    private async Task HelmAsync(string command, string values) =>
        _ = (await plane.HelmAsync(command, "netcd", plane.Chart, $"--namespace={Space}", $"--set={values}")).Success;

    private async Task BackUpAsync()
    {
        await using var pods = new MemberPods(plane, Space);
        await pods.CreateAsync(images, withBackup: true);
        await pods.StartAsync();
        await pods.EtcdctlAsync("put", "color", "blue");
        var backup = pods.Backup!;
        backup.Start();
        await backup.WaitReadyAsync();
        await pods.EtcdctlAsync("put", "color", "red");
        await ControlPlane.UntilAsync("the backup lacks the last write", async () =>
            (await backup.ExecAsync("wget -q -O - http://127.0.0.1:2382/metrics"))
                .Contains("\nnetcd_backup_restorable_revision 3\n", StringComparison.Ordinal));
        Assert.EndsWith(".age\n", await backup.ExecAsync("ls backup/*/full-*"), StringComparison.Ordinal);
    }

    private static async Task RestoreFromArchiveAsync(MemberPods pods)
    {
        await pods[0].ExecAsync(
            "etcdutl restore --from=$RESTORE_FROM --identity=$RESTORE_IDENTITY --data-dir=/tmp/moment;"
            + "tar -czf /tmp/restore.tar.gz -C /tmp/moment member; echo 1 > /tmp/restore.id");
        foreach (var pod in pods.All)
        {
            await pod.Host.RunAsync("sh", "-ec", $"cp -p {pods[0].VolumeOf("tmp")}/restore.* {pod.VolumeOf("data")}");
        }

        await Task.WhenAll(pods.All.Select(pod => pod.StopAsync("KILL")));
        await pods.StartAsync();
    }

    private static async Task ExpectAsync(MemberPods pods, string color)
    {
        foreach (var pod in pods.All)
        {
            await pod.WaitReadyAsync();
            Assert.Equal($"color\n{color}\n", await pod.ExecAsync("etcdctl get color --command-timeout=60s"));
        }
    }
}
