using System.Text.Json.Nodes;
using Netcd.Kubernetes.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests;

/// <summary>Reads and writes the values that a real kube-apiserver 1.36 stored.</summary>
public sealed class RegistryValueTests
{
    [Fact]
    public void Every_value_is_an_object_of_a_known_kind()
    {
        Assert.True(RealRegistry.Values.Count > 200);
        Assert.All(RealRegistry.Values, pair => Assert.True(Read(pair.Value).IsKnownKind, pair.Key));
    }

    // In JSON, the API server writes keys in the order of the Go type, so only content and length are equal.
    [Fact]
    public void Every_value_is_written_back_to_the_same_bytes() =>
        Assert.All(RealRegistry.Values, pair =>
        {
            var stored = Read(pair.Value);
            var written = ObjectWriter.Write(stored.Content!, stored.Encoding, KindTable.BuiltIn);
            Assert.True(
                stored.Encoding == ValueEncoding.Json
                    ? written.Length == pair.Value.Length && JsonNode.DeepEquals(Read(written).Content, stored.Content)
                    : written.AsSpan().SequenceEqual(pair.Value),
                pair.Key);
        });

    [Fact]
    public void Every_value_survives_a_round_trip_through_yaml() =>
        Assert.All(RealRegistry.Values, pair =>
        {
            var content = Read(pair.Value).Content;
            var yaml = new StringWriter();
            YamlText.Write(content, yaml);
            Assert.True(JsonNode.DeepEquals(content, YamlText.Read(yaml.ToString())), pair.Key);
        });

    /// <summary>
    /// <c>testdata/registry.yaml</c> contains the output of <c>kubectl get nodes,services,... -A -o yaml
    /// --show-managed-fields</c> on the same data, with kubectl and kube-apiserver 1.34.3.
    /// </summary>
    [Fact]
    public void Yaml_of_objects_equals_that_of_kubectl()
    {
        string[] resources =
        [
            "nodes", "services", "deployments", "secrets", "configmaps", "flowschemas", "prioritylevelconfigurations",
            "roles", "ipaddresses", "servicecidrs", "namespaces",
        ];
        var latest = new SortedDictionary<string, RegistryRecord>(StringComparer.Ordinal);
        foreach (var record in RealRegistry.Values)
        {
            latest[record.Key] = record;
        }

        var items = resources.Select(name => $"/registry/{KindTable.BuiltIn.Find(name)!.Place}/")
            .SelectMany(place => latest.Values.Where(record => record.Key.StartsWith(place, StringComparison.Ordinal)))
            .Select(record =>
            {
                var content = Read(record.Value).Content!;
                content["metadata"]!["resourceVersion"] = $"{record.Revision}";
                return (JsonNode)content;
            });
        var yaml = new StringWriter();
        YamlText.Write(
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["items"] = new JsonArray([.. items]),
                ["kind"] = "List",
                ["metadata"] = new JsonObject { ["resourceVersion"] = "" },
            },
            yaml);
        var golden = Path.Combine(
            Fixtures.RepositoryRoot, "tests", "tools", "Netcd.Tools.Tests", "Kubernetes", "testdata", "registry.yaml");
        Assert.Equal(File.ReadAllLines(golden), yaml.ToString().TrimEnd('\n').Split('\n'));
    }

    [Fact]
    public void Every_key_names_its_object() =>
        Assert.All(RealRegistry.Values, pair =>
        {
            Assert.True(RegistryKey.TryParse(pair.Key, RegistryKey.DefaultPrefix, out var place), pair.Key);
            var header = ObjectReader.ReadHeader(pair.Value, KindTable.BuiltIn)!;
            if (header.Name.Length > 0)
            {
                Assert.Equal((header.Namespace, header.Name), (place.Namespace, place.Name));
            }

            var resource = KindTable.BuiltIn.Find(place.Resource);
            Assert.True(resource is null || resource.Kind == header.Kind, pair.Key);
        });

    private static StoredObject Read(byte[] value) =>
        ObjectReader.Read(value, KindTable.BuiltIn) ?? throw new InvalidOperationException("not an object");
}
