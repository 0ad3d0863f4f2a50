using System.Text.Json.Nodes;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class ObjectGetCommandTests
{
    private const string Web = """
        apiVersion: v1
        kind: Pod
        metadata:
          {name: web-0, namespace: default, uid: u1, creationTimestamp: "2026-01-10T08:00:00Z", labels: {app: web},
           managedFields: [{manager: kubectl}]}
        spec: {containers: [{name: web, image: nginx}], nodeName: node-1}
        status: {phase: Running, podIPs: [{ip: 10.0.0.7}], containerStatuses: [{ready: true, state: {running: {}}}]}
        """;

    private const string Broken = """
        apiVersion: v1
        kind: Pod
        metadata: {name: broken, namespace: other, creationTimestamp: "2026-01-05T12:00:00Z"}
        spec: {containers: [{name: a}, {name: b}]}
        status:
          phase: Running
          containerStatuses:
          - {restartCount: 5, state: {waiting: {reason: CrashLoopBackOff}},
             lastState: {terminated: {finishedAt: "2026-01-10T11:58:00Z"}}}
          - {ready: true, state: {running: {}}}
        """;

    private const string Service = """
        apiVersion: v1
        kind: Service
        metadata: {name: web, namespace: default, creationTimestamp: "2025-12-31T12:00:00Z"}
        spec: {type: NodePort, clusterIPs: [10.96.0.9], ports: [{port: 80, nodePort: 30080, protocol: TCP}], selector: {app: web}}
        """;

    private static FakeStore Store() => RegistryStore.Of(Web, Broken, Service);

    [Fact]
    public async Task Pods_of_all_namespaces_have_the_columns_of_kubectl()
    {
        var result = await Store().RunAsync("get", "po", "-A");
        Assert.Equal(
            """
            NAMESPACE   NAME     READY   STATUS             RESTARTS     AGE
            default     web-0    1/1     Running            0            4h
            other       broken   1/2     CrashLoopBackOff   5 (2m ago)   5d

            """, result.Output);
    }

    [Fact]
    public async Task Wide_table_has_more_columns()
    {
        var result = await Store().RunAsync("get", "pods", "-o", "wide");
        Assert.Equal(
            """
            NAME    READY   STATUS    RESTARTS   AGE   IP         NODE     NOMINATED NODE   READINESS GATES
            web-0   1/1     Running   0          4h    10.0.0.7   node-1   <none>           <none>

            """, result.Output);
    }

    [Fact]
    public async Task Each_kind_has_its_own_table_with_types_in_the_names()
    {
        var result = await Store().RunAsync("get", "all");
        Assert.Equal(
            """
            NAME        READY   STATUS    RESTARTS   AGE
            pod/web-0   1/1     Running   0          4h

            NAME          TYPE       CLUSTER-IP   EXTERNAL-IP   PORT(S)        AGE
            service/web   NodePort   10.96.0.9    <none>        80:30080/TCP   10d

            """, result.Output);
    }

    [Fact]
    public async Task Yaml_of_one_object_equals_that_of_the_API_server()
    {
        var result = await Store().RunAsync("get", "pod", "web-0", "-o", "yaml");
        Assert.StartsWith(
            """
            apiVersion: v1
            kind: Pod
            metadata:
              creationTimestamp: "2026-01-10T08:00:00Z"
              labels:
                app: web
              name: web-0
              namespace: default
              resourceVersion: "2"
              uid: u1
            spec:

            """, result.Output);
        Assert.Contains(
            "manager: kubectl",
            (await Store().RunAsync("get", "pod/web-0", "-o=yaml", "--show-managed-fields")).Output,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("yaml", "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Pod\n", "\nkind: List\nmetadata:\n  resourceVersion: \"\"\n")]
    [InlineData(
        "json",
        "{\n    \"apiVersion\": \"v1\",\n    \"items\": [\n        {\n            \"apiVersion\": \"v1\",\n",
        "        }\n    ],\n    \"kind\": \"List\",\n    \"metadata\": {\n        \"resourceVersion\": \"\"\n    }\n}\n")]
    public async Task Several_objects_are_printed_as_a_list(string format, string start, string end)
    {
        var result = await Store().RunAsync("get", "pods", "-A", "-o", format);
        Assert.StartsWith(start, result.Output, StringComparison.Ordinal);
        Assert.EndsWith(end, result.Output, StringComparison.Ordinal);
        var list = RegistryStore.Parse(result.Output);
        Assert.Equal(["web-0", "broken"], list["items"]!.AsArray().Select(item => (string?)item!["metadata"]!["name"]));
    }

    [Theory]
    [InlineData("-o=name", "")]
    [InlineData("-o=yaml", "apiVersion: v1\nitems: []\nkind: List\nmetadata:\n  resourceVersion: \"\"\n")]
    [InlineData(
        "-w=json",
        "{\n    \"apiVersion\": \"v1\",\n    \"items\": [],\n    \"kind\": \"List\",\n    \"metadata\": {\n        \"resourceVersion\": \"\"\n    }\n}\n")]
    public async Task Empty_list_is_not_an_error(string format, string output)
    {
        var result = await Store().RunAsync("get", "secrets", format);
        Assert.Equal((0, output), (result.Code, result.Output));
    }

    [Theory]
    [InlineData("pod/web-0\n", "get", "pods", "-o", "name")]
    [InlineData("pod/web-0\nservice/web\n", "get", "po,svc", "-oname")]
    [InlineData("pod/broken\n", "get", "Pods", "-n", "other", "-o", "name")]
    [InlineData("pod/web-0\n", "get", "pods", "-A", "-l", "app=web", "-o", "name")]
    [InlineData("pod/broken\n", "get", "pods", "-A", "-l", "app!=web", "-o", "name")]
    [InlineData("service/web\npod/web-0\n", "get", "svc/web", "pod/web-0", "-o", "name")]
    public async Task Arguments_select_the_same_objects_as_in_kubectl(string names, params string[] arguments) =>
        Assert.Equal(names, (await Store().RunAsync(arguments)).Output);

    [Theory]
    [InlineData(1, "Error from server (NotFound): pods \"x\" not found\n", "get", "pods", "x")]
    [InlineData(1, "Error from server (NotFound): deployments.apps \"x\" not found\n", "get", "deploy/x")]
    [InlineData(1, "error: the server doesn't have a resource type \"boats\"\n", "get", "boats")]
    [InlineData(1, "error: a resource cannot be retrieved by name across all namespaces\n", "get", "pods", "x", "-A")]
    [InlineData(0, "No resources found in default namespace.\n", "get", "secrets")]
    [InlineData(0, "No resources found\n", "get", "secrets", "-A")]
    [InlineData(0, "No resources found\n", "get", "nodes")]
    public async Task Messages_equal_those_of_kubectl(int code, string error, params string[] arguments)
    {
        var result = await Store().RunAsync(arguments);
        Assert.Equal((code, error, ""), (result.Code, result.Error, result.Output));
    }

    [Fact]
    public async Task Missing_object_does_not_hide_the_others()
    {
        var result = await Store().RunAsync("get", "pods", "gone", "web-0", "-o", "name");
        Assert.Equal((1, "pod/web-0\n"), (result.Code, result.Output));
        Assert.Equal("Error from server (NotFound): pods \"gone\" not found\n", result.Error);
    }

    [Fact]
    public async Task Encrypted_and_damaged_objects_are_marked_in_the_table()
    {
        var store = Store()
            .Put("/registry/secrets/default/a", "k8s:enc:aescbc:v1:key1:xxxx")
            .Put("/registry/secrets/default/b", "what is this?")
            .PutObject("{apiVersion: v1, kind: Secret, metadata: {name: c, namespace: default}, type: Opaque}");
        Assert.Equal(
            """
            NAME   TYPE          DATA   AGE
            a      <encrypted>
            b      <damaged>
            c      Opaque        0      <unknown>

            """, WithoutPadding((await store.RunAsync("get", "secrets")).Output));
        Assert.Equal(
            new CommandResult(
                1, "",
                "error: secret/a is left out: the API server encrypted this object: aescbc, key key1. "
                + "--encryption-config names the keys\n"),
            await store.RunAsync("get", "secret", "a", "-o", "yaml"));
        var list = await store.RunAsync("get", "secrets", "-o", "json");
        Assert.Equal(1, list.Code);
        Assert.Equal(["c"], JsonNode.Parse(list.Output)!["items"]!.AsArray().Select(item => $"{item!["metadata"]!["name"]}"));
        Assert.Equal(
            "1 encrypted or damaged objects are left out: their labels cannot be read.\n",
            (await store.Delete("/registry/secrets/default/b").RunAsync("get", "secrets", "-l", "!app", "-o=name")).Error);
    }

    [Fact]
    public async Task Custom_resources_have_the_columns_of_their_definition()
    {
        var store = RegistryStore.Of(
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: boats.example.com}
            spec:
              group: example.com
              scope: Namespaced
              names: {plural: boats, singular: boat, kind: Boat, shortNames: [bt], categories: [all]}
              versions:
              - {name: v1alpha1, storage: false}
              - name: v1
                storage: true
                additionalPrinterColumns:
                - {name: Length, type: integer, jsonPath: .spec.length}
                - {name: Crew, type: string, jsonPath: .spec.crew, priority: 1}
                - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
            """).Put(
            "/registry/example.com/boats/default/anna",
            """{"apiVersion":"example.com/v1","kind":"Boat","metadata":{"name":"anna","creationTimestamp":"2026-01-10T11:59:00Z"},"spec":{"length":12,"crew":["a","b"]}}""");
        const string Table = """
            NAME   LENGTH   AGE
            anna   12       60s

            """;
        Assert.Equal(Table, (await store.RunAsync("get", "boats")).Output);
        Assert.Equal(Table, (await store.RunAsync("get", "bt", "anna")).Output);
        Assert.Equal(
            """
            NAME   LENGTH   CREW        AGE
            anna   12       ["a","b"]   60s

            """, (await store.RunAsync("get", "boats.example.com", "-o", "wide")).Output);
        Assert.Equal("boat.example.com/anna\n", (await store.RunAsync("get", "all", "-o", "name")).Output);
    }

    [Theory]
    [InlineData("/kubernetes.io")]
    [InlineData("/clusters/one/registry")]
    public async Task Prefix_other_than_the_default_is_found(string prefix)
    {
        var store = new FakeStore().Put("/another/program", "").Put("/clusters", "")
            .PutObject("{apiVersion: v1, kind: Namespace, metadata: {name: default}}", prefix)
            .PutObject(Web, prefix);
        Assert.Equal("pod/web-0\n", (await store.RunAsync("get", "pods", "-o=name")).Output);
        Assert.Equal("pod/web-0\n", (await store.RunAsync("get", "pods", "-o=name", $"--prefix={prefix[1..]}/")).Output);
    }

    [Fact]
    public async Task Store_without_objects_is_an_error()
    {
        var result = await new FakeStore().Put("/a/b", "").Put("b", "").RunAsync("get", "pods");
        Assert.Equal(1, result.Code);
        Assert.Equal(
            "Error: no Kubernetes objects found in fake: there is no key below /registry/. "
            + "If the API server has another --etcd-prefix, give it with --prefix.\n", result.Error);
    }

    [Fact]
    public async Task Earlier_revision_shows_the_objects_of_that_time()
    {
        var store = Store().Delete("/registry/pods/default/web-0");
        Assert.Equal("", (await store.RunAsync("get", "pods", "-o=name")).Output);
        Assert.Equal("pod/web-0\n", (await store.RunAsync("get", "pods", "-o=name", "--rev=4")).Output);
    }

    [Fact]
    public async Task Unknown_format_is_refused()
    {
        var result = await Store().RunAsync("get", "pods", "-o", "jsonpath={.x}");
        Assert.Equal(4, result.Code);
        Assert.Equal(
            "Error: unsupported output format \"jsonpath={.x}\": use one of table, wide, yaml, json, name\n", result.Error);
    }

    [Fact]
    public async Task Show_labels_adds_a_column()
    {
        var result = await Store().RunAsync("get", "svc,pods", "--show-labels", "--no-headers");
        Assert.Equal("service/web   NodePort   10.96.0.9   <none>   80:30080/TCP   10d   <none>\n\n"
            + "pod/web-0   1/1   Running   0     4h    app=web\n", result.Output);
    }

    // Rows with empty cells at the end have trailing blanks.
    private static string WithoutPadding(string table) =>
        string.Join('\n', table.Split('\n').Select(line => line.TrimEnd()));
}
