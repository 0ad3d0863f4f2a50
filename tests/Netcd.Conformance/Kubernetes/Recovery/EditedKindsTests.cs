using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary>Common kinds are edited, reverted and brought back behind a real API server and its controllers.</summary>
public sealed partial class EditedKindsTests
{
    private const string Hold = "example.com/hold";

    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: reports.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {plural: reports, kind: Report}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
        """;

    [KubernetesFact]
    public Task Kubernetes_goes_on_after_the_commands() => RunAsync("commands");

    [KubernetesFact]
    public Task Kubernetes_goes_on_after_the_console() => RunAsync("console");

    private static async Task RunAsync(string space)
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Netcd) { EncryptsSecrets = true });
        string[] flags =
        [
            $"--endpoints={plane.ClientUrl(1)}", .. plane.EtcdctlFlags, .. Etcdctl.Patience,
            $"--encryption-config={Path.Combine(Path.GetDirectoryName(plane.KubeconfigFile)!, "encryption.yaml")}",
        ];
        await using var console = space == "console" ? await WritingConsole.StartAsync(flags) : null;
        async Task<bool> CommandAsync(params string[] words) => (await ProcessRunner.RunAsync(
            Programs.NetcdCtl, [.. words, .. flags], "",
            new Dictionary<string, string>(StringComparer.Ordinal) { ["EDITOR"] = "sed -i -e s/value-one/value-two/ -e '/^  uid:/d'", ["TMPDIR"] = plane.Folder })).ExitCode == 0;
        var kubectl = plane.Kubectl;
        var manifest = NamespaceRecoveryTests.Manifest("kinds.yaml").Replace("SPACE", space);
        async Task<JsonNode[]> AllAsync(params string[] words) =>
            [.. JsonNode.Parse((await kubectl.RunAsync(manifest, [.. words, "--filename=-", "--output=json"])).Success)!["items"]!.AsArray().OfType<JsonNode>()];

        await kubectl.ApplyAsync(Definition);
        await kubectl.OkAsync("wait", "--for=condition=Established", "crd/reports.example.com", "--timeout=120s");
        await kubectl.OkAsync("create", "namespace", space);
        var created = await AllAsync("apply");
        Assert.Equal(12, created.Length);
        await ActedAsync(kubectl, space, "value-one");
        await kubectl.OkAsync("patch", "node", space, """--patch={"spec": {"providerID": "example://1", "taints": [{"key": "node.cloudprovider.kubernetes.io/shutdown", "effect": "PreferNoSchedule"}]}}""");
        await PatchAllAsync($$$"""{"metadata": {"finalizers": ["{{{Hold}}}"]}}""");
        var owned = Owned(await AllAsync("get"));

        // A controller may write the status between a plan and its write. The revert goes back to before any has acted.
        foreach (var key in created.Select(KeyOf))
        {
            await ControlPlane.UntilAsync($"{key} is not edited", () =>
                console?.EditAsync(key, static text => Uid().Replace(text, "").Replace("value-one", "value-two")) ?? CommandAsync("edit", key));
        }

        await CheckAsync("value-two");
        foreach (var (key, revision) in created.Select(static one => (KeyOf(one), $"{one["metadata"]!["resourceVersion"]}")))
        {
            await ControlPlane.UntilAsync($"{key} is not reverted", () => console?.RevertAsync(key, revision) ?? CommandAsync("revert", key, $"--rev={revision}", "--yes"));
        }

        await CheckAsync("value-one");
        await UseAndDeleteAsync("value-three");

        // The node comes back alone, and the others with their namespace.
        await kubectl.OkAsync("delete", "namespace", space, "--timeout=120s");
        var node = $"/registry/minions/{space}";
        Assert.True(await (console?.BringBackAsync($"key={node}") ?? CommandAsync("undelete", node, "--yes")));
        var moment = created.Max(static one => long.Parse($"{one["metadata"]!["resourceVersion"]}", CultureInfo.InvariantCulture));
        Assert.True(await (console?.BringBackAsync($"namespace={space}&rev={moment}") ?? CommandAsync("k8s", "restore", "-n", space, $"--rev={moment}", "--yes")));
        await CheckAsync("value-three");
        await UseAndDeleteAsync("value-four");

        async Task CheckAsync(string word)
        {
            await ActedAsync(kubectl, space, word);
            var now = await AllAsync("get");
            Assert.All(now, one => Assert.Equal([word], Word().Matches(one.ToJsonString()).Select(static match => match.Value).Distinct()));
            Assert.Equal(owned, Owned(now));
            Assert.Contains("k8s:enc:secretbox:", await plane.Etcdctl(1).OkAsync("get", $"/registry/secrets/{space}/one"), StringComparison.Ordinal);
        }

        async Task PatchAllAsync(string patch) => _ = (await kubectl.RunAsync(manifest, ["patch", "--filename=-", "--type=merge", $"--patch={patch}"])).Success;

        async Task UseAndDeleteAsync(string word)
        {
            await kubectl.ApplyAsync(manifest.Replace("value-one", word));
            await PatchAllAsync($$$$"""{"metadata": {"labels": {"patched": "{{{{word[6..]}}}}"}}}""");
            await CheckAsync(word);
            created = await AllAsync("get");
            _ = (await kubectl.RunAsync(manifest, ["delete", "--filename=-", "--wait=false"])).Success;
            await PatchAllAsync("""{"metadata": {"finalizers": null}}""");
            Assert.Equal("", (await kubectl.RunAsync(manifest, ["get", "--filename=-", "--ignore-not-found"])).Success);
        }
    }

    // The pods of a StatefulSet are replaced only when they are ready, but its newest revision has the template.
    private static Task ActedAsync(Kubectl kubectl, string space, string word) => ControlPlane.UntilAsync($"the controllers have not acted on {word}", async () =>
    {
        var items = JsonNode.Parse(await kubectl.OkAsync("get", "pods,controllerrevisions,endpointslices,pvc", $"--namespace={space}", "--output=json"))!["items"]!.AsArray();
        List<JsonNode> Of(string kind, string? app = null) =>
            [.. items.OfType<JsonNode>().Where(one => $"{one["kind"]}" == kind && (app is null || $"{one["metadata"]!["labels"]?["app"]}" == app))];
        JsonNode?[] results =
        [
            .. Of("Pod", "deployment").DefaultIfEmpty(), .. Of("Pod", "daemonset").DefaultIfEmpty(), .. Of("EndpointSlice").DefaultIfEmpty(),
            Of("ControllerRevision", "statefulset").MaxBy(static one => (long)one["revision"]!)?["data"],
        ];
        return Of("PersistentVolumeClaim") is [var claim] && $"{claim["status"]!["phase"]}" == "Bound"
            && Array.TrueForAll(results, one => one?.ToJsonString().Contains(word, StringComparison.Ordinal) == true);
    });

    private static string[] Owned(JsonNode[] objects) =>
    [
        .. objects.Select(static one => string.Join(
            ' ', one["kind"], one["metadata"]!["uid"], one["metadata"]!["creationTimestamp"], one["metadata"]!["finalizers"]!.AsArray().Any(static name => $"{name}" == Hold),
            one["spec"]?["providerID"], one["spec"]?["taints"]?.AsArray().Count(static taint => $"{taint!["effect"]}" == "PreferNoSchedule"),
            one["spec"]?["volumeName"], one["spec"]?["claimRef"]?["uid"], one["spec"]?["clusterIP"])),
    ];

    private static string KeyOf(JsonNode item) => string.Join('/', new[]
    {
        "/registry",
        $"{item["kind"]}" switch
        {
            "Node" => "minions", "Service" => "services/specs", "Ingress" => "ingress", "Report" => "example.com/reports", var kind => $"{kind.ToLowerInvariant()}s",
        },
        (string?)item["metadata"]!["namespace"], (string?)item["metadata"]!["name"],
    }.OfType<string>());

    [GeneratedRegex(@"^  uid: .*\n", RegexOptions.Multiline, 1000)]
    private static partial Regex Uid();

    [GeneratedRegex("value-[a-z]+", RegexOptions.None, 1000)]
    private static partial Regex Word();
}
