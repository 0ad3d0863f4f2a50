using System.Globalization;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>"Most volumes are lost" of docs/guides/helm-chart.md, with the mistakes of a tired operator.</summary>
[Collection(nameof(SharedImages))]
public sealed class ChartRecoveryTests(BuiltImages images, ImagePlane plane)
{
    // The files of a recovery that was killed just after it had deleted the old log.
    private const string Interrupt = """
        mkdir data/before-recover-1
        cp -r data/member data/before-recover-1
        rm data/member/wal/*.wal
        mkdir data/member/wal/ffffffffffffffff-0000000000000000.wal
        """;

    [KubernetesFact]
    public async Task Of_two_survivors_only_the_one_with_the_newer_log_is_recovered()
    {
        await using var pods = new MemberPods(plane, "survivors");
        await InstallAsync(pods, "survivors", 5);
        await pods[0].StopAsync();
        await pods[1].ExecAsync("etcdctl put color green --command-timeout=60s");
        await pods[1].StopAsync();
        await LoseAsync(pods[2], pods[3], pods[4]);
        await RestartAsync(pods[0]);
        await RestartAsync(pods[1]);
        Assert.Matches(
            @"^POD.*\nnetcd-1 +runs +\d+ +\d+\nnetcd-0 +runs +\d+ +\d+\nnetcd-2 +empty",
            await pods[2].ExecAsync("sh /etc/netcd/start/start.sh survivors"));
        await SeeRefusalAsync(pods[2], "this pod has no data");
        await SeeRefusalAsync(pods[0], "netcd-1 has a newer log");
        await SeeRefusalAsync(pods[1], "more than an hour old", "touch -t 202001010000 recover");

        await Task.WhenAll(pods[0].StopAsync(), pods[1].StopAsync());
        await Task.WhenAll(RestartAsync(pods[0], "touch recover"), RestartAsync(pods[1], "touch recover"));
        await ControlPlane.UntilAsync("the other survivor still runs", () => Task.FromResult(pods[0].HasExited));
        Assert.Contains("netcd-1 is recovering too", pods[0].Log, StringComparison.Ordinal);
        await pods[1].WaitReadyAsync();
        await RestartAsync(pods[0]);
        var revision = await CheckAsync(pods, "green");
        Assert.InRange(revision, 1_000_000_000, long.MaxValue);
        Assert.Equal("member\n", await pods[0].ExecAsync("ls old-*/data"));

        await SeeRefusalAsync(pods[1], "a quorum lives");
        Assert.Equal(revision, await CheckAsync(pods, "green"));
        Assert.Equal("before-recover-1\nmember\n", await pods[1].ExecAsync("ls data"));
        await RestartAsync(pods[1], "touch -t 202001010000 data/before-recover-1");
        await ControlPlane.UntilAsync("the copy stays", async () => await pods[1].ExecAsync("ls data") == "member\n");
    }

    [KubernetesFact]
    public async Task An_interrupted_recovery_is_finished_once_the_silent_pod_is_named()
    {
        await using var pods = new MemberPods(plane, "interrupted");
        await InstallAsync(pods, "interrupted", 3);
        await pods[0].StopAsync();
        await pods[2].StopAsync();
        await LoseAsync(pods[1]);
        await RestartAsync(pods[0], Interrupt);
        await SeeLogAsync(pods[0], "nothing is known of the data of netcd-2");
        Assert.Equal("", await pods[1].ExecAsync("ls"));

        await pods[0].ExecAsync("echo netcd-2 > recover");
        await pods[0].WaitReadyAsync();
        await RestartAsync(pods[2]);
        Assert.InRange(await CheckAsync(pods, "blue"), 1_000_000_000, long.MaxValue);
        Assert.Equal("data\n", await pods[0].ExecAsync("ls"));
        Assert.Equal("member\n", await pods[2].ExecAsync("ls old-*/data"));
    }

    [KubernetesFact]
    public async Task A_recovery_gives_way_to_the_old_quorum()
    {
        await using var pods = new MemberPods(plane, "quorum");
        await InstallAsync(pods, "quorum", 3);
        var revision = await CheckAsync(pods, "blue");

        // Without a leader, the request meets a quorum that needs its own member.
        await pods[2].StopAsync();
        await pods[1].StopAsync();
        await pods[0].StopAsync();
        await RestartAsync(pods[0]);
        await SeeRefusalAsync(pods[1], "a quorum lives|netcd-0 has a newer log", "echo netcd-2 > recover");

        await Task.WhenAll(pods.All.Select(pod => pod.StopAsync("KILL")));
        await pods[2].ExecAsync("etcdutl recover --data-dir=data --yes");
        await RestartAsync(pods[0]);
        await RestartAsync(pods[1]);
        await pods[1].WaitReadyAsync();
        await SeeRefusalAsync(pods[2], "has its old files again");
        Assert.Equal(revision, await CheckAsync(pods, "blue"));

        await SeeRefusalAsync(pods[0], "a quorum lives|has a newer log", Interrupt);
        Assert.Equal(revision, await CheckAsync(pods, "blue"));
    }

    private async Task InstallAsync(MemberPods pods, string space, int members)
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(space);
        _ = (await plane.HelmAsync("install", "netcd", plane.Chart, $"--namespace={space}", $"--set=members={members}")).Success;
        await pods.CreateAsync(images);
        await pods.StartAsync();
        await pods.EtcdctlAsync("put", "color", "blue");
        await CheckAsync(pods, "blue");
    }

    private static async Task LoseAsync(params MemberPod[] lost)
    {
        await Task.WhenAll(lost.Select(pod => pod.LoseVolumeAsync()));
        await Task.WhenAll(lost.Select(pod => RestartAsync(pod)));
    }

    private static async Task RestartAsync(MemberPod pod, string whileStopped = "true")
    {
        await pod.StopAsync();
        await pod.ExecAsync(whileStopped);
        pod.Start();
        await SeeRunningAsync(pod);
    }

    private static Task SeeRunningAsync(MemberPod pod) =>
        ControlPlane.UntilAsync($"{pod.Name} does not run", () => pod.ProbeAsync("startup"));

    private static Task SeeLogAsync(MemberPod pod, string text) => ControlPlane.UntilAsync(
        $"{pod.Name} does not log '{text}'", () => Task.FromResult(pod.Log.Contains(text, StringComparison.Ordinal)));

    private static async Task SeeRefusalAsync(MemberPod pod, string pattern, string request = "touch recover")
    {
        await RestartAsync(pod, request);
        await SeeLogAsync(pod, "recovery refused");
        await SeeRunningAsync(pod);
        Assert.Matches(pattern, await pod.ExecAsync("cat recover.refused"));
        Assert.Equal("recover.refused\n", await pod.ExecAsync("ls -d recover*"));
    }

    /// <summary>Waits until each pod has a vote and the value, and returns the revision.</summary>
    private static async Task<long> CheckAsync(MemberPods pods, string color)
    {
        foreach (var pod in pods.All)
        {
            await pod.WaitReadyAsync();
            Assert.Equal($"color\n{color}\n", await pod.ExecAsync("etcdctl get color --command-timeout=60s"));
        }

        Assert.Equal($"{pods.All.Count}\n", await pods[0].ExecAsync("etcdctl member list | grep -c ', started, .*false$'"));
        var revision = await pods[0].ExecAsync("""etcdctl get color -w fields | sed -n 's/^"Revision" : //p'""");
        return long.Parse(revision, CultureInfo.InvariantCulture);
    }
}
