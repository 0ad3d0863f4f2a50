using System.Text.Json.Nodes;
using Netcd.Kubernetes.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests;

/// <summary>Objects that older releases of Kubernetes stored.</summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class OlderReleaseTests
{
    // A config map of 1.24 or older, with the empty clusterName in field 15 of its metadata.
    private static readonly byte[] OldConfigMap =
        "k8s\0\n\u000f\n\u0002v1\u0012\tConfigMap\u0012\u0007\n\u0005\n\u0001az\0\u001a\0\"\0"u8.ToArray();

    [GoldenFact]
    public void Golden_objects_of_1_15_are_read_and_written_exactly() => AssertExact("1.15");

    [GoldenFact]
    public void Golden_objects_of_1_20_are_read_and_written_exactly() => AssertExact("1.20");

    [GoldenFact]
    public void Golden_objects_of_1_24_are_read_and_written_exactly() => AssertExact("1.24");

    [GoldenFact]
    public void Golden_objects_of_1_28_are_read_and_written_exactly() => AssertExact("1.28");

    [GoldenFact]
    public void Golden_objects_of_1_32_are_read_and_written_exactly() => AssertExact("1.32");

    [GoldenFact]
    public void Golden_objects_of_1_35_are_read_and_written_exactly() => AssertExact("1.35");

    [Fact]
    public void An_empty_removed_field_is_hidden()
    {
        var stored = ObjectReader.Read(OldConfigMap, KindTable.BuiltIn)!;
        Assert.Equal("""{"creationTimestamp":null,"name":"a"}""", stored.Content!["metadata"]!.ToJsonString());
        Assert.Equal((24, true), (stored.Release, stored.HidesRemovedFields));
    }

    [Fact]
    public void A_field_that_a_release_lacks_is_not_invented()
    {
        var set = (JsonObject)YamlText.Read("{apiVersion: apps/v1, kind: StatefulSet}")!;
        Assert.Equal("""{"replicas":0}""", Status(21));
        Assert.Equal("""{"availableReplicas":0,"replicas":0}""", Status(null));

        string Status(int? release) => ObjectReader.Read(
            ObjectWriter.Write(set, ValueEncoding.Protobuf, KindTable.BuiltIn, release),
            KindTable.BuiltIn)!.Content!["status"]!.ToJsonString();
    }

    // The built-in table is read lazily. Added as a user's file, it is read and checked at once.
    [Fact]
    public void The_lazy_table_equals_one_that_is_read_at_once()
    {
        using var text = File.OpenText(Path.Combine(TestKit.Fixtures.RepositoryRoot, "src/tools/Netcd.Kubernetes/Schema/kinds.txt"));
        var eager = KindTable.BuiltIn.With(text);
        Assert.All(eager.Kinds, kind =>
        {
            var content = new JsonObject { ["apiVersion"] = kind.ApiVersion, ["kind"] = kind.Kind };
            Assert.Equal(
                ObjectWriter.Write(content, ValueEncoding.Protobuf, eager, 20),
                ObjectWriter.Write(content, ValueEncoding.Protobuf, KindTable.BuiltIn, 20));
        });
    }

    private static void AssertExact(string release)
    {
        // A WatchEvent is a message between API server and client, and never stored.
        var objects = GoldenObjects.Older
            .Where(one => one.Key.StartsWith($"{release}/", StringComparison.Ordinal)
                && !one.Key.EndsWith(".WatchEvent", StringComparison.Ordinal))
            .ToList();
        Assert.InRange(objects.Count, 100, 300);
        Assert.Empty(objects.Where(one => !IsExact(one.Value)).Select(one => one.Key));
    }

    private static bool IsExact(GoldenObject golden) =>
        ObjectReader.ReadChecked(golden.Stored, KindTable.BuiltIn, out var damage) is { Content: { } content } stored
        && damage is null
        && JsonNode.DeepEquals(JsonNode.Parse(content.ToJsonString()), JsonNode.Parse(golden.Json))
        && golden.Stored.AsSpan().SequenceEqual(
            ObjectWriter.Write(content, ValueEncoding.Protobuf, KindTable.BuiltIn, stored.Release));
}
