using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary><c>--key-limits</c> under a real API server, on three members.</summary>
public sealed class KeyFloodTests
{
    private const int Limit = 300;
    private const string Reports = "/registry/example.com/reports/";

    [KubernetesFact]
    public async Task A_flood_of_one_custom_resource_stops_at_its_limit_and_can_be_deleted()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File("limits"), $"/registry/{{kind}}/ {Limit}\n");
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd)
        {
            MemberFlags = [$"--key-limits={directory.File("limits")}"],
        });
        var kubectl = plane.Kubectl;
        await kubectl.ApplyAsync("""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: reports.example.com}
            spec:
              group: example.com
              scope: Namespaced
              names: {plural: reports, kind: Report}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
            """);
        await kubectl.OkAsync("wait", "--for=condition=Established", "crd/reports.example.com", "--timeout=120s");

        var floods = await Task.WhenAll(Enumerable.Range(0, 8).Select(writer => kubectl.RunAsync(
            string.Concat(Enumerable.Range(0, 60).Select(number => Report($"r-{writer}-{number}"))), ["create", "--filename=-", "--validate=false"])));
        var errors = floods.SelectMany(static flood => flood.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries)).ToList();
        Assert.All(errors, error => Assert.Contains($"netcd: too many keys under \"{Reports}\": it has 30", error, StringComparison.Ordinal));
        var stored = await CountAsync(plane);
        Assert.InRange(stored, Limit, Limit + floods.Length - 1);
        Assert.Equal(480 - stored, errors.Count);

        var renewed = await RenewalAsync(kubectl);
        await ControlPlane.UntilAsync("no pod can be created", async () => (await kubectl.RunAsync("run", "web", "--image=web")).ExitCode == 0);
        await ControlPlane.UntilAsync("the lease is not renewed", async () => await RenewalAsync(kubectl) != renewed);
        await kubectl.OkAsync("label", (await kubectl.OkAsync("get", "reports", "--output=name")).Split('\n')[0], "seen=yes");
        Assert.Equal("", await plane.Etcdctl(1).OkAsync("alarm", "list"));

        await kubectl.OkAsync("delete", "--raw=/apis/example.com/v1/namespaces/default/reports");
        Assert.Equal(0, await CountAsync(plane));
        await kubectl.ApplyAsync(Report("again"));
    }

    private static string Report(string name) => $"---\napiVersion: example.com/v1\nkind: Report\nmetadata: {{name: {name}}}\n";

    private static Task<string> RenewalAsync(Kubectl kubectl) =>
        kubectl.OkAsync("get", "lease/kube-controller-manager", "--namespace=kube-system", "--output=jsonpath={.spec.renewTime}");

    private static async Task<int> CountAsync(ControlPlane plane) =>
        (int?)JsonNode.Parse(await plane.Etcdctl(1).OkAsync("get", "--prefix", Reports, "--limit=1", "--write-out=json"))!["count"] ?? 0;
}
