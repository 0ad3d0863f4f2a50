using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>A Kubernetes control plane works on netcd.</summary>
[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed partial class ControlPlaneTests(SharedControlPlane shared) : IClassFixture<SharedControlPlane>
{
    private const string Demo = "--namespace=demo";

    [KubernetesFact]
    public async Task Objects_are_created_watched_updated_and_deleted()
    {
        var plane = await shared.GetAsync();
        var kubectl = plane.Kubectl;
        await kubectl.ApplyAsync(await File.ReadAllTextAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Conformance/Kubernetes/objects.yaml")));
        await using var watch = kubectl.Watch("demo", "configmaps");
        await watch.WaitForAsync("ADDED settings");

        // The controllers and the scheduler react to watch events.
        await WaitForAsync(kubectl, "worker worker worker worker", "get", "pods", Demo, "--output=jsonpath={.items[*].spec.nodeName}");
        await WaitForAsync(kubectl, "3", "get", "replicasets", Demo, "--output=jsonpath={.items[*].status.replicas}");
        await WaitForAsync(kubectl, "True", "get", "crd", "boats.example.com", "--output=jsonpath={.status.conditions[?(@.type=='Established')].status}");
        await kubectl.ApplyAsync("{apiVersion: example.com/v1, kind: Boat, metadata: {name: b1, namespace: demo}, length: 12}");
        Assert.Equal("12", await kubectl.OkAsync("get", "boats", "b1", Demo, "--output=jsonpath={.length}"));

        await kubectl.OkAsync("scale", "deployment/web", "--replicas=1", Demo);
        await kubectl.OkAsync("patch", "configmap", "settings", Demo, "--patch={\"data\":{\"color\":\"blue\"}}");
        await watch.WaitForAsync("MODIFIED settings");
        await kubectl.OkAsync("delete", "configmap/settings", "job/once", "boat/b1", Demo);
        await watch.WaitForAsync("DELETED settings");
        await WaitForAsync(kubectl, "1", "get", "replicasets", Demo, "--output=jsonpath={.items[*].status.replicas}");

        // The API server attaches a lease to each Kubernetes event.
        var events = await kubectl.OkAsync("get", "events", Demo, "--output=jsonpath={.items[*].reason}");
        Assert.Contains("SuccessfulCreate", events, StringComparison.Ordinal);
        Assert.NotEqual("", await plane.Etcdctl(1).OkAsync("lease", "list"));

        var checks = await kubectl.OkAsync("get", "--raw=/readyz?verbose");
        Assert.All(checks.Split('\n').Where(line => line.StartsWith('[')), line => Assert.EndsWith(" ok", line));
        Assert.Empty(StorageProblem().Matches(plane.ApiServer.ReadLog()));
    }

    [KubernetesFact]
    public async Task Secrets_are_stored_encrypted()
    {
        var plane = await shared.GetAsync();
        await plane.Kubectl.OkAsync("create", "secret", "generic", "hidden", "--from-literal=word=swordfish");

        var stored = await plane.Etcdctl(1).OkAsync("get", "/registry/secrets/default/hidden", "--print-value-only");

        Assert.StartsWith("k8s:enc:secretbox:v1:key1:", stored, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", stored, StringComparison.Ordinal);
        Assert.Equal(
            Convert.ToBase64String("swordfish"u8),
            await plane.Kubectl.OkAsync("get", "secret", "hidden", "--output=jsonpath={.data.word}"));
    }

    [KubernetesFact]
    public async Task Compactions_of_the_API_server_and_defragmentations_do_not_disturb_writes()
    {
        var plane = await shared.GetAsync();
        var etcdctl = plane.Etcdctl(1);
        await using var load = await ObjectLoad.StartAsync(plane, "compacted");
        for (var round = 0; round < 2; round++)
        {
            await load.WaitForMoreAsync();
            var revision = Revision().Match(await etcdctl.OkAsync("get", "none", "--write-out=json")).Groups[1].Value;
            await etcdctl.OkAsync("defrag");
            await ControlPlane.UntilAsync("no compaction", async () =>
                (await etcdctl.RunAsync("get", "none", $"--rev={revision}")).Error.Contains(
                    "required revision has been compacted", StringComparison.Ordinal));
        }

        await load.StopAndCheckAsync();
    }

    private static Task WaitForAsync(Kubectl kubectl, string wanted, params string[] question) =>
        ControlPlane.UntilAsync(
            $"no answer '{wanted}' to {string.Join(' ', question)}",
            async () => await kubectl.OkAsync(question) == wanted);

    // Warnings and errors about etcd. At its start the API server itself cancels some connections, also while it sets
    // their options or reads from them. Go calls a connection "closed" only if its own side closed it.
    [GeneratedRegex(
        "^[EW](?!.*operation was canceled)(?!.*context canceled)(?!.*error setting option on socket)"
        + "(?!.*use of closed network connection).*(etcd|storage/|:2379).*$",
        RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex StorageProblem();

    [GeneratedRegex("\"revision\":([0-9]+)")]
    private static partial Regex Revision();
}
