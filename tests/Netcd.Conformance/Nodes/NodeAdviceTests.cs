using Netcd.TestKit;
using static Netcd.Conformance.Nodes.PrintedSteps;

namespace Netcd.Conformance.Nodes;

/// <summary>The commands that are printed for a layout run verbatim, under stand-ins for the kubelet and systemd.</summary>
public sealed class NodeAdviceTests
{
    private const string Save = "etcdctl --node snapshot save saved.db; etcdctl --node put state later";

    [Theory]
    [InlineData("static pod")]
    [InlineData("Kubespray")]
    [InlineData("k3s")]
    [InlineData("rke2")]
    [InlineData("netcd's package")]
    [InlineData("init")]
    public async Task A_restore_says_how_to_run_the_member_on_its_result(string layout)
    {
        await using var host = await StartAsync(layout);
        var steps = await RestoreAsync(host);

        // The operator looks at the plan, skips the first step, and pastes the second one twice.
        Assert.Contains("Nothing was changed.", await host.OkAsync($"{steps[1].Command} --dry-run"), StringComparison.Ordinal);
        Assert.Equal("state\nlater\n", await host.OkAsync("etcdctl --node get state"));
        await host.OkAsync($"{steps[1].Command}\n{steps[1].Command}");

        await AssertRestoredAsync(host);
        Assert.Contains("\"msg\"", await host.OkAsync(steps[2].Command), StringComparison.Ordinal);
        Assert.StartsWith("Error: this command is for a member of cluster ", (await host.RunAsync(steps[0].Command)).Error, StringComparison.Ordinal);
    }

    // The restored directory is on another file system than the member's, unless it is in /var/lib.
    [Theory]
    [InlineData("", "systemctl")]
    [InlineData("", "cp")]
    [InlineData("", "chown")]
    [InlineData("cd /var/lib; cp ~/saved.db .; ", "chown")]
    public async Task An_interrupted_restore_goes_on_when_it_is_repeated(string folder, string killer)
    {
        await using var host = await StartAsync("static pod");
        await host.OkAsync($"{folder}true");
        var steps = await RestoreAsync(host, prefix: folder);
        await host.WriteAsync($"killers/{killer}", "#!/bin/sh\nkill -KILL $PPID");

        Assert.Equal(137, (await host.RunAsync($"chmod +x killers/*; PATH=$PWD/killers:$PATH {steps[1].Command} || exit $?")).ExitCode);

        if (killer == "chown")
        {
            Assert.Contains("was interrupted", (await host.RunAsync("etcdutl node start")).Error, StringComparison.Ordinal);
        }

        await host.OkAsync(steps[1].Command);
        await AssertRestoredAsync(host);
    }

    [Fact]
    public async Task A_restore_to_another_name_of_the_data_directory_stays_in_place()
    {
        await using var host = await StartAsync("Kubespray");
        await host.OkAsync("systemctl stop etcd; mv /var/lib/etcd old; ln -s $PWD/restored /var/lib/etcd");

        await host.OkAsync((await RestoreAsync(host))[0].Command);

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

        Assert.StartsWith("Error: found no member of ", (await host.RunAsync(start)).Error, StringComparison.Ordinal);
        Assert.Empty(StepsOf(await host.OkAsync($"{InPlace} {flags}")));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("systemctl stop etcd; sed -i /PEER_URLS/d /etc/etcd.env")]
    public async Task Data_that_was_restored_for_another_member_is_not_put_in_place(string change)
    {
        await using var host = await StartAsync("Kubespray");
        await host.OkAsync(change);

        var refused = await host.RunAsync("etcdutl restore --from=saved.db --data-dir=restored --initial-cluster=default=http://localhost:2382 "
            + "--initial-advertise-peer-urls=http://localhost:2382 > /dev/null 2>&1; etcdutl node restore --from=restored");

        Assert.Contains("at http://localhost:2382, and not for the member cp1", refused.Error, StringComparison.Ordinal);
        Assert.Equal("member\n", await host.OkAsync("ls /var/lib/etcd"));
    }

    [Fact]
    public async Task The_stop_ends_a_pod_that_is_just_restarting_and_no_other()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, "static pod");
        var stop = (await RestoreAsync(host, "kube.snap"))[0].Command;
        await host.WriteAsync("pod", """
            exec -a etcd bash -c "trap 'trap : TERM; sleep 6; rm -f runs-$1; exit' TERM; : > runs-$1; while :; do sleep 0.1; done" \
              --listen-peer-urls=https://127.0.0.1:$2 --data-dir=/var/lib/etcd
            """);
        await host.WriteAsync("late", $"while test -e {NodeLayouts.Manifest}; do sleep 0.1; done; sleep $1; bash pod $2 2380 &");
        await host.WriteAsync("bin/systemctl", "#!/bin/sh\ntest \"$*\" = 'try-restart kubelet' && kill $kubelet");

        // The runtime is about to start one container, and the kubelet is about to ask for another.
        var running = await host.OkAsync($$"""
            unshare --net bash pod in-another-network 2380 > /dev/null 2>&1 &
            bash pod on-another-port 23800 > /dev/null 2>&1 &
            bash late 0.5 of-the-runtime > /dev/null 2>&1 &
            bash late 20 of-the-kubelet > /dev/null 2>&1 & export kubelet=$!
            chmod +x bin/systemctl; {{stop}} > /dev/null
            wait $kubelet || true; sleep 1; echo runs-*
            """);

        Assert.Equal("runs-in-another-network runs-on-another-port\n", running);
    }

    [Theory]
    [InlineData("CONT", true)]
    [InlineData("STOP", false)]
    public async Task The_stop_ends_a_member_that_the_kubelet_leaves_running(string signal, bool isClean)
    {
        await using var host = await StartByHandAsync("static pod");
        var stop = (await RestoreAsync(host, "kube.snap"))[0].Command;

        await host.OkAsync($"etcdctl --node put state saved; pkill -{signal} -x etcd; {stop}");

        Assert.Equal("", await host.OkAsync("ss -Hltn"));
        Assert.Equal(isClean, (await host.RunAsync("grep -q 'closed etcd server' member.log")).ExitCode == 0);
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdutl get --from=/var/lib/etcd state"));
    }

    [Theory]
    [InlineData("exit 1", "systemctl stop etcd has failed")]
    [InlineData("sleep 60", "step 1 has not ended within")]
    [InlineData("true", "step 2 has not ended within")]
    public async Task No_file_is_moved_unless_the_member_has_stopped(string systemctl, string error)
    {
        await using var host = await StartByHandAsync("Kubespray", systemctl);
        var place = (await RestoreAsync(host, "kube.snap"))[1].Command;

        Assert.Contains(error, (await host.RunAsync($"{place} --wait-timeout=3s")).Error, StringComparison.Ordinal);
        Assert.Equal("member\n", await host.OkAsync("etcdctl --node put a b > /dev/null; ls /var/lib/etcd"));
    }

    [Theory]
    [InlineData("", "--data-dir=elsewhere")]
    [InlineData("unshare --mount sh -c 'mount -t tmpfs tmpfs /var/lib/etcd; exec \"$@\"' sh", "")]
    public async Task A_process_with_other_files_at_the_port_gets_no_command_and_no_signal(string wrapper, string flag)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, $"{wrapper} {await NodeLayouts.InstallAsync(host, "static pod")} {flag}");

        Assert.Empty(StepsOf(await host.OkAsync("etcdutl restore --from=kube.snap --data-dir=restored")));
        Assert.Contains("with other files or settings", (await host.RunAsync("etcdutl node stop")).Error, StringComparison.Ordinal);
        await host.OkAsync($"test -e {NodeLayouts.Manifest}; etcdctl --node put a b");
    }

    [Theory]
    [InlineData("member")]
    [InlineData("member/wal")]
    [InlineData("member/wal/*")]
    public async Task A_member_without_a_log_is_not_started_as_a_founder(string lost)
    {
        await using var host = await StartAsync("static pod");

        var refused = await host.RunAsync($"stop='etcdutl node stop --node={NodeLayouts.Manifest}'; $stop; $stop; rm -r /var/lib/etcd/{lost}; ${{stop/stop/start}}");

        Assert.Contains("founding an empty cluster", refused.Error, StringComparison.Ordinal);
        Assert.Equal("", await host.OkAsync("ls /etc/kubernetes/manifests"));
    }

    [Fact]
    public async Task A_join_also_moves_data_that_the_member_has_written_since_the_plan()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, "Kubespray");
        await host.WriteAsync("bin/systemctl", "#!/bin/sh\nmv ~/member /var/lib/etcd");

        await host.OkAsync("""
            chmod +x bin/systemctl; mv /var/lib/etcd/member .
            etcdutl node join --peer-urls=https://127.0.0.1:2380 --new-member=1 --name=cp1 --initial-cluster=cp1=https://127.0.0.1:2380
            """);

        Assert.Equal("member.old\n", await host.OkAsync("ls /var/lib/etcd"));
    }

    [Theory]
    [InlineData("netcd's package", "echo ETCD_INITIAL_CLUSTER_STATE=existing >> /etc/default/etcd")]
    [InlineData("k3s", "mkdir -p /etc/rancher/k3s; echo 'server: https://192.0.2.2:6443' > /etc/rancher/k3s/config.yaml")]
    public async Task A_join_empties_the_member_of_a_unit_only_if_a_boot_cannot_make_it_a_founder(string layout, string setting)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, layout);
        const string Join = "etcdutl node join --expect-cluster=c9be114fc2da2776 --peer-urls=https://127.0.0.1:2380 --new-member=1 --name=cp1 --initial-cluster=cp1=https://127.0.0.1:2380";

        Assert.Contains("could found an empty cluster", (await host.RunAsync($"ln -s /bin/true bin/systemctl; {Join}")).Error, StringComparison.Ordinal);
        Assert.EndsWith("cp1 starts now.\n", await host.OkAsync($"{setting}; {Join}; etcdutl node start"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_joining_member_is_not_started_on_a_database_without_its_log()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, "Kubespray");

        var refused = await host.RunAsync("rm -r /var/lib/etcd/member/wal; echo ETCD_INITIAL_CLUSTER_STATE=existing >> /etc/etcd.env; etcdutl node start");

        Assert.Contains("has a database, but no log", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_sudo_the_commands_have_sudo()
    {
        await using var host = await StartAsync("static pod");
        await host.WriteAsync("bin/sudo", "#!/bin/sh\nSUDO_COMMAND=\"$*\" exec \"$@\"");

        foreach (var (_, command) in await RestoreAsync(host, prefix: "chmod +x bin/sudo; sudo "))
        {
            Assert.StartsWith("sudo ", command, StringComparison.Ordinal);
            await host.OkAsync(command);
        }

        await AssertRestoredAsync(host);
    }

    private static async Task AssertRestoredAsync(NodeHost host)
    {
        await host.UntilAsync("etcdctl --node get state");
        Assert.Equal("state\nsaved\n", await host.OkAsync("etcdctl --node get state"));
        Assert.Equal("state\nlater\n", await host.OkAsync("mkdir old; mv $(find /var/lib -name 'member.old*') old/member; etcdutl get --from=old state"));
    }

    private static Task<NodeHost> StartAsync(string layout) => NodeHost.CreateAsync(async host =>
    {
        await host.OkAsync("id etcd || useradd --system --user-group etcd");
        await NodeLayouts.SuperviseAsync(host, layout, await NodeLayouts.InstallAsync(host, layout));
        await host.UntilAsync("etcdctl --node put state saved");
        await host.OkAsync(Save);
    });

    private static Task<NodeHost> StartByHandAsync(string layout, string systemctl = "true") => NodeHost.CreateAsync(async host =>
    {
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, layout));
        await host.WriteAsync("bin/systemctl", $"#!/bin/sh\n{systemctl}");
        await host.OkAsync("chmod +x bin/systemctl");
    });
}
