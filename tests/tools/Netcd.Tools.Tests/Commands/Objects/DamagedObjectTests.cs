using System.Text;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;

namespace Netcd.Commands.Tests.Objects;

/// <summary>Every list names the objects that the API server cannot decode.</summary>
public sealed class DamagedObjectTests
{
    private const string PodKey = "/registry/pods/default/web";

    private const string Pod = """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: default, labels: {a: b}}
        spec:
          containers:
          - {name: main, resources: {limits: {cpu: 500m}}, livenessProbe: {tcpSocket: {port: http}}}
        """;

    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: boats.example.com}
        spec:
          group: example.com
          scope: Cluster
          names: {plural: boats, kind: Boat}
          versions: [{name: v1}, {name: v2, storage: true}]
        """;

    [Theory]
    [InlineData("k8s", "k9s", "neither protobuf")]
    [InlineData("Pod", "Poe", "there is no kind \"Poe\"")]
    [InlineData("v1", "v3", "in version \"v3\"")]
    [InlineData("\n\u0004main", "\b\u0004main", "spec.containers.name: ")]
    [InlineData("\n\u0004main", "\n\u007fmain", "spec.containers.name: ")]
    [InlineData("a\u0012\u0001b", "a\u0016\u0001b", "metadata.labels: ")]
    [InlineData("500m", "500x", "spec.containers.resources.limits: not a quantity")]
    [InlineData("\b\u0001\u0010\0\u001a\u0004http", "\b\u0003\u0010\0\u001a\u0004http", "neither a number nor a text")]
    public async Task A_changed_byte_is_named_by_every_list(string sound, string damaged, string reason)
    {
        var value = Encoding.Latin1.GetString(Protobuf(Pod));
        Assert.Contains(sound, value, StringComparison.Ordinal);
        var bytes = Encoding.Latin1.GetBytes(value.Replace(sound, damaged, StringComparison.Ordinal));
        var store = new FakeStore().Put(PodKey, bytes);

        Assert.Contains(reason, ObjectReader.FindDamage(bytes, KindTable.BuiltIn), StringComparison.Ordinal);
        Assert.Matches("web +<damaged>", (await store.RunAsync("get", "pods")).Output);
        foreach (var command in new[] { "get pods", "get pods -o name", "ls pods" })
        {
            var error = (await store.RunAsync(command.Split(' '))).Error;
            Assert.Contains($"{PodKey} is damaged", error, StringComparison.Ordinal);
            Assert.Contains(reason, error, StringComparison.Ordinal);
        }

        var yaml = await store.RunAsync("get", "pods", "-o", "yaml");
        Assert.Equal(1, yaml.Code);
        Assert.Contains(reason, yaml.Error, StringComparison.Ordinal);
        Assert.Contains("damaged", (await store.RunAsync("tree")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_of_another_resource_is_damaged()
    {
        var store = new FakeStore().Put("/registry/secrets/default/web", Protobuf(Pod));
        Assert.Contains(
            "its kind is \"Pod\", not \"Secret\"", (await store.RunAsync("get", "secrets")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","metadata":{"name":"b"}}""", false)]
    [InlineData("""{"apiVersion":"example.com/v3","kind":"Boat","metadata":{"name":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.con/v1","kind":"Boat","metadata":{"name":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Goat","metadata":{"name":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kine":"Boat","metadata":{"name":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","metadata":7}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","mmtadata":{"name":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","metadata":{"nbme":"b"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","metadata":{"name":"c"}}""", true)]
    [InlineData("""{"apiVersion":"example.com/v1","kind":"Boat","metadata":{"name";"b"}}""", true)]
    public async Task Custom_resources_are_checked_against_their_definition(string value, bool isDamaged)
    {
        var store = RegistryStore.Of(Definition).Put("/registry/example.com/boats/b", value);
        Assert.Equal(isDamaged, (await store.RunAsync("get", "boats")).Output.Contains("<damaged>", StringComparison.Ordinal));
        Assert.Equal(isDamaged, (await store.RunAsync("ls", "boats")).Error.Contains("is damaged", StringComparison.Ordinal));
        Assert.Equal(isDamaged ? 1 : 0, (await store.RunAsync("check")).Code);
    }

    [Theory]
    [InlineData("gone.io/things/t", "gone.io/v1", "Thing", "the object has no metadata")]
    [InlineData("configmaps/default/c", "v1", "ConfigMap", "the object has no name")]
    [InlineData("masterleases/10.0.0.1", "v1", "Endpoints", "No problems")]
    public async Task Only_records_of_the_api_server_may_lack_metadata(string path, string version, string kind, string text)
    {
        var store = new FakeStore().Put($"/registry/{path}", $$"""{"apiVersion":"{{version}}","kind":"{{kind}}"}""");
        Assert.Contains(text, (await store.RunAsync("check")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2026-01-0xT00:00:00Z", true)]
    [InlineData("2026-01-01T00:00:00", true)]
    [InlineData("2026-01-01T00:00:00+0000", true)]
    [InlineData("2026-01-01T00:00:00.123456789-05:30", false)]
    public void Built_in_kinds_in_json_are_checked_against_the_table(string time, bool isDamaged)
    {
        var value = $$$"""{"apiVersion":"v1","kind":"Pod","metadata":{"creationTimestamp":"{{{time}}}"}}""";
        Assert.Equal(
            isDamaged ? "metadata.creationTimestamp: must be a time such as 2006-01-02T15:04:05Z" : null,
            ObjectReader.FindDamage(Encoding.UTF8.GetBytes(value), KindTable.BuiltIn));
    }

    [Fact]
    public void Sound_and_encrypted_values_have_no_damage()
    {
        Assert.Null(ObjectReader.FindDamage(Protobuf(Pod), KindTable.BuiltIn));
        Assert.Null(ObjectReader.FindDamage("k8s:enc:aescbc:v1:key1:x"u8.ToArray(), KindTable.BuiltIn));
    }

    private static byte[] Protobuf(string yaml) =>
        ObjectWriter.Write(RegistryStore.Parse(yaml), ValueEncoding.Protobuf, KindTable.BuiltIn);
}
