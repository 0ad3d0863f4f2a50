using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;
using Xunit.Abstractions;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>An upgrade changes the number of members while a client writes.</summary>
[Collection(nameof(SharedImages))]
public sealed class ChartScalingTests(BuiltImages images, ImagePlane plane, ITestOutputHelper output)
{
    private const string Space = "scaling";

    // Prints the number of each acknowledged put, until the file exists.
    private const string Writer = """
        stop=$1 number=0; shift
        while [ ! -e "$stop" ]; do
          number=$((number + 1))
          if "$@" put "/written/$number" "$number" > /dev/null 2>&1; then echo "$number"; else echo failed; fi
          sleep 0.1
        done
        """;

    [KubernetesFact]
    public async Task Pods_go_from_three_to_five_and_back_and_no_acknowledged_write_is_lost()
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync(Space);
        await HelmAsync("install", "netcd", plane.Chart);
        await using var pods = new MemberPods(plane, Space);
        await pods.CreateAsync(images);
        await pods.StartAsync();
        await pods[0].ExecAsync("etcdctl user add root --no-password; etcdctl user grant-role root root; etcdctl auth enable");
        await using var writer = Component.Start(
            plane.Host, plane.PathOf("written"), "sh", ["-c", Writer, "sh", plane.PathOf("stop-writing"), Programs.GoEtcdctl, .. pods.ClientFlags]);

        await ScaleAsync(pods, 5);
        await pods[0].ExecAsync($"ETCDCTL_ENDPOINTS={string.Join(',', pods.Endpoints)} etcdctl move-leader {await IdOfAsync(pods, "netcd-4")}");
        await ScaleAsync(pods, 3);

        // The volumes still have the data of removed members. A rollback renders nothing, so no hook could help it.
        await ScaleAsync(pods, 5);
        Assert.Equal("data\nremoved\n", await pods[4].ExecAsync("ls -d data removed"));

        // Pods read the list every 2 s. Those that never see five names would wait five minutes with the removal.
        await Task.Delay(TimeSpan.FromSeconds(8));

        // This time the pods get the new list before any ends. Each deletes old data once it has acted on the list.
        MemberPod[] tidying = [pods[0], pods[1], pods[2], pods[4]];
        await HelmAsync("rollback", "netcd");
        await pods[0].Host.RunAsync("touch", ["--date=25 hours ago", .. tidying.Select(pod => Path.Combine(pod.VolumeOf("data"), "removed"))]);
        await pods.FillVolumesAsync();
        foreach (var pod in tidying)
        {
            await ControlPlane.UntilAsync("old data stays", async () => await pod.ExecAsync("ls") == "data\n");
        }

        Assert.Equal("data\nremoved\n", await pods[3].ExecAsync("ls"));
        await FollowAsync(pods, 3);

        await File.WriteAllTextAsync(plane.PathOf("stop-writing"), "");
        await ControlPlane.UntilAsync("the writer does not end", () => Task.FromResult(writer.HasExited));
        var results = writer.ReadLog().Split('\n', StringSplitOptions.RemoveEmptyEntries).ToLookup(line => line == "failed");
        output.WriteLine($"{results[false].Count()} puts were acknowledged, and {results[true].Count()} failed");
        Assert.InRange(results[false].Count(), 50, int.MaxValue);
        foreach (var pod in pods.Running)
        {
            Assert.Empty(results[false].Except((await pod.ExecAsync("etcdctl get /written/ --prefix --print-value-only")).Split('\n')));
        }

        await LeaveAsync(pods);
        Assert.Empty(results[false].Except((await pods[0].ExecAsync("etcdctl get /written/ --prefix --print-value-only")).Split('\n')));
        await GrowAfterRestoreAsync(pods);
    }

    // The two old volumes are of the cluster before the restore, so no member tells them that they were removed.
    private async Task GrowAfterRestoreAsync(MemberPods pods)
    {
        await pods[0].ExecAsync("etcdctl put color blue; etcdctl snapshot save restore.db; echo 1 > restore.id");
        await pods[0].StopAsync();
        pods[0].Start();
        await pods[0].WaitReadyAsync();
        await ScaleAsync(pods, 3);
        Assert.Equal("color\nblue\n", await pods[2].ExecAsync("etcdctl get color --command-timeout=60s"));
    }

    private static async Task<string> IdOfAsync(MemberPods pods, string name) =>
        (await pods[0].ExecAsync("etcdctl member list")).Split('\n').Single(line => line.Contains($", {name}, ", StringComparison.Ordinal)).Split(',')[0];

    // One member cannot remove two that have ended, so they leave first. The kubelet's restart must not bring them back.
    private async Task LeaveAsync(MemberPods pods)
    {
        foreach (var pod in new[] { pods[2], pods[1] })
        {
            await ControlPlane.UntilAsync(
                $"{pod.Name} cannot leave",
                async () => pod.HasExited || (await pod.TryExecAsync("sh /etc/netcd/start/start.sh leave")).ExitCode == 0);
            await ControlPlane.UntilAsync($"{pod.Name} does not exit", () => Task.FromResult(pod.HasExited));
            await pods[0].WaitReadyAsync();
            await pod.StopAsync();
            pod.Start();
            await ControlPlane.UntilAsync($"{pod.Name} joins again", () => Task.FromResult(pod.HasExited));
            Assert.Contains("this member has left", pod.Log, StringComparison.Ordinal);
        }

        await ScaleAsync(pods, 1);
    }

    private async Task ScaleAsync(MemberPods pods, int members)
    {
        var template = $"{(await plane.GetAsync(Space, "statefulset/netcd"))["spec"]!["template"]}";

        // The chart learns from the Pods that members have left, and this API server has none. ChartTests has that check.
        await HelmAsync("upgrade", "netcd", plane.Chart, $"--set=members={members},checks.shrinking={(members > 1 ? "true" : "false")}");

        // So Kubernetes restarts no pod.
        Assert.Equal(template, $"{(await plane.GetAsync(Space, "statefulset/netcd"))["spec"]!["template"]}");
        await FollowAsync(pods, members);
    }

    private async Task FollowAsync(MemberPods pods, int members)
    {
        await pods.ScaleAsync(images);
        var expected = string.Concat(Enumerable.Range(0, members).Select(number => $"started netcd-{number} false\n"));
        await ControlPlane.UntilAsync(
            $"the cluster has not got {members} voters",
            async () => (await pods[0].TryExecAsync("etcdctl member list | awk -F', ' '{ print $2, $3, $6 }' | sort")).Output == expected);
    }

    private async Task HelmAsync(params string[] arguments) => _ = (await plane.HelmAsync([.. arguments, $"--namespace={Space}"])).Success;
}
