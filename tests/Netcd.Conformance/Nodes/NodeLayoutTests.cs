using System.Security.Cryptography;
using System.Text;
using Netcd.Conformance.Kubernetes;

namespace Netcd.Conformance.Nodes;

/// <summary>etcdctl finds the member of its machine.</summary>
public sealed class NodeLayoutTests
{
    private const string AsNobody = "setpriv --reuid=65534 --regid=65534 --clear-groups";

    [Theory]
    [InlineData("Kubespray", "cp1 of Kubespray at https://127.0.0.1:2379, in /etc/etcd.env")]
    [InlineData("k3s", "cp1 of k3s at https://127.0.0.1:2379, in /var/lib/rancher/k3s/server/db/etcd/config")]
    [InlineData("rke2", "cp1 of RKE2 at https://127.0.0.1:2379, in /var/lib/rancher/rke2/server/db/etcd/config")]
    [InlineData("Debian", "cp1 of etcd.service at https://127.0.0.1:4001, in /usr/lib/systemd/system/etcd.service")]
    [InlineData("netcd's package", "cp1 of etcd.service at https://127.0.0.1:4001")]
    [InlineData("init", "cp1 of etcdutl init at https://127.0.0.1:2379, in /etc/systemd/system/etcd.service")]
    [InlineData("init in place", "cp1 of this machine at https://127.0.0.1:2379")]
    public async Task Commands_need_no_other_flag(string layout, string found)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, layout));

        await AssertWorksAsync(host, "", found);
        if (layout is "k3s" or "rke2")
        {
            await AssertDecryptsAsync(host);
        }
    }

    [KubernetesFact]
    public async Task Commands_need_no_other_flag_under_kubeadm()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, "kubeadm"));

        await AssertWorksAsync(host, "", $"cp1 of kubeadm at https://127.0.0.1:2379, in {NodeLayouts.Manifest}");
        await AssertDecryptsAsync(host);

        // Only the objects that need the file suffer from its damage.
        var damaged = await host.RunAsync("echo '{' > /etc/kubernetes/enc/encryption.yaml; etcdctl k8s get pods -A");
        Assert.Contains("NAMESPACE", damaged.Success, StringComparison.Ordinal);
        Assert.Contains("Warning: encrypted objects cannot be read: /etc/kubernetes/enc/", damaged.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("static pod", "mount -t tmpfs tmpfs /etc/kubernetes/manifests", "cp1 of kubeadm")]
    [InlineData("rke2", "rm /var/lib/rancher/rke2/server/tls/etcd/client.*", "cp1 of RKE2")]
    public async Task Commands_need_no_other_flag_inside_the_pod(string layout, string hide, string found)
    {
        await using var host = await NodeHost.CreateAsync();
        var command = await NodeLayouts.InstallAsync(host, layout);
        await NodeLayouts.StartAsync(host, $"unshare --pid --fork --mount-proc sh -c '{hide}; exec \"$@\"' sh {command}");

        await AssertWorksAsync(host, "nsenter --target=$(pgrep -x etcd) --pid --mount --wd=. ", found);
    }

    [Fact]
    public async Task Doctor_reads_the_metrics_on_a_port_that_it_would_not_guess()
    {
        const string Server = "/var/lib/rancher/k3s/server";
        await using var host = await NodeHost.CreateAsync();
        var command = await NodeLayouts.InstallAsync(host, "k3s");
        await NodeLayouts.StartAsync(host, $"sed -i 's/:2381/:2391/; s/:2382/:2392/' {Server}/db/etcd/config; {command}");

        var found = await host.OkAsync("etcdctl doctor --sample=1s");
        var byHand = await host.RunAsync(
            $"cd {Server}/tls/etcd; etcdctl --node=false --endpoints=https://127.0.0.1:2379 --cacert=server-ca.crt --cert=client.crt --key=client.key doctor --sample=1s");

        Assert.DoesNotContain("metrics", found, StringComparison.Ordinal);
        Assert.Contains("metrics", byHand.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_of_etcd_and_commands_that_write_need_the_flag()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, "static pod"));
        const string Quickly = "etcdctl --command-timeout=300ms --dial-timeout=300ms";

        foreach (var line in new[] { "put a b", "get a", "member list" })
        {
            var refused = await host.RunAsync($"{Quickly} {line}");
            Assert.NotEqual(0, refused.ExitCode);
            Assert.DoesNotContain("--node", refused.Error, StringComparison.Ordinal);
        }

        foreach (var line in new[] { "reclaim --yes", "undelete a --yes", "member replace cp1 --yes", "k8s restore -n default --yes" })
        {
            var refused = await host.RunAsync($"{Quickly} {line}");
            Assert.NotEqual(0, refused.ExitCode);
            Assert.StartsWith(
                "Note: 127.0.0.1:2379 does not answer. To use the member cp1 of kubeadm, add --node.", refused.Error, StringComparison.Ordinal);
        }

        Assert.Equal("OK\na\nb\n", await host.OkAsync("etcdctl --node put a b; ETCDCTL_NODE=1 etcdctl get a"));
        Assert.Equal("a\nb\n", await host.OkAsync($"etcdctl --node={NodeLayouts.Manifest} --endpoints=https://localhost:2379 get a"));
        Assert.Equal(2, (await host.RunAsync("etcdctl --node=false doctor --sample=1s")).ExitCode);
    }

    [Fact]
    public async Task A_server_on_the_default_endpoint_keeps_its_commands()
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.StartAsync(host, await NodeLayouts.InstallAsync(host, "netcd's package"));
        await host.OkAsync("etcd --listen-peer-urls=http://127.0.0.1:7001 > other.log 2>&1 &");
        await host.UntilAsync("etcdctl put only-here 1");

        var history = await host.RunAsync("etcdctl history only-here");

        Assert.Contains("revision 2: created", history.Success, StringComparison.Ordinal);
        Assert.Equal("", history.Error);
    }

    [Theory]
    [InlineData("static pod", NodeLayouts.Manifest)]
    [InlineData("k3s", "/var/lib/rancher/k3s/server/db/etcd/config")]
    [InlineData("Kubespray", "/etc/ssl/etcd/ssl/admin-cp1-key.pem")]
    public async Task A_user_without_permission_is_told_to_use_sudo(string layout, string file)
    {
        await using var host = await NodeHost.CreateAsync();
        await NodeLayouts.InstallAsync(host, layout);

        foreach (var line in new[] { "doctor", "k8s get pods -A", "--node snapshot save a.db" })
        {
            var refused = await host.RunAsync($"{AsNobody} etcdctl {line}");
            Assert.Equal(
                (6, $"Error: cannot read {file}: permission denied. To use the member on this machine, run this with sudo\n"),
                (refused.ExitCode, refused.Error));
        }
    }

    [Fact]
    public async Task A_machine_without_a_member_says_so()
    {
        await using var host = await NodeHost.CreateAsync();

        var (asked, unasked) = (await host.RunAsync("etcdctl --node get a"), await host.RunAsync("etcdctl doctor --sample=1s"));

        Assert.Equal(128, asked.ExitCode);
        Assert.StartsWith("Error: found no member of kubeadm, ", asked.Error, StringComparison.Ordinal);
        Assert.Equal((2, ""), (unasked.ExitCode, unasked.Error));
    }

    [Fact]
    public async Task The_other_members_answer_for_one_that_is_down()
    {
        await using var host = await NodeHost.CreateAsync();
        await host.OkAsync("""
            etcdutl init --out=cluster --members=m1=127.0.0.1,m2=127.0.0.2,m3=127.0.0.3
            for name in m1 m2 m3; do etcd --config-file=cluster/$name/etcd.yaml > $name.log 2>&1 & echo $! > $name.pid; done
            """);
        await host.UntilAsync("etcdctl --node endpoint health --cluster");
        await host.OkAsync("kill $(cat m1.pid); while kill -0 $(cat m1.pid); do sleep 0.1; done");
        await host.UntilAsync("etcdctl --node=cluster/m2/etcd.yaml put a b");

        var doctor = await host.RunAsync("etcdctl --node=cluster/m1/etcd.yaml doctor --sample=1s");

        Assert.Contains("so this also asks https://127.0.0.2:2379, https://127.0.0.3:2379.", doctor.Error, StringComparison.Ordinal);
        Assert.True(doctor.ExitCode == 1 && doctor.Output.Contains("[unreachable] m1 does not answer", StringComparison.Ordinal), $"{doctor}");
    }

    private static async Task AssertWorksAsync(NodeHost host, string enter, string found)
    {
        var doctor = await host.RunAsync($"{enter}etcdctl doctor --sample=1s");
        Assert.DoesNotContain("metrics", doctor.Success, StringComparison.Ordinal);
        Assert.StartsWith($"Found the member {found}", doctor.Error, StringComparison.Ordinal);
        Assert.Contains("NAMESPACE", await host.OkAsync($"{enter}etcdctl k8s get pods -A"), StringComparison.Ordinal);
        await host.OkAsync($"{enter}etcdctl --node snapshot save saved.db && etcdutl snapshot status saved.db");
    }

    private static async Task AssertDecryptsAsync(NodeHost host)
    {
        const string Secret = """
            {"apiVersion":"v1","kind":"Secret","metadata":{"name":"hidden","namespace":"default","uid":"u"},"data":{"word":"b3Blbg=="}}
            """;
        using var cipher = Aes.Create();
        cipher.Key = new byte[32];
        await File.WriteAllBytesAsync(
            Path.Combine(host.Folder, "secret"),
            [.. "k8s:enc:aescbc:v1:aescbckey:"u8, .. cipher.IV, .. cipher.EncryptCbc(Encoding.UTF8.GetBytes(Secret), cipher.IV)]);

        var shown = await host.OkAsync("etcdctl --node put /registry/secrets/default/hidden < secret; etcdctl k8s get secret hidden -o yaml");

        Assert.Contains("word: b3Blbg==", shown, StringComparison.Ordinal);

        const string Stored = "etcdctl --node get /registry/secrets/default/hidden --print-value-only | head -c 15; etcdctl k8s get secret hidden -o yaml";
        var revision = (await host.OkAsync("etcdctl --node get x -w fields | sed -n 's/^.Revision. : //p'")).Trim();
        var edited = await host.OkAsync($"EDITOR='sed -i s/b3Blbg==/c2h1dA==/' etcdctl --node edit /registry/secrets/default/hidden; {Stored}");
        Assert.Matches("(?s)k8s:enc:aescbc:.*word: c2h1dA==", edited);
        var reverted = await host.OkAsync($"etcdctl --node revert /registry/secrets/default/hidden --rev={revision} --yes; {Stored}");
        Assert.Matches("(?s)~ data.word: .*k8s:enc:aescbc:.*word: b3Blbg==", reverted);
    }
}
