using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary><c>etcdctl k8s</c> shows the same from etcd as kubectl from the API server.</summary>
public sealed partial class ObjectCommandTests(SharedControlPlane shared) : IClassFixture<SharedControlPlane>
{
    private const string Space = "--namespace=shown";

    private static readonly TimeSpan AgreementLimit = TimeSpan.FromSeconds(30);

    // Secrets are encrypted, and component statuses are not stored.
    private static readonly string[] Exceptions = ["secrets", "componentstatuses"];

    [KubernetesFact]
    public async Task Tables_and_yaml_of_all_resources_equal_those_of_kubectl()
    {
        var plane = await shared.GetAsync();
        await CreateObjectsAsync(plane.Kubectl);
        var resources = (await plane.Kubectl.OkAsync("api-resources", "--verbs=list", "--output=name")).Split('\n')
            .Select(resource => resource.Trim())
            .Where(resource => resource.Length > 0 && !Exceptions.Contains(resource)).ToList();
        Assert.True(resources.Count > 50);
        var differences = new List<string>();
        foreach (var resource in resources)
        {
            differences.AddRange(await CompareAsync(plane, "get", resource, "--all-namespaces", "--output=wide"));
            differences.AddRange(await CompareAsync(plane, "get", resource, "--all-namespaces", "--output=yaml"));
        }

        differences.AddRange(await CompareAsync(plane, "get", "all", "--all-namespaces"));
        differences.AddRange(await CompareAsync(plane, "get", "pods,services", Space, "--output=json"));
        differences.AddRange(await CompareAsync(plane, "get", "cm", "texts", Space, "--output=json"));
        differences.AddRange(await CompareAsync(plane, "get", "pods", "--selector=app in (web,store)", "-A", "--output=name"));
        Assert.True(differences.Count == 0, string.Join("\n\n", differences));
        Assert.Matches("^No problems in [0-9]{3,} objects\n$", (await RunAsync(plane, "check")).Success);
    }

    [KubernetesFact]
    public async Task Audit_shows_the_provider_and_the_key_of_encrypted_secrets()
    {
        var plane = await shared.GetAsync();
        await plane.Kubectl.OkAsync("create", "secret", "generic", "audited", "--from-literal=word=swordfish");

        var audit = await RunAsync(plane, "audit-secrets", "--namespace=default");

        Assert.Matches("default +secret/audited +secretbox, key key1", audit.Success);
        Assert.DoesNotContain("swordfish", audit.Output, StringComparison.Ordinal);
    }

    private static async Task CreateObjectsAsync(Kubectl kubectl)
    {
        var manifest = await File.ReadAllTextAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Conformance/Kubernetes/shown-objects.yaml"));

        // Pods are refused until their new namespace has its service account.
        await ControlPlane.UntilAsync("objects are missing", async () =>
            (await kubectl.RunAsync(manifest, ["apply", "--filename=-"])).ExitCode == 0);
        await ControlPlane.UntilAsync("no ships", async () => (await kubectl.RunAsync(
            "{apiVersion: example.com/v1, kind: Ship, metadata: {name: s1, namespace: shown}, length: 12, crew: [ann, bob]}",
            ["apply", "--filename=-"])).ExitCode == 0);

        // No kubelet is running that could report these states.
        await PatchStatusAsync(kubectl, "crashing", """
            {"phase": "Running", "podIPs": [{"ip": "10.0.0.7"}], "podIP": "10.0.0.7", "containerStatuses": [
              {"name": "a", "image": "a", "imageID": "", "ready": false, "restartCount": 5,
               "state": {"waiting": {"reason": "CrashLoopBackOff"}},
               "lastState": {"terminated": {"exitCode": 1, "finishedAt": "2020-01-01T00:00:00Z"}}},
              {"name": "b", "image": "b", "imageID": "", "ready": true, "restartCount": 0, "state": {"running": {}}}]}
            """);
        await PatchStatusAsync(kubectl, "done", """
            {"phase": "Succeeded", "containerStatuses": [
              {"name": "a", "image": "a", "imageID": "", "ready": false, "restartCount": 0,
               "state": {"terminated": {"exitCode": 0, "reason": "Completed"}}}]}
            """);
        await PatchStatusAsync(kubectl, "starting", """
            {"phase": "Pending", "initContainerStatuses": [
              {"name": "i", "image": "i", "imageID": "", "ready": true, "restartCount": 0,
               "state": {"terminated": {"exitCode": 0, "reason": "Completed"}}},
              {"name": "j", "image": "j", "imageID": "", "ready": false, "restartCount": 0, "state": {"running": {}}}]}
            """);
    }

    private static async Task PatchStatusAsync(Kubectl kubectl, string pod, string status) => await kubectl.OkAsync(
        "patch", "pod", pod, Space, "--subresource=status", "--type=merge",
        "--patch=" + new JsonObject { ["status"] = JsonNode.Parse(status) }.ToJsonString());

    // Objects may change between the two commands, so the outputs may agree only on a later attempt.
    private static async Task<IEnumerable<string>> CompareAsync(ControlPlane plane, params string[] arguments)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var expected = await plane.Kubectl.RunAsync(arguments);
            var ours = await RunAsync(plane, arguments);
            var (theirs, own) = (WithoutAges(expected.Output), WithoutAges(ours.Output));
            if (expected.ExitCode == ours.ExitCode && theirs.SequenceEqual(own))
            {
                return [];
            }

            if (clock.Elapsed > AgreementLimit)
            {
                var line = theirs.Zip(own).TakeWhile(pair => pair.First == pair.Second).Count();
                return
                [
                    $"{string.Join(' ', arguments)}: line {line + 1}\nkubectl: {theirs.ElementAtOrDefault(line)}\n"
                    + $"etcdctl: {own.ElementAtOrDefault(line)}\n{ours.Error}",
                ];
            }
        }
    }

    // The width of a column depends on the ages in it.
    private static string[] WithoutAges(string output) =>
        Spaces().Replace(AgeText().Replace(output, "AGE"), " ").Split('\n');

    private static Task<ProcessResult> RunAsync(ControlPlane plane, params string[] arguments) => ProcessRunner.RunAsync(
        Programs.NetcdCtl,
        [$"--endpoints={plane.ClientUrl(1)}", .. Etcdctl.Patience, .. plane.EtcdctlFlags, "k8s", .. arguments]);

    [GeneratedRegex(@"\b([0-9]+[ydhms])+\b")]
    private static partial Regex AgeText();

    [GeneratedRegex(" +")]
    private static partial Regex Spaces();
}
