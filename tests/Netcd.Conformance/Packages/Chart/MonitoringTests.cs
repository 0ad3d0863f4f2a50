using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.Conformance.Packages.Images;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Chart;

/// <summary>Real Prometheus evaluates the alerts and the dashboard.</summary>
[Collection(nameof(SharedImages))]
public sealed partial class MonitoringTests(BuiltImages images, ImagePlane plane)
{
    private const string Job = "netcd/netcd";
    private const string Address = "127.0.0.1:9090";

    [KubernetesFact]
    public async Task Each_alert_fires_for_its_problem()
    {
        var file = Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Conformance/Packages/Chart/alerts.yaml");
        var result = await ProcessRunner.RunAsync(KubernetesPrograms.PathOf("promtool"), ["test", "rules", file]);
        Assert.Contains("SUCCESS", result.Success, StringComparison.Ordinal);
    }

    [KubernetesFact]
    public async Task Members_from_the_plain_manifests_have_data_for_every_query()
    {
        await ApplyManifestsAsync();
        await plane.Kubectl.OkAsync("patch", "configmap/netcd-start", "--namespace=netcd", """--patch={"data": {"key-limits": "color 10"}}""");
        await plane.Kubectl.OkAsync("set", "env", "statefulset/netcd", "--namespace=netcd", "ETCD_KEY_LIMITS=/etc/netcd/start/key-limits");
        await using var pods = new MemberPods(plane, "netcd");
        await pods.CreateAsync(images);
        await pods.StartAsync();
        await using var prometheus = await StartPrometheusAsync();
        await ControlPlane.UntilAsync("the members are not scraped", async () =>
        {
            Assert.False(prometheus.HasExited, prometheus.ReadLog());
            return prometheus.ReadLog().Contains("Server is ready", StringComparison.Ordinal) && await HasDataAsync("sum(up) == 3");
        });
        var rules = (await AskAsync("rules"))["groups"]![0]!["rules"]!.AsArray().Select(rule => $"{rule!["query"]}").ToList();
        Assert.Equal(18, rules.Count);
        foreach (var rule in rules.Where(rule => !rule.StartsWith("histogram_quantile", StringComparison.Ordinal)))
        {
            // Only the rules about latency depend on the load of this machine.
            if (await HasDataAsync(rule))
            {
                Assert.Fail($"a healthy cluster has {rule}; the last scrapes: {await AskAsync("targets")}");
            }
        }

        await pods.EtcdctlAsync("put", "color", "blue");
        await RaiseAlarmAsync(pods[0]);
        var queries = JsonNode.Parse(await File.ReadAllTextAsync(plane.PathOf("dashboard.json")))!["panels"]!.AsArray()
            .SelectMany(panel => panel!["targets"]!.AsArray())
            .Select(target => $"{target!["expr"]}".Replace("$job", Job, StringComparison.Ordinal)
                .Replace("$__rate_interval", "1m", StringComparison.Ordinal)).ToList();
        Assert.Equal(21, queries.Count);

        // With "bool", a comparison has a result whenever both of its sides have data.
        queries.AddRange(rules.Select(rule => Comparison().Replace(rule, "$0bool ").Replace("absent", "count", StringComparison.Ordinal)));
        queries.Add("""ALERTS{alertname="NetcdAlarm",alertstate="firing",alarm_type="NOSPACE"}""");
        foreach (var query in queries)
        {
            await ControlPlane.UntilAsync($"{query} has no data", () => HasDataAsync(query));
        }
    }

    private static Task<string> RaiseAlarmAsync(MemberPod pod)
    {
        var secret = pod.VolumeOf("client");
        return pod.Host.RunAsync(
            "curl", "-sSf", "--noproxy", "*", "--cacert", $"{secret}/ca.crt", "--cert", $"{secret}/tls.crt", "--key", $"{secret}/tls.key",
            "https://127.0.0.1:2379/v3/maintenance/alarm", "-d", """{"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"}""");
    }

    private async Task ApplyManifestsAsync()
    {
        await plane.StartAsync(images);
        await plane.CreateNamespaceAsync("netcd");
        var secrets = (await ProcessRunner.RunAsync(plane.PathOf("make-secrets"), [plane.PathOf("pki")])).Success;
        var result = await plane.Kubectl.RunAsync(
            secrets, ["apply", "--server-side", "--validate=strict", "--warnings-as-errors", "-f", "-", "-f", plane.PathOf("netcd.yaml")]);
        Assert.Contains("poddisruptionbudget.policy/netcd", result.Success, StringComparison.Ordinal);
    }

    private async Task<Component> StartPrometheusAsync()
    {
        var rules = File.ReadLines(plane.PathOf("netcd-monitoring.yaml")).SkipWhile(line => line != "  groups:").TakeWhile(line => line != "---");
        await File.WriteAllLinesAsync(plane.PathOf("rendered-rules.yaml"), rules);

        // The interval is also the time limit of a scrape, and a member that misses it counts as down.
        await File.WriteAllTextAsync(plane.PathOf("prometheus.yaml"), $$"""
            global: {scrape_interval: 5s, evaluation_interval: 500ms}
            rule_files: [rendered-rules.yaml]
            scrape_configs:
            - job_name: {{Job}}
              static_configs: [{targets: ["netcd-0:2381", "netcd-1:2381", "netcd-2:2381"]}]
            """);
        return Component.Start(
            plane.Host,
            plane.PathOf("prometheus.log"),
            KubernetesPrograms.PathOf("prometheus"),
            [$"--config.file={plane.PathOf("prometheus.yaml")}", $"--storage.tsdb.path={plane.PathOf("series")}", $"--web.listen-address={Address}"]);
    }

    private async Task<bool> HasDataAsync(string query) =>
        (await AskAsync($"query?query={Uri.EscapeDataString(query)}"))["result"]!.AsArray().Count > 0;

    private async Task<JsonNode> AskAsync(string path) => JsonNode.Parse(
        await plane.Host.RunAsync("curl", "-sS", "--fail-with-body", "--noproxy", "*", $"http://{Address}/api/v1/{path}"))!["data"]!;

    [GeneratedRegex(" [<>=]=? ")]
    private static partial Regex Comparison();
}
