using System.Globalization;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// Runs kubeadm as on the first control-plane host of a cluster. It creates the certificates, the kubeconfig files and
/// the manifests, which contain the command line of each component.
/// </summary>
internal sealed class Kubeadm(ControlPlaneHost host, string folder, int members)
{
    /// <summary>The folder that is <c>/etc/kubernetes</c> on the control plane's host.</summary>
    public string Settings => Path.Combine(folder, "etc", "kubernetes");

    /// <param name="flags">API server flags that add to or replace kubeadm's own.</param>
    public async Task CreateAsync(IReadOnlyDictionary<string, string> flags)
    {
        var all = new Dictionary<string, string>(flags, StringComparer.Ordinal);
        if (members > 1)
        {
            all["etcd-servers"] = string.Join(',', Numbers.Select(ClientUrl));
        }

        var configuration = await ConfigureAsync(1, "", all);
        foreach (var phase in new[] { "certs", "kubeconfig", "control-plane" })
        {
            await host.RunAsync(Program, "init", "phase", phase, "all", $"--config={configuration}");
        }
    }

    /// <summary>The flags of an etcd member. Some have other names in etcd 3.5 than in 3.6.</summary>
    public async Task<string[]> MemberFlagsAsync(int number, ServerKind kind)
    {
        var hasNewFlags = kind is ServerKind.Netcd or ServerKind.NetcdOnRuntime or ServerKind.Go36 or ServerKind.Go37;
        var image = hasNewFlags ? "" : "imageTag: 3.5.30-0";
        var configuration = await ConfigureAsync(number, image, new Dictionary<string, string>(StringComparer.Ordinal));
        await host.RunAsync(Program, "init", "phase", "etcd", "local", $"--config={configuration}");
        return FlagsOf("etcd");
    }

    /// <summary>The flags of a component, from its manifest.</summary>
    public string[] FlagsOf(string component)
    {
        const string Start = "    - --";
        return
        [
            .. File.ReadLines(Path.Combine(Settings, "manifests", $"{component}.yaml"))
                .Where(line => line.StartsWith(Start, StringComparison.Ordinal))
                .Select(line => line[(Start.Length - 2)..]),
        ];
    }

    /// <summary>The client URL of an etcd member.</summary>
    public string ClientUrl(int number) => $"https://{host.AddressOf(number)}:2379";

    private static string Program => KubernetesPrograms.PathOf("kubeadm");

    private IEnumerable<int> Numbers => Enumerable.Range(1, members);

    private async Task<string> ConfigureAsync(int number, string image, Dictionary<string, string> apiServerFlags)
    {
        var version = (await ProcessRunner.RunAsync(Program, ["version", "--output=short"])).Success.Trim();
        var addresses = string.Join(", ", Numbers.Select(host.AddressOf));
        var memberFlags = new Dictionary<string, string>(StringComparer.Ordinal);
        if (members > 1)
        {
            // All members share one loopback address, and kubeadm lists only the new member in the initial cluster.
            memberFlags["initial-cluster"] =
                string.Join(',', Numbers.Select(one => $"cp{one}=https://{host.AddressOf(one)}:2380"));
            memberFlags["listen-client-urls"] = ClientUrl(number);
            memberFlags["listen-metrics-urls"] = $"http://{host.AddressOf(number)}:2381";
        }

        var file = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"kubeadm-{number}.yaml"));
        await File.WriteAllTextAsync(file, $$"""
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: {{host.AddressOf(number)}}, bindPort: 6443}
            nodeRegistration: {name: cp{{number}}}
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: {{version}}
            etcd:
              local:
                dataDir: {{Path.Combine(folder, $"cp{number}")}}
                serverCertSANs: [{{addresses}}]
                peerCertSANs: [{{addresses}}]
                extraArgs: {{ExtraArgs(memberFlags)}}
                {{image}}
            apiServer:
              extraArgs: {{ExtraArgs(apiServerFlags)}}
            controllerManager:
              extraArgs: {{ExtraArgs(new(StringComparer.Ordinal)
              {
                  ["flex-volume-plugin-dir"] = Path.Combine(folder, "volume-plugins"),
              })}}
            """);
        return file;
    }

    private static string ExtraArgs(Dictionary<string, string> flags) =>
        $"[{string.Join(", ", flags.Select(flag => $"{{name: {flag.Key}, value: \"{flag.Value}\"}}"))}]";
}
