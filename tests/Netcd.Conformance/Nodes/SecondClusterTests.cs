using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Kubernetes;
using static Netcd.Conformance.Nodes.PrintedSteps;

namespace Netcd.Conformance.Nodes;

/// <summary>
/// An operator repairs the main cluster of three machines, and first makes every slip with each printed command. The
/// cluster for events on the same machines stays as it is.
/// </summary>
public sealed partial class SecondClusterTests
{
    private const string Files = "/etc/kubernetes/pki/etcd";
    private const string Identity = $"--cacert={Files}/ca.crt --cert={Files}/peer.crt --key={Files}/peer.key";

    [Theory]
    [InlineData("kubeadm")]
    [InlineData("Kubespray")]
    public async Task A_failed_member_is_started_again_and_then_replaced(string layout)
    {
        await using var cluster = await NodeCluster.StartAsync(layout);
        var (first, third, ctl) = (cluster["cp1"], cluster["cp3"], $"etcdctl --node={cluster.MainFile}");
        await third.OkAsync($"etcdutl node stop --node={cluster.MainFile}");
        await first.UntilAsync($"{ctl} get kept");

        var steps = await NextAsync(first, $"{ctl} doctor");
        var next = steps.Skip(1).ToList();
        Assert.Equal($"etcdctl doctor --node={cluster.MainFile}", steps[0]);
        Assert.Contains("cp3 does not answer.", (await third.RunAsync(steps[0])).Output, StringComparison.Ordinal);
        Assert.Contains("\"msg\"", await third.OkAsync(next[0]), StringComparison.Ordinal);
        await PasteAsync(cluster, "cp3", next[1]);
        await third.UntilAsync($"{ctl} get kept");

        // It fails again, and has lost its log this time.
        await third.OkAsync($"etcdutl node stop --node={cluster.MainFile}; rm /var/lib/etcd/member/wal/*");
        Assert.Contains("[missing-log] cp3 does not run.", (await third.RunAsync(steps[0])).Output, StringComparison.Ordinal);
        Assert.Contains("[missing-log]", (await third.RunAsync(next[2])).Output, StringComparison.Ordinal);
        Assert.Contains("has no log", (await third.RunAsync(next[1])).Error, StringComparison.Ordinal);
        await first.UntilAsync($"{ctl} get kept");

        await SlipAsync(cluster, $"{next[3]} --yes");
        var join = StepsOf(await FollowAsync(cluster, $"{next[3]} --yes"))[0].Command;

        // Either sign is enough: the note of the first run, or a log of the new member, who may have joined by itself.
        const string Done = "This has been done, so the data of cp3 stays.\n";
        Assert.Equal(Done, await third.OkAsync($"test -e /var/lib/etcd-joined-*; {join}"));
        Assert.Equal(Done, await third.OkAsync($"rm /var/lib/etcd-joined-*; {join}"));
        Assert.Equal("kept\nyes\n", await third.OkAsync($"test -e /var/lib/etcd/member.old/snap/db; {ctl} get kept"));
        await cluster.AssertEventsUntouchedAsync();
    }

    [Theory]
    [InlineData("kubeadm")]
    [InlineData("Kubespray")]
    public async Task A_lost_quorum_is_recovered(string layout)
    {
        await using var cluster = await NodeCluster.StartAsync(layout);
        var (first, ctl) = (cluster["cp1"], $"etcdctl --node={cluster.MainFile}");
        await Task.WhenAll(cluster.Hosts.Skip(1).Select(host => host.OkAsync($"etcdutl node stop --node={cluster.MainFile}")));

        // An editor's copy would keep the member running.
        await first.OkAsync($"cp {cluster.MainFile} {cluster.MainFile}~");
        var recover = (await NextAsync(first, $"{ctl} doctor", "no-quorum"))[^1];
        await SlipAsync(cluster, $"{recover} --yes");
        var printed = await FollowAsync(cluster, $"{recover} --yes");

        Assert.Contains("Recovered /var/lib/etcd", printed, StringComparison.Ordinal);
        Assert.Equal(layout == "kubeadm" ? "etcd-events.yaml\netcd.yaml\n" : "", await first.OkAsync("ls /etc/kubernetes/manifests"));
        Assert.Equal("kept\nyes\n", await cluster["cp3"].OkAsync($"{ctl} get kept"));
        await cluster.AssertEventsUntouchedAsync();
    }

    [Theory]
    [InlineData("kubeadm")]
    [InlineData("Kubespray")]
    public async Task A_snapshot_is_restored(string layout)
    {
        await using var cluster = await NodeCluster.StartAsync(layout);
        var (first, ctl) = (cluster["cp1"], $"etcdctl --node={cluster.MainFile}");
        const string Restore = "etcdutl restore --from=saved.db --data-dir=restored";
        await first.OkAsync($"{ctl} snapshot save saved.db; {ctl} put kept later");

        // Nothing tells of which cluster the snapshot is.
        Assert.Empty(StepsOf(await first.OkAsync($"{Restore}; rm -r restored")));
        var steps = StepsOf(await first.OkAsync($"{Restore} --name=cp1 --initial-cluster=cp1=https://192.0.2.1:2380 --initial-advertise-peer-urls=https://192.0.2.1:2380"));
        await SlipAsync(cluster, steps[0].Command);
        await Task.WhenAll(cluster.Hosts.Skip(1).Select(host => host.OkAsync(steps[0].Command)));
        Assert.Equal(1, (await first.RunAsync($"etcdutl node restore --from=restored --node={cluster.EventsFile}")).ExitCode);
        await PasteAsync(cluster, "cp1", steps[1].Command);

        await first.UntilAsync($"{ctl} get kept");
        Assert.Equal("kept\nyes\n", await first.OkAsync($"{ctl} get kept"));
        await cluster.AssertEventsUntouchedAsync();
    }

    [Fact]
    public async Task Each_start_puts_back_the_manifest_that_its_stop_has_moved()
    {
        await using var cluster = await NodeCluster.StartAsync("kubeadm");
        var third = cluster["cp3"];
        string[] files = [cluster.MainFile, cluster.EventsFile];
        var before = await third.OkAsync($"cat {string.Join(' ', files)}");
        var choices = StepsOf((await third.RunAsync("etcdutl node stop")).Error);
        await Task.WhenAll(choices.Select(one => third.OkAsync(one.Command)));
        var starts = await Task.WhenAll(files.Select(async file => (await NextAsync(cluster["cp1"], $"etcdctl --node={file} doctor"))[2]));

        Assert.Equal("etcd.yaml\n", await third.OkAsync($"{starts[0]} > /dev/null; ls /etc/kubernetes/manifests"));
        Assert.Equal(before, await third.OkAsync($"{starts[1]} > /dev/null; cat {string.Join(' ', files)}"));
    }

    private static async Task<string[]> NextAsync(NodeHost host, string doctor, string rule = "unreachable")
    {
        JsonNode? finding = null;
        await ControlPlane.UntilAsync($"doctor does not find {rule}", async () =>
            (finding = JsonNode.Parse((await host.RunAsync($"{doctor} --sample=1s -w json")).Output)!["findings"]!.AsArray()
                .SingleOrDefault(one => $"{one!["rule"]}" == rule)) is not null);
        return [.. finding!["next"]!.AsArray().Select(static one => $"{one!["command"]}")];
    }

    // The command is aimed at the second cluster: by its file, by its endpoint, or by a variable that was left over.
    private static async Task SlipAsync(NodeCluster cluster, string command, string machine = "cp1")
    {
        var bare = Connection().Replace(command, "");
        string[] slips = command.StartsWith("etcdutl", StringComparison.Ordinal)
            ? [$"{command} --node={cluster.EventsFile}"]
            :
            [
                $"{bare} --node={cluster.EventsFile}", $"{bare} --node {cluster.EventsFile}", $"{bare} {Identity} --endpoints=https://127.0.0.1:2383",
                $"ETCDCTL_ENDPOINTS=https://127.0.0.1:2383 {bare} --node={cluster.MainFile}",
            ];
        foreach (var slip in slips)
        {
            var refused = await cluster[machine].RunAsync(slip);
            Assert.True(refused.ExitCode != 0 && Refusal().IsMatch(refused.Error), $"{slip}: {refused}");
        }
    }

    // The command for one member is also pasted on the other machines, and with the second cluster's port.
    private static async Task PasteAsync(NodeCluster cluster, string machine, string command)
    {
        if (command.StartsWith("etcdutl node", StringComparison.Ordinal))
        {
            await SlipAsync(cluster, command, machine);
            var mistyped = command.Contains("--expect-member", StringComparison.Ordinal) ? [] : new[] { cluster[machine].RunAsync(command.Replace(":2380", ":2382", StringComparison.Ordinal)) };
            var slips = await Task.WhenAll(cluster.Hosts.Except([cluster[machine]]).Select(host => host.RunAsync(command)).Concat(mistyped));
            Assert.All(slips, static one => Assert.True(one.ExitCode == 1 && Refusal().IsMatch(one.Error), $"{one}"));
        }

        await cluster[machine].OkAsync(command);
    }

    // Each command runs on the machine that was named last.
    private static async Task<string> FollowAsync(NodeCluster cluster, string line)
    {
        var (first, done, machine, printed) = (cluster["cp1"], 0, "cp1", "");
        await first.OkAsync($"(set +e; {line}; echo \"exit $?\") > guide.log 2>&1 &");
        await ControlPlane.UntilAsync($"{line} has not ended", async () =>
        {
            printed = await File.ReadAllTextAsync(Path.Combine(first.Folder, "guide.log"));
            foreach (var (text, command) in StepsOf(printed).Skip(done))
            {
                done++;
                machine = Machine().Matches(text).LastOrDefault()?.Groups[1].Value ?? machine;
                await PasteAsync(cluster, machine, command);
            }

            return printed.Contains("\nexit ", StringComparison.Ordinal);
        });
        Assert.True(printed.EndsWith("\nexit 0\n", StringComparison.Ordinal), printed);
        return printed;
    }

    [GeneratedRegex(@" --(?:node|endpoints)=\S+", RegexOptions.None, 1000)]
    private static partial Regex Connection();

    [GeneratedRegex("this command is for|after an equals sign|different clusters|has no restored data", RegexOptions.None, 1000)]
    private static partial Regex Refusal();

    [GeneratedRegex(@"(?:machine of|this stops|this starts) (cp\d)", RegexOptions.None, 1000)]
    private static partial Regex Machine();
}
