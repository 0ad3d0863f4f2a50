using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Nodes;

/// <summary>
/// Three machines of kubeadm or Kubespray in one network, with the members cp1 to cp3. Each also runs a member of a
/// second cluster, for events, with the same name and certificates.
/// </summary>
internal sealed class NodeCluster : IAsyncDisposable
{
    private readonly List<NodeHost> _hosts = [];
    private string[] _before = [];

    public IReadOnlyList<NodeHost> Hosts => _hosts;

    /// <summary>The settings of the main cluster's member on each machine.</summary>
    public string MainFile { get; private set; } = "";

    /// <summary>The settings of the second cluster's member on each machine.</summary>
    public string EventsFile { get; private set; } = "";

    public NodeHost this[string name] => _hosts[name[^1] - '1'];

    public static async Task<NodeCluster> StartAsync(string layout)
    {
        var cluster = new NodeCluster();
        try
        {
            await cluster.FoundAsync(layout);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }
    }

    /// <summary>Checks that the second cluster has its files, its processes and its keys.</summary>
    public async Task AssertEventsUntouchedAsync()
    {
        var now = await DescribeEventsAsync();
        Assert.True(_before.SequenceEqual(now), string.Join('\n', _before.Zip(now, Changes)));

        static string Changes(string before, string after) =>
            $"gone: {string.Join(" | ", before.Split('\n').Except(after.Split('\n')))}; new: {string.Join(" | ", after.Split('\n').Except(before.Split('\n')))}";
    }

    private static string Settings(string layout, int number, string name)
    {
        var founders = string.Join(',', Enumerable.Range(1, 3).Select(one => $"cp{one}=https://192.0.2.{one}:2380"));
        var own = name == "etcd" ? "" : $"; s/:2379/:2383/g; s/:2380/:2382/g; s/:2381/:2384/; s#/var/lib/etcd#&-events#; s/^  name: etcd$/&-events/";
        var manifest = $"sed 's#--initial-cluster=.*#--initial-cluster={founders}#; s/NODE_ADDRESS/192.0.2.{number}/; s/NODE_NAME/cp{number}/{own}' "
            + $"{Fixtures.RepositoryRoot}/packaging/kubernetes/static-pod.yaml";
        return layout == "kubeadm"
            ? $"{manifest} > /etc/kubernetes/manifests/{name}.yaml"
            : $"{manifest} | sed -n 's#listen-peer-urls=https://[0-9.]*#listen-peer-urls=https://0.0.0.0#; s/^    - --//p' | sed -E ':a; s/^([^=]*)-/\\1_/; ta; s/^[^=]*/ETCD_\\U&/' > /etc/{name}.env";
    }

    private Task<string[]> DescribeEventsAsync() => Task.WhenAll(_hosts.Select(host => host.OkAsync($"""
        cat etcd-events.pid {EventsFile}; kill -0 $(cat etcd-events.pid)
        stat -c '%n %i %U' {EventsFile} /var/lib/etcd-events/* /var/lib/etcd-events/member/snap/db
        etcdctl --node={EventsFile} --command-timeout=30s get --prefix '' -w fields | grep -v RaftTerm
        etcdctl --node={EventsFile} --command-timeout=30s member list
        """)));

    private async Task FoundAsync(string layout)
    {
        for (var number = 1; number <= 3; number++)
        {
            _hosts.Add(await NodeHost.CreateAsync());
        }

        var first = _hosts[0];
        await first.OkAsync("""
            ip link add hub type bridge; ip address add 192.0.2.1/24 dev hub; ip link set hub up
            etcdutl init --out=cluster --members=cp1=192.0.2.1,cp2=192.0.2.2,cp3=192.0.2.3 --extra-hosts=127.0.0.1
            """);
        foreach (var (number, host) in _hosts.Select(static (host, index) => (index + 1, host)))
        {
            if (number > 1)
            {
                string[] link = ["link", "add", $"cp{number}", "up", "master", "hub", "type", "veth", "peer", "eth0", "netns", $"{host.ProcessId}"];
                _ = (await ProcessRunner.RunAsync("nsenter", [$"--target={first.ProcessId}", "--net", "ip", .. link])).Success;
                await host.OkAsync($"ip address add 192.0.2.{number}/24 dev eth0; ip link set eth0 up");
            }

            await host.OkAsync($"""
                mkdir -p /etc/kubernetes/manifests /etc/kubernetes/pki/etcd /var/lib/etcd
                cd {first.Folder}/cluster/cp{number}
                cp client-ca.crt /etc/kubernetes/pki/etcd/ca.crt
                for name in server.crt server.key peer.crt peer.key; do cp server.pem /etc/kubernetes/pki/etcd/$name; done
                """);
            foreach (var name in new[] { "etcd", "etcd-events" })
            {
                await host.OkAsync(Settings(layout, number, name));
                await (layout == "kubeadm" ? Task.CompletedTask : NodeLayouts.WriteUnitAsync(host, name));
                await NodeLayouts.SuperviseAsync(
                    host, layout, layout == "kubeadm" ? NodeLayouts.PodCommand.Replace("etcd.yaml", $"{name}.yaml", StringComparison.Ordinal) : $"set -a; . /etc/{name}.env; etcd", name);
            }
        }

        (MainFile, EventsFile) = layout == "kubeadm"
            ? (NodeLayouts.Manifest, "/etc/kubernetes/manifests/etcd-events.yaml")
            : ("/etc/etcd.env", "/etc/etcd-events.env");
        foreach (var file in new[] { MainFile, EventsFile })
        {
            // Each member is asked itself. "--cluster" passes over one that has not published its client URL yet.
            await Task.WhenAll(_hosts.Select(host => host.UntilAsync($"etcdctl --node={file} endpoint health")));
            await first.UntilAsync($"etcdctl --node={file} put kept yes");
        }

        _before = await DescribeEventsAsync();
    }
}
