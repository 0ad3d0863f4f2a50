using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class TourCommandTests
{
    [Fact]
    public async Task Tour_fits_on_one_screen()
    {
        var store = RegistryStore.Of(
            "{apiVersion: v1, kind: Namespace, metadata: {name: default, creationTimestamp: '2025-01-10T12:00:00Z'}}",
            """
            apiVersion: v1
            kind: Node
            metadata: {name: n1}
            status:
              conditions: [{type: Ready, status: "True"}]
              addresses: [{type: InternalIP, address: 10.0.0.1}]
              nodeInfo: {kubeletVersion: v1.34.3}
            """,
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}}",
            Pod("a", "Running"), Pod("b", "Running"), Pod("c", "Pending"),
            "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: default}, "
            + "spec: {type: NodePort, clusterIP: 10.96.0.5, ports: [{port: 80, nodePort: 30080, protocol: TCP}]}}",
            "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: default}}")
            .Put("/registry/secrets/default/x", "k8s:enc:aesgcm:v1:k:x")
            .Put("/registry/ranges/servicenodeports", """{"apiVersion":"v1","kind":"RangeAllocation","range":"30000-32767","data":"AQAAAAAAAAAAAAE="}""")
            .Put("/registry/ranges/serviceips", """{"apiVersion":"v1","kind":"RangeAllocation","range":"10.96.0.0/12","data":"EQ=="}""");

        var result = await store.RunAsync("tour");

        Assert.Equal(
            """
            Store        fake, revision 12, API server's prefix /registry
            Objects      11 of 7 kinds, ...; the database file has 10 kB
            Problems     none (1 encrypted, not checked)
            Nodes        n1   Ready   v1.34.3   10.0.0.1
            Namespaces   1: default
            Workloads    1 deployment
            Pods         3: 2 Running, 1 Pending
            Services     default/web   NodePort   10.96.0.5   80:30080/TCP
            Node ports   2 allocated in 30000-32767: 30000, 30080
            Service IPs  2 allocated in 10.96.0.0/12: 10.96.0.1, 10.96.0.5
            Volumes      none
            Images       1: nginx (3x)
            Secrets      1 of 2 can be read here without a key
            Biggest      ...
            Oldest       namespaces/default, created 365d ago

            """, WithoutSizes(result.Output));
    }

    [Fact]
    public async Task Long_lists_are_cut()
    {
        var store = new FakeStore();
        for (var number = 10; number < 30; number++)
        {
            store.PutObject($"{{apiVersion: v1, kind: Namespace, metadata: {{name: n{number}}}}}");
            store.PutObject($"{{apiVersion: v1, kind: Node, metadata: {{name: n{number}}}}}");
            store.PutObject(Pod($"p{number}", "Running", $"image-{number}"));
        }

        var lines = (await store.RunAsync("tour")).Output.TrimEnd().Split('\n');

        Assert.InRange(lines.Length, 10, 24);
        Assert.Contains("Namespaces   20: n10, n11, n12, n13, n14, n15, n16, n17 and 12 more", lines);
        Assert.Contains("Images       20: image-10, image-11, image-12, image-13, image-14 and 15 more", lines);
        Assert.Contains("             and 15 more", lines);
    }

    private static string WithoutSizes(string output) => string.Join('\n', output.Split('\n').Select(line =>
        line.StartsWith("Biggest", StringComparison.Ordinal)
            ? "Biggest      ..."
            : System.Text.RegularExpressions.Regex.Replace(line, "kinds, [^;]*;", "kinds, ...;")));

    private static string Pod(string name, string phase, string image = "nginx") => $$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: {{name}}, namespace: default}
        spec: {containers: [{name: web, image: {{image}}}]}
        status: {phase: {{phase}}}
        """;
}
