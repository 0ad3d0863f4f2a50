using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Conformance.Nodes;

/// <summary>Installs a member named cp1 as each installer does, with the objects of a real API server.</summary>
internal static class NodeLayouts
{
    public const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    /// <summary>The member's command line, from kubeadm's manifest.</summary>
    public const string PodCommand = $"etcd $(sed -n 's/^    - --/--/p' {Manifest})";

    private const string PeerUrl = "https://127.0.0.1:2380";

    /// <summary>Returns the command that runs the member.</summary>
    public static async Task<string> InstallAsync(NodeHost host, string layout)
    {
        _ = new TestCertificates(Path.Combine(host.Folder, "pki")).WithKubeadmSet();
        var (data, command) = await (layout switch
        {
            "kubeadm" => KubeadmAsync(host),
            "static pod" => StaticPodAsync(host),
            "Kubespray" => KubesprayAsync(host),
            "k3s" or "rke2" => RancherAsync(host, layout),
            "Debian" or "netcd's package" => PackageAsync(host, layout),
            _ => InitAsync(host, isInPlace: layout == "init in place"),
        });
        Fixtures.Gunzip("kube-registry.snap.gz", Path.Combine(host.Folder, "kube.snap"));
        await host.OkAsync($"""
            etcdutl snapshot restore kube.snap --name=cp1 --data-dir=restored --initial-cluster=cp1={PeerUrl} \
              --initial-advertise-peer-urls={PeerUrl}
            mkdir -p {data} && mv restored/member {data} && chmod 700 {data}
            """);
        return command;
    }

    public static async Task StartAsync(NodeHost host, string command)
    {
        await host.OkAsync($"({command}) > member.log 2>&1 &");
        await host.UntilAsync("grep -q 'serving client traffic' member.log");
    }

    /// <summary>
    /// Starts the member under stand-ins for the kubelet or systemd. They know only the units that were started here. As
    /// on a real machine, a pod ends a moment after its manifest has gone, and RKE2's pod outlives its unit.
    /// </summary>
    /// <param name="host">The machine. NAME.pid in its folder has the member's process.</param>
    /// <param name="layout">The installer.</param>
    /// <param name="command">What runs the member.</param>
    /// <param name="name">The name of its pod or unit.</param>
    public static async Task SuperviseAsync(NodeHost host, string layout, string command, string name = "etcd")
    {
        var isPod = layout is "kubeadm" or "static pod";
        var unit = isPod ? "kubelet" : layout switch { "k3s" => "k3s", "rke2" => "rke2-server", _ => name };
        var log = isPod || layout == "rke2" ? $"/var/log/pods/kube-system_{name}-cp_1234/etcd/0.log" : $"/var/log/{unit}";
        var (wanted, end) = (isPod ? $"/etc/kubernetes/manifests/{name}.yaml" : $"{unit}.on", $"kill -- -$(cat ~/{name}.pid)");
        await host.WriteAsync("bin/journalctl", """
            #!/bin/bash
            [ "$1" = -u ] && tail "${@:3}" /var/log/$2
            """);
        await host.WriteAsync("bin/systemctl", """
            #!/bin/bash
            unit=${*: -1}
            [ -e ~/$unit.stop ] || exit 5
            case $1 in
              stop) flock ~/turn rm -f ~/$unit.on; . ~/$unit.stop ;;
              start | restart) touch ~/$unit.on ;;
            esac
            """);
        await host.WriteAsync($"{unit}.stop", isPod || layout == "rke2" ? "true" : $"while {end} 2> /dev/null; do sleep 0.2; done");
        await host.WriteAsync($"{name}.run", command);
        await host.WriteAsync($"{name}.supervise", $"""
            while sleep 0.3; do
              exec 9> turn; flock 9
              if [ ! -e {wanted} ]; then {(isPod ? $"sleep 1; {end}" : "true")}
              elif ! kill -0 $(cat {name}.pid); then setsid bash {name}.run >> {log} 2>&1 9>&- & echo $! > {name}.pid; sleep 0.5
              fi
              flock -u 9
            done
            """);
        await host.OkAsync($"mkdir -p $(dirname {log}); chmod +x bin/journalctl bin/systemctl; touch {unit}.on; bash {name}.supervise > /dev/null 2>&1 &");
    }

    /// <summary>Writes a unit as Kubespray does.</summary>
    public static Task WriteUnitAsync(NodeHost host, string name) => host.WriteAsync(
        $"/etc/systemd/system/{name}.service",
        $"[Service]\nType=notify\nUser=root\nEnvironmentFile=/etc/{name}.env\nExecStart=/usr/local/bin/etcd\nRestart=always");

    // kubeadm refuses a loopback address for the node.
    private static async Task<(string, string)> KubeadmAsync(NodeHost host)
    {
        var kubeadm = KubernetesPrograms.PathOf("kubeadm");
        await host.OkAsync($$"""
            ip address add 192.0.2.1/32 dev lo
            cat > kubeadm.yaml <<END
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: 192.0.2.1}
            nodeRegistration: {name: cp1}
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: $({{kubeadm}} version --output=short)
            encryptionAlgorithm: ECDSA-P256
            etcd: {local: {extraArgs: [{name: listen-peer-urls, value: "{{PeerUrl}}"}]} }
            apiServer:
              extraArgs: [{name: encryption-provider-config, value: /keys/encryption.yaml}]
              extraVolumes: [{name: keys, hostPath: /etc/kubernetes/enc, mountPath: /keys}]
            END
            for phase in 'certs all' 'etcd local' 'control-plane apiserver'; do {{kubeadm}} init phase $phase --config=kubeadm.yaml; done
            """);
        await WriteEncryptionAsync(host, "/etc/kubernetes/enc/encryption.yaml");
        return ("/var/lib/etcd", PodCommand);
    }

    private static async Task<(string, string)> StaticPodAsync(NodeHost host)
    {
        await host.OkAsync($"""
            mkdir -p /etc/kubernetes/manifests /etc/kubernetes/pki && cp -a pki /etc/kubernetes/pki/etcd
            sed 's/,https:..NODE_ADDRESS:2379//; s/NODE_ADDRESS/127.0.0.1/; s/NODE_NAME/cp1/' \
              {Fixtures.RepositoryRoot}/packaging/kubernetes/static-pod.yaml > {Manifest}
            chmod 600 {Manifest}
            """);
        return ("/var/lib/etcd", PodCommand);
    }

    private static async Task<(string, string)> KubesprayAsync(NodeHost host)
    {
        const string Certificates = "/etc/ssl/etcd/ssl";
        await host.OkAsync($"""
            mkdir -p {Certificates} && cd pki
            cp ca.crt {Certificates}/ca.pem
            cp server.crt {Certificates}/member-cp1.pem && cp server.key {Certificates}/member-cp1-key.pem
            cp peer.crt {Certificates}/admin-cp1.pem && cp peer.key {Certificates}/admin-cp1-key.pem
            """);
        await host.WriteAsync("/etc/etcd.env", $"""
            ETCD_NAME=cp1
            ETCD_DATA_DIR=/var/lib/etcd
            ETCD_LISTEN_CLIENT_URLS=https://127.0.0.2:2379,https://127.0.0.1:2379
            ETCD_ADVERTISE_CLIENT_URLS=https://127.0.0.1:2379
            ETCD_LISTEN_PEER_URLS={PeerUrl}
            ETCD_INITIAL_ADVERTISE_PEER_URLS={PeerUrl}
            ETCD_INITIAL_CLUSTER=cp1={PeerUrl}
            ETCD_PROXY=off
            {Sides("ETCD_")}
            {Sides("ETCD_PEER_")}
            ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
            ETCDCTL_CACERT={Certificates}/ca.pem
            ETCDCTL_CERT={Certificates}/admin-cp1.pem
            ETCDCTL_KEY={Certificates}/admin-cp1-key.pem
            """);
        await WriteUnitAsync(host, "etcd");
        return ("/var/lib/etcd", "set -a; . /etc/etcd.env; etcd");

        static string Sides(string prefix) => $"""
            {prefix}TRUSTED_CA_FILE={Certificates}/ca.pem
            {prefix}CERT_FILE={Certificates}/member-cp1.pem
            {prefix}KEY_FILE={Certificates}/member-cp1-key.pem
            {prefix}CLIENT_CERT_AUTH=true
            """;
    }

    // Their client port serves only gRPC.
    private static async Task<(string, string)> RancherAsync(NodeHost host, string name)
    {
        var server = $"/var/lib/rancher/{name}/server";
        string Side(string authority, string pair) =>
            $"  cert-file: {server}/tls/etcd/{pair}.crt\n  client-cert-auth: true\n"
            + $"  key-file: {server}/tls/etcd/{pair}.key\n  trusted-ca-file: {server}/tls/etcd/{authority}.crt";
        await host.OkAsync($"""
            mkdir -p {server}/tls/etcd && chmod 700 {server} && cd pki
            cp ca.crt {server}/tls/etcd/server-ca.crt && cp ca.crt {server}/tls/etcd/peer-ca.crt
            for end in crt key; do
              cp server.$end {server}/tls/etcd/server-client.$end
              cp peer.$end {server}/tls/etcd/peer-server-client.$end
              cp apiserver-etcd-client.$end {server}/tls/etcd/client.$end
            done
            """);
        await host.WriteAsync($"{server}/db/etcd/config", $"""
            advertise-client-urls: https://127.0.0.1:2379
            client-transport-security:
            {Side("server-ca", "server-client")}
            data-dir: {server}/db/etcd
            listen-client-http-urls: https://127.0.0.1:2382
            listen-client-urls: https://127.0.0.1:2379,https://127.0.0.2:2379
            listen-metrics-urls: http://127.0.0.1:2381
            listen-peer-urls: {PeerUrl}
            log-outputs:
            - stderr
            name: cp1
            peer-transport-security:
            {Side("peer-ca", "peer-server-client")}
            """);
        await WriteEncryptionAsync(host, $"{server}/cred/encryption-config.json");
        return ($"{server}/db/etcd", $"etcd --config-file={server}/db/etcd/config");
    }

    // The usual port without TLS would answer anyway.
    private static async Task<(string, string)> PackageAsync(NodeHost host, string layout)
    {
        var unit = layout == "Debian"
            ? $"dpkg-deb -x {Needs.Download($"{Programs.Peers}/debian/etcd/etcd-server.deb", "tools/get-peers")} deb; "
                + "cp $(find deb -name etcd.service)"
            : $"cp {Fixtures.RepositoryRoot}/packaging/debian/server/etcd.service";
        await host.OkAsync($"{unit} /usr/lib/systemd/system/ && cp -a pki /etc/etcd");
        await host.WriteAsync("/etc/default/etcd", $"""
            #ETCD_LISTEN_CLIENT_URLS="http://localhost:2379"
            ETCD_NAME="cp1"
            ETCD_LISTEN_CLIENT_URLS="https://0.0.0.0:4001"
            ETCD_ADVERTISE_CLIENT_URLS="https://localhost:4001"
            ETCD_LISTEN_PEER_URLS="{PeerUrl}"
            ETCD_PEER_AUTO_TLS=true
            DAEMON_ARGS="--cert-file /etc/etcd/server.crt --key-file /etc/etcd/server.key --trusted-ca-file /etc/etcd/ca.crt"
            """);
        return ("/var/lib/etcd/default", "set -a; ETCD_DATA_DIR=/var/lib/etcd/default; . /etc/default/etcd; etcd $DAEMON_ARGS");
    }

    private static async Task<(string, string)> InitAsync(NodeHost host, bool isInPlace)
    {
        const string Init = "etcdutl init --out=cluster --members=cp1=127.0.0.1";
        await host.OkAsync(isInPlace ? Init : $"""
            {Init} --config-root=/etc/etcd --data-root=/var/lib/etcd
            mkdir /etc/etcd && cp -a cluster/cp1 /etc/etcd && cp cluster/cp1/etcd.service /etc/systemd/system
            """);
        return isInPlace
            ? ("cluster/data/cp1", "etcd --config-file=cluster/cp1/etcd.yaml")
            : ("/var/lib/etcd/cp1", "etcd --config-file=/etc/etcd/cp1/etcd.yaml");
    }

    private static Task WriteEncryptionAsync(NodeHost host, string path) => host.WriteAsync(path, $$$"""
        {"kind": "EncryptionConfiguration", "apiVersion": "apiserver.config.k8s.io/v1", "resources": [{"resources": ["secrets"],
         "providers": [{"aescbc": {"keys": [{"name": "aescbckey", "secret": "{{{Convert.ToBase64String(new byte[32])}}}"}]}}, {"identity": {}}]}]}
        """);
}
