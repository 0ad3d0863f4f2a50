using System.Text.Json.Nodes;
using Netcd.Kubernetes.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests;

/// <summary>
/// Converts between stored bytes and YAML, and compares the results with Kubernetes' own golden files.
/// </summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class GoldenObjectTests
{
    // A WatchEvent is a message between API server and client, and never stored.
    private static readonly string[] NotStored = ["core.v1.WatchEvent"];

    [GoldenFact]
    public void Stored_bytes_become_the_yaml_of_kubectl() =>
        AssertAll((golden, stored) => Yaml(stored.Content) == golden.Yaml);

    [GoldenFact]
    public void Objects_are_encoded_to_the_stored_bytes() =>
        AssertAll((golden, stored) =>
            golden.Stored.AsSpan().SequenceEqual(
                ObjectWriter.Write(stored.Content!, ValueEncoding.Protobuf, KindTable.BuiltIn)));

    [GoldenFact]
    public void Yaml_is_encoded_to_the_stored_bytes() =>
        AssertAll((golden, _) =>
            golden.Stored.AsSpan().SequenceEqual(
                ObjectWriter.Write((JsonObject)YamlText.Read(golden.Yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn)));

    [GoldenFact]
    public void Objects_survive_a_round_trip_through_json_and_cbor() =>
        AssertAll((golden, stored) =>
            new[] { ValueEncoding.Json, ValueEncoding.Cbor }.All(encoding =>
                ObjectReader.Read(ObjectWriter.Write(stored.Content!, encoding, KindTable.BuiltIn), KindTable.BuiltIn) is { } again
                && again.Encoding == encoding
                && Yaml(again.Content) == golden.Yaml));

    [GoldenFact]
    public void Headers_contain_the_metadata() =>
        AssertAll((golden, stored) =>
        {
            var header = ObjectReader.ReadHeader(golden.Stored, KindTable.BuiltIn);
            var metadata = stored.Content!["metadata"] as JsonObject;
            return header is not null && header.Kind == stored.Kind
                && header.Name == (metadata?["name"]?.GetValue<string>() ?? "")
                && header.Namespace == (metadata?["namespace"]?.GetValue<string>() ?? "");
        });

    private static void AssertAll(Func<GoldenObject, StoredObject, bool> isRight)
    {
        Assert.Equal(193, GoldenObjects.All.Count);
        var wrong = GoldenObjects.All
            .Where(golden => ObjectReader.Read(golden.Value.Stored, KindTable.BuiltIn) is not { IsKnownKind: true } stored
                || !isRight(golden.Value, stored))
            .Select(golden => golden.Key);
        Assert.Equal(NotStored, wrong);
    }

    private static string Yaml(JsonNode? node)
    {
        var text = new StringWriter();
        YamlText.Write(node, text);
        return text.ToString();
    }
}
