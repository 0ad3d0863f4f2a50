using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>The members of a Helm release keep their data in the situations of docs/guides/helm-chart.md.</summary>
[Collection(nameof(SharedImages))]
public sealed class ChartMemberTests(BuiltImages images, ImagePlane plane)
{
    private const string Space = "store";
    private const string Limits = """
        [{"prefix": "/ü \"/*/", "keys": 0}, {"prefix": "/ü \"/free/", "action": "none"}, {"prefix": "", "keys": 2000000, "action": "warn"}]
        """;

    [KubernetesFact]
    public async Task Data_survives_an_upgrade_a_restart_and_lost_volumes()
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(Space);
        await HelmAsync("install");
        await using var pods = new MemberPods(plane, Space);
        await pods.CreateAsync(images);
        await pods.StartAsync();
        await pods.EtcdctlAsync("put", "color", "blue");
        Assert.Contains("--key-limits allows 0", (await pods[0].TryExecAsync("etcdctl put '/ü \"/a/k' v")).Error, StringComparison.Ordinal);
        await pods[0].ExecAsync("etcdctl put '/ü \"/free/k' v; etcdctl del --prefix /ü");
        await pods[0].ExecAsync("etcdctl user add root --no-password; etcdctl user grant-role root root; etcdctl auth enable");

        await UpgradeAsync(pods);
        await RestartWithBadBackupAsync(pods);
        await LoseOneVolumeAsync(pods);
        await LoseTwoVolumesAsync(pods);
        await RestoreAsync(pods);
    }

    private async Task HelmAsync(string command) =>
        _ = (await plane.HelmAsync(command, "netcd", plane.Chart, $"--namespace={Space}", $"--set-json=keyLimits={Limits}")).Success;

    private async Task UpgradeAsync(MemberPods pods)
    {
        string Read(string name) => File.ReadAllText(Path.Combine(pods[0].VolumeOf("server"), name));
        var (ca, certificate) = (Read("ca.crt"), Read("tls.crt"));
        await HelmAsync("upgrade");
        await pods.FillVolumesAsync();
        Assert.Equal(ca, Read("ca.crt"));
        Assert.NotEqual(certificate, Read("tls.crt"));
        await CheckDataAsync(pods);
    }

    private static async Task RestartWithBadBackupAsync(MemberPods pods)
    {
        var members = await pods.EtcdctlAsync("member", "list");
        await pods[1].ExecAsync("echo damaged > restore.db; echo 1 > restore.id");
        await pods[1].StopAsync();
        pods[1].Start();
        await CheckDataAsync(pods);
        Assert.Equal("restore.db.failed\n", await pods[1].ExecAsync("ls -d restore*"));
        Assert.Equal(members, await pods.EtcdctlAsync("member", "list"));
    }

    private static async Task LoseOneVolumeAsync(MemberPods pods)
    {
        var before = (await pods.EtcdctlAsync("member", "list")).Split('\n');
        await pods[1].LoseVolumeAsync();
        pods[1].Start();
        await CheckDataAsync(pods);
        var after = (await pods.EtcdctlAsync("member", "list")).Split('\n');
        Assert.Equal(before.Length, after.Length);
        Assert.Contains("started, netcd-1", Assert.Single(after.Except(before, StringComparer.Ordinal)), StringComparison.Ordinal);
    }

    // The two empty pods are a majority, but they must not start an empty cluster, whether the third runs or not.
    private static async Task LoseTwoVolumesAsync(MemberPods pods)
    {
        await pods[0].StopAsync("KILL");
        await Task.WhenAll(pods[1].LoseVolumeAsync(), pods[2].LoseVolumeAsync());
        await StartAndSeeWaitingAsync(pods[1]);
        await StartAndSeeWaitingAsync(pods[2]);
        pods[0].Start();
        await ControlPlane.UntilAsync("the member does not run", () => pods[0].ProbeAsync("startup"));
        await pods[2].StopAsync();
        await StartAndSeeWaitingAsync(pods[2]);
        Assert.Equal("", await pods[1].ExecAsync("ls"));

        await pods[0].ExecAsync("touch force-new-cluster");
        await pods[0].StopAsync();
        pods[0].Start();
        await CheckDataAsync(pods);
        Assert.Equal("3\n", await pods[0].ExecAsync("etcdctl member list | grep -c ', started, .*false$'"));
    }

    private static async Task StartAndSeeWaitingAsync(MemberPod pod)
    {
        pod.Start();
        await ControlPlane.UntilAsync(
            $"{pod.Name} does not wait",
            async () => await pod.ProbeAsync("liveness") && pod.Log.Contains("waiting until", StringComparison.Ordinal));
        Assert.False(await pod.ProbeAsync("readiness"));
    }

    private static async Task RestoreAsync(MemberPods pods)
    {
        await pods[0].ExecAsync("etcdctl snapshot save /tmp/backup.db; etcdctl del color");
        foreach (var pod in pods.All)
        {
            await File.WriteAllTextAsync(Path.Combine(pod.VolumeOf("data"), "restore.id"), "2");
            var copy = Path.Combine(pod.VolumeOf("data"), "restore.db");
            await pod.Host.RunAsync("cp", "-p", Path.Combine(pods[0].VolumeOf("tmp"), "backup.db"), copy);
        }

        await Task.WhenAll(pods.All.Select(pod => pod.StopAsync("KILL")));
        await pods.StartAsync();
        await CheckDataAsync(pods);
        Assert.Equal("before-recover-1\nmember\n", await pods[0].ExecAsync("ls old-*/data"));
    }

    private static async Task CheckDataAsync(MemberPods pods)
    {
        foreach (var pod in pods.All)
        {
            await pod.WaitReadyAsync();
            Assert.Equal("color\nblue\n", await pod.ExecAsync("etcdctl get color --command-timeout=60s"));
        }
    }
}
