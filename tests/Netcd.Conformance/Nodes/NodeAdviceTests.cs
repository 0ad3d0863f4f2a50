using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Conformance.Nodes;

/// <summary>The commands that are printed for a layout run verbatim, under stand-ins for the kubelet and systemd.</summary>
public sealed partial class NodeAdviceTests
{
    private const string Restore = "etcdutl restore --from=saved.db --data-dir=restored";

    [Theory]
    [InlineData("static pod")]
    [InlineData("Kubespray")]
    [InlineData("k3s")]
    [InlineData("rke2")]
    [InlineData("netcd's package")]
    [InlineData("init")]
    public async Task A_restore_says_how_to_run_the_member_on_its_result(string layout)
    {
        await using var host = await NodeHost.CreateAsync();
        await host.OkAsync("id etcd || useradd --system --user-group etcd");
        await NodeLayouts.SuperviseAsync(host, layout, await NodeLayouts.InstallAsync(host, layout));
        await host.UntilAsync("etcdctl --node put state saved");
        await host.OkAsync("etcdctl --node snapshot save saved.db; etcdctl --node put state later");
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{Restore}; rm -r restored"))).Command;

        // The operator begins with the start, skips the first step, and pastes the second one twice.
        var steps = StepsOf(await host.OkAsync($"{Restore} {flags}"));
        Assert.Equal("The restored data is not in place.\n", (await host.RunAsync(steps[2].Command)).Output);
        await host.OkAsync(steps[1].Command);
        Assert.NotEqual(0, (await host.RunAsync(steps[1].Command)).ExitCode);
        await host.OkAsync($"{steps[0].Command}\n{steps[2].Command}");

        await host.UntilAsync("etcdctl --node get state");
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdctl --node get state"));
        Assert.Contains("\"msg\"", await host.OkAsync(steps[3].Command), StringComparison.Ordinal);
        Assert.Equal("state\nlater\n", await host.OkAsync("mkdir old; mv $(find /var/lib -name member.old) old/member; etcdutl get --from=old state"));
    }

    [Theory]
    [InlineData("member.new")]
    [InlineData("member.old")]
    public async Task After_an_interrupted_restore_the_member_does_not_start_until_it_is_repeated(string lastMoved)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.SuperviseAsync(host, "static pod", await NodeLayouts.InstallAsync(host, "static pod"));
        await host.UntilAsync("etcdctl --node put state saved");
        await host.OkAsync("etcdctl --node snapshot save saved.db; etcdctl --node put state later");
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{Restore}; rm -r restored"))).Command;
        var steps = StepsOf(await host.OkAsync($"{Restore} {flags}"));

        var killed = await host.RunAsync($$"""mv() { command mv "$@"; [[ $* != */{{lastMoved}} ]] || exit 137; }; {{steps[1].Command}}""");

        Assert.Equal(137, killed.ExitCode);
        Assert.Equal("The restored data is not in place.\n", (await host.RunAsync(steps[2].Command)).Output);
        steps = StepsOf(await host.OkAsync($"rm -r /var/lib/etcd/member.new restored; {Restore} {flags}"));
        await host.OkAsync($"{steps[1].Command}\n{steps[2].Command}");
        await host.UntilAsync("etcdctl --node get state");
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdctl --node get state"));
        Assert.Equal("state\nlater\n", await host.OkAsync("mkdir old; mv /var/lib/etcd/member.old old/member; etcdutl get --from=old state"));
    }

    [Fact]
    public async Task A_restore_to_another_name_of_the_data_directory_stays_in_place()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.SuperviseAsync(host, "Kubespray", await NodeLayouts.InstallAsync(host, "Kubespray"));
        await host.UntilAsync("etcdctl --node put state saved");
        await host.OkAsync("etcdctl --node snapshot save saved.db; systemctl stop etcd; mv /var/lib/etcd old; ln -s $PWD/restored /var/lib/etcd");
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{Restore}; rm -r restored"))).Command;

        await host.OkAsync(string.Join('\n', StepsOf(await host.OkAsync($"{Restore} {flags}")).Take(3).Select(static step => step.Command)));

        await host.UntilAsync("etcdctl --node get state");
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdctl --node get state"));
    }

    [Fact]
    public async Task A_restore_gives_no_steps_for_the_unit_of_a_package_on_a_node_or_for_other_peer_URLs()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, "static pod");
        const string InPlace = "rm -r /var/lib/etcd; etcdutl restore --from=kube.snap --data-dir=/var/lib/etcd";

        var flags = Assert.Single(StepsOf(await host.OkAsync(InPlace))).Command;
        var start = StepsOf(await host.OkAsync($"{InPlace} {flags}"))[^2].Command;
        await host.OkAsync($"mv {NodeLayouts.Manifest} .; sed s/%H/cp1/ {Fixtures.RepositoryRoot}/packaging/debian/server/etcd.service > /etc/systemd/system/etcd.service");

        Assert.Equal("Put its manifest back into /etc/kubernetes/manifests.\n", (await host.RunAsync(start)).Output);
        Assert.Empty(StepsOf(await host.OkAsync($"{InPlace} {flags}")));
    }

    [Fact]
    public async Task The_stop_ends_a_pod_that_is_just_restarting_and_no_other()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, "static pod");
        var stop = await StopOfPodAsync(host);
        await host.WriteAsync("pod", """
            exec -a etcd bash -c "touch runs-$1; trap 'trap : TERM; sleep 6; rm runs-$1; exit' TERM; while :; do sleep 0.1; done" \
              --listen-peer-urls=https://0.0.0.0:$2
            """);
        await host.WriteAsync("late", $"while test -e {NodeLayouts.Manifest}; do sleep 0.1; done; sleep $1; bash pod $2 2380 &");

        // The runtime is about to start one container, and the kubelet is about to ask for another.
        var running = await host.OkAsync($$"""
            unshare --net bash pod in-another-network 2380 > /dev/null 2>&1 &
            bash pod on-another-port 23800 > /dev/null 2>&1 &
            bash late 0.5 of-the-runtime > /dev/null 2>&1 &
            bash late 20 of-the-kubelet > /dev/null 2>&1 & kubelet=$!
            systemctl() { test "$*" = 'try-restart kubelet' && kill $kubelet; }
            {{stop}}
            wait $kubelet || true; sleep 1; echo runs-*
            """);

        Assert.Equal("runs-in-another-network runs-on-another-port\n", running);
    }

    [Theory]
    [InlineData("CONT", true)]
    [InlineData("STOP", false)]
    public async Task The_stop_ends_a_member_that_the_kubelet_leaves_running(string signal, bool isClean)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, "static pod"));
        await host.WriteAsync("stop", $"systemctl() {{ true; }}; {await StopOfPodAsync(host)}");

        await host.OkAsync($"etcdctl --node put state saved; pkill -{signal} -x etcd; sh stop");

        Assert.Equal("", await host.OkAsync("ss -Hltn"));
        Assert.Equal(isClean, (await host.RunAsync("grep -q 'closed etcd server' member.log")).ExitCode == 0);
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdutl get --from=/var/lib/etcd state"));
    }

    [Theory]
    [InlineData("systemctl")]
    [InlineData("ss")]
    [InlineData("pkill")]
    public async Task Without_a_tool_no_file_of_a_running_pod_is_moved(string tool)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, "static pod"));
        var flags = Assert.Single(StepsOf(await host.OkAsync($"etcdctl --node snapshot save saved.db; {Restore}; rm -r restored"))).Command;
        var swap = StepsOf(await host.OkAsync($"{Restore} {flags}"))[1].Command;

        Assert.Equal(127, (await host.RunAsync($"systemctl() {{ true; }}; {tool}() {{ return 127; }}; {swap}")).ExitCode);
        Assert.Equal("member\n", await host.OkAsync("ls /var/lib/etcd"));
    }

    [Theory]
    [InlineData("kubeadm")]
    [InlineData("Kubespray")]
    public async Task A_failed_member_is_started_again_and_then_replaced(string layout)
    {
        await using var cluster = await NodeCluster.StartAsync(layout);
        var (first, third) = (cluster["cp1"], cluster["cp3"]);
        var stop = layout == "kubeadm" ? "mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped" : "systemctl stop etcd";
        await third.OkAsync($"{stop}; while pgrep -x etcd; do sleep 0.2; done");
        await first.UntilAsync("etcdctl --node get kept");

        // Flags that are given by hand lead to the same commands.
        const string Files = "/etc/kubernetes/pki/etcd";
        var next = await NextAsync(first, "etcdctl doctor");
        var byHand = await NextAsync(first, $"etcdctl --endpoints=https://192.0.2.1:2379 --cacert={Files}/ca.crt --cert={Files}/peer.crt --key={Files}/peer.key doctor");
        Assert.Equal(next[..3], byHand[..3]);
        Assert.Contains("\"msg\"", await third.OkAsync(next[0]), StringComparison.Ordinal);
        Assert.Contains("This starts it:", (await third.RunAsync($"rm /var/lib/etcd/member/wal/*; {next[2]}")).Output, StringComparison.Ordinal);
        await third.OkAsync(next[1]);
        await third.UntilAsync($"{next[0]} | grep fatal");

        var join = StepsOf(await FollowAsync(cluster, $"{next[3]} --yes"))[0].Command;

        // Either sign is enough: the note of the first run, or a log of the new member, who may have joined by itself.
        const string Done = "This has been done. Do not empty cp3 again.\n";
        Assert.Equal(Done, (await third.RunAsync($"head() {{ true; }}; {join}")).Output);
        Assert.Equal(Done, (await third.RunAsync($"rm /var/lib/etcd-joined-*; {join}")).Output);
        Assert.Equal("kept\nyes\n", await third.OkAsync("test -e /var/lib/etcd/member.old/snap/db; etcdctl --node get kept"));
    }

    [Fact]
    public async Task A_lost_quorum_is_recovered_under_kubeadm()
    {
        await using var cluster = await NodeCluster.StartAsync("kubeadm");
        foreach (var name in new[] { "cp2", "cp3" })
        {
            await cluster[name].OkAsync(
                "mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done");
        }

        // An editor's copy would keep the member running.
        await cluster["cp1"].OkAsync("cd /etc/kubernetes/manifests; cp etcd.yaml etcd.yaml~");
        var printed = await FollowAsync(cluster, "etcdctl --node recover --yes");

        Assert.Contains("Recovered /var/lib/etcd", printed, StringComparison.Ordinal);
        Assert.Equal("etcd.yaml\n", await cluster["cp1"].OkAsync("ls /etc/kubernetes/manifests"));
        Assert.Equal("kept\nyes\n", await cluster["cp3"].OkAsync("etcdctl --node get kept"));
    }

    [Fact]
    public async Task After_sudo_the_commands_have_sudo()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.SuperviseAsync(host, "static pod", await NodeLayouts.InstallAsync(host, "static pod"));
        await host.WriteAsync("bin/sudo", "#!/bin/sh\nSUDO_COMMAND=\"$*\" exec \"$@\"");
        await host.UntilAsync("chmod +x bin/sudo; etcdctl --node snapshot save saved.db");
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{Restore}; rm -r restored"))).Command;

        foreach (var (_, command) in StepsOf(await host.OkAsync($"sudo {Restore} {flags}")))
        {
            Assert.StartsWith("sudo sh -c ", command, StringComparison.Ordinal);
            await host.OkAsync(command);
        }

        await host.UntilAsync("etcdctl --node get state && test -e /var/lib/etcd/member.old");
    }

    private static List<(string Text, string Command)> StepsOf(string printed) =>
        [.. Step().Matches(printed).Select(static one => (one.Groups[1].Value.ReplaceLineEndings(" "), one.Groups[2].Value))];

    private static async Task<string> StopOfPodAsync(NodeHost host)
    {
        const string FromFile = "etcdutl restore --from=kube.snap --data-dir=new";
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{FromFile}; rm -r new"))).Command;
        return StepsOf(await host.OkAsync($"{FromFile} {flags}"))[0].Command;
    }

    private static async Task<string[]> NextAsync(NodeHost host, string doctor)
    {
        var findings = JsonNode.Parse((await host.RunAsync($"{doctor} --sample=1s -w json")).Output)!["findings"]!.AsArray();
        return [.. findings.Single(static one => $"{one!["rule"]}" == "unreachable")!["next"]!.AsArray().Select(static one => $"{one!["command"]}")];
    }

    // Each command runs on the machine that was named last. One that moves data is first pasted on a wrong machine.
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
                if (command.Contains("member.old", StringComparison.Ordinal))
                {
                    Assert.StartsWith($"This is not the machine of {machine},", (await first.RunAsync(command)).Output, StringComparison.Ordinal);
                }

                await cluster[machine].OkAsync(command);
            }

            return printed.Contains("\nexit ", StringComparison.Ordinal);
        });
        Assert.True(printed.EndsWith("\nexit 0\n", StringComparison.Ordinal), printed);
        return printed;
    }

    [GeneratedRegex(@"^((?:\S.*\n)+)  ((?:if|test|systemctl|journalctl|tail|sudo|--name)\b.*)\n", RegexOptions.Multiline, 1000)]
    private static partial Regex Step();

    [GeneratedRegex(@"(?:machine of|restarts of|Stop|This starts) (cp\d)", RegexOptions.None, 1000)]
    private static partial Regex Machine();
}
