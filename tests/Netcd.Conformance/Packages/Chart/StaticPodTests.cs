using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>The default image replaces etcd's in a control plane of kubeadm.</summary>
[Collection(nameof(SharedImages))]
public sealed class StaticPodTests(BuiltImages images, ImagePlane plane)
{
    private const string Pki = "/etc/kubernetes/pki/etcd";

    [KubernetesFact]
    public async Task Image_serves_the_api_server_and_its_tools_make_a_backup()
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync("stored");
        string[] flags =
        [
            "--endpoints=https://127.0.0.1:2379", $"--cacert={Pki}/ca.crt", $"--cert={Pki}/healthcheck-client.crt",
            $"--key={Pki}/healthcheck-client.key", .. Etcdctl.Patience,
        ];
        Assert.Equal(
            "/registry/namespaces/stored\n\n",
            await plane.Host.RunAsync(Programs.GoEtcdctl, [.. flags, "get", "/registry/namespaces/stored", "--keys-only"]));

        _ = (await plane.Container.RunAsync(plane.Host, ["etcdctl", .. flags, "snapshot", "save", "backup.db"])).Success;
        _ = (await plane.Container.RunAsync("etcdutl", "snapshot", "restore", "backup.db", "--data-dir=restored")).Success;
        Assert.True(File.Exists(plane.PathOf("cp1/restored/member/snap/db")));
    }

    [KubernetesFact]
    public async Task Manifest_differs_from_kubeadms_only_in_the_image_and_a_patient_startup_probe()
    {
        await plane.StartAsync(images);
        var ours = await ValidateAsync((await File.ReadAllTextAsync(plane.PathOf("static-pod.yaml")))
            .Replace("NODE_NAME", "cp1", StringComparison.Ordinal)
            .Replace("NODE_ADDRESS", plane.Host.AddressOf(1), StringComparison.Ordinal));
        var kubeadms = await ValidateAsync(
            plane.WithUsualDataDirectory(await File.ReadAllTextAsync(plane.PathOf("etc/kubernetes/manifests/etcd.yaml"))));
        kubeadms["spec"]!["containers"]![0]!["image"] = $"localhost/netcd:{BuiltImages.Tag}";
        var probe = kubeadms["spec"]!["containers"]![0]!["startupProbe"]!;
        (probe["httpGet"]!["path"], probe["failureThreshold"]) = ("/livez", 8640);
        Assert.Equal($"{kubeadms}", $"{ours}");
    }

    // Returns the pod with its defaults. The API server accepts a pod only if its service account exists.
    private async Task<JsonNode> ValidateAsync(string manifest)
    {
        await plane.Kubectl.ApplyAsync(
            "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: kube-system}, automountServiceAccountToken: false}");
        var result = await plane.Kubectl.RunAsync(manifest, ["create", "--filename=-", "--dry-run=server", "--validate=strict", "--output=json"]);
        var pod = JsonNode.Parse(result.Success)!;
        pod["metadata"]!.AsObject().Remove("uid");
        pod["metadata"]!.AsObject().Remove("creationTimestamp");
        return pod;
    }
}
