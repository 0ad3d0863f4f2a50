using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Nodes;

/// <summary>Three machines of kubeadm or Kubespray in one network, with the members cp1 to cp3.</summary>
internal sealed class NodeCluster : IAsyncDisposable
{
    private readonly List<NodeHost> _hosts = [];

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

    private static string Settings(string layout, int number)
    {
        var founders = string.Join(',', Enumerable.Range(1, 3).Select(one => $"cp{one}=https://192.0.2.{one}:2380"));
        var manifest = $"sed 's#--initial-cluster=.*#--initial-cluster={founders}#; s/NODE_ADDRESS/192.0.2.{number}/; s/NODE_NAME/cp{number}/' "
            + $"{Fixtures.RepositoryRoot}/packaging/kubernetes/static-pod.yaml";
        return layout == "kubeadm"
            ? $"{manifest} > {NodeLayouts.Manifest}"
            : $"{manifest} | sed -n 's#listen-peer-urls=.*#listen-peer-urls=https://0.0.0.0:2380#; s/^    - --//p' | sed -E ':a; s/^([^=]*)-/\\1_/; ta; s/^[^=]*/ETCD_\\U&/' > /etc/etcd.env";
    }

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
                {Settings(layout, number)}
                """);
            await NodeLayouts.SuperviseAsync(host, layout, layout == "kubeadm" ? NodeLayouts.PodCommand : "set -a; . /etc/etcd.env; etcd");
        }

        await first.UntilAsync("etcdctl --node endpoint health --cluster && etcdctl --node put kept yes");
    }
}
