using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Tests;

public sealed class ObjectWriterTests
{
    private const string Pod = "apiVersion: v1\nkind: Pod\n";

    [Theory]
    [InlineData("kind: Pod", "apiVersion: must be text")]
    [InlineData(Pod + "spek: {}", "spek: there is no such field")]
    [InlineData(Pod + "metadata: {name: 5}", "metadata.name: must be text; put it in quotes")]
    [InlineData(Pod + "metadata: {labels: {a: true}}", "metadata.labels.a: must be text; put it in quotes")]
    [InlineData(Pod + "metadata: {labels: [a]}", "metadata.labels: must be an object")]
    [InlineData(Pod + "metadata: {creationTimestamp: today}", "metadata.creationTimestamp: must be a time such as 2006-01-02T15:04:05Z")]
    [InlineData(Pod + "spec: {containers: {}}", "spec.containers: must be a list")]
    [InlineData(Pod + "spec: {containers: [{}, {image: a, immage: b}]}", "spec.containers[1].immage: there is no such field")]
    [InlineData(Pod + "spec: {hostNetwork: 1}", "spec.hostNetwork: must be true or false")]
    [InlineData(Pod + "spec: {priority: 3000000000}", "spec.priority: must be a whole number of 32 bits")]
    [InlineData(Pod + "spec: {containers: [{resources: {limits: {cpu: much}}}]}", "spec.containers[0].resources.limits.cpu: must be an amount such as 500m or 1Gi")]
    [InlineData("apiVersion: v1\nkind: Secret\ndata: {a: '?'}", "data.a: must be Base64")]
    public void A_mistake_is_reported_with_the_path_of_the_field(string yaml, string message)
    {
        var content = (JsonObject)YamlText.Read(yaml)!;
        var problem = Assert.Throws<ObjectFormatException>(
            () => ObjectWriter.Write(content, ValueEncoding.Protobuf, KindTable.BuiltIn));
        Assert.Equal(message, problem.Message);
    }

    [Theory]
    [InlineData("0", "0")]
    [InlineData("0.0Gi", "0")]
    [InlineData("0.5", "500m")]
    [InlineData("1500m", "1500m")]
    [InlineData("2000m", "2")]
    [InlineData("1000", "1k")]
    [InlineData("100000", "100k")]
    [InlineData("1024", "1024")]
    [InlineData("1024Mi", "1Gi")]
    [InlineData("1536Mi", "1536Mi")]
    [InlineData("1.5Gi", "1536Mi")]
    [InlineData("0.5Gi", "512Mi")]
    [InlineData("0.5Ki", "512")]
    [InlineData("1e3", "1e3")]
    [InlineData("1E3", "1e3")]
    [InlineData("12E", "12E")]
    [InlineData("-0.25", "-250m")]
    [InlineData("+5", "5")]
    [InlineData("0.0000000001", "1n")]
    public void Quantities_are_stored_in_normalized_form(string written, string stored)
    {
        var content = (JsonObject)YamlText.Read($"apiVersion: v1\nkind: ResourceQuota\nspec: {{hard: {{cpu: '{written}'}}}}")!;
        var value = ObjectWriter.Write(content, ValueEncoding.Protobuf, KindTable.BuiltIn);
        var amount = ObjectReader.Read(value, KindTable.BuiltIn)!.Content!["spec"]!["hard"]!["cpu"]!.GetValue<string>();
        Assert.Equal(stored, amount);
    }

    [Fact]
    public void Definitions_of_custom_resources_keep_their_schemas()
    {
        const string Yaml =
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: crontabs.stable.example.com
            spec:
              group: stable.example.com
              names:
                kind: CronTab
                plural: crontabs
              scope: Namespaced
              versions:
              - name: v1
                schema:
                  openAPIV3Schema:
                    properties:
                      any:
                        additionalProperties: true
                      closed:
                        additionalProperties: false
                      items:
                        items:
                          maximum: 1.5
                          type: number
                        type: array
                      labels:
                        additionalProperties:
                          default: a
                          type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                served: true
                storage: true
            status:
              acceptedNames:
                kind: ""
                plural: ""
              conditions: null
              storedVersions: null

            """;
        var value = ObjectWriter.Write((JsonObject)YamlText.Read(Yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn);
        var yaml = new StringWriter();
        YamlText.Write(ObjectReader.Read(value, KindTable.BuiltIn)!.Content, yaml);
        Assert.Equal(Yaml, yaml.ToString());
    }

    [Theory]
    [InlineData(ValueEncoding.Json)]
    [InlineData(ValueEncoding.Cbor)]
    public void Known_kinds_are_checked_in_every_encoding(ValueEncoding encoding)
    {
        var right = (JsonObject)YamlText.Read("apiVersion: apiregistration.k8s.io/v1\nkind: APIService\nspec: {newer: 1, versionPriority: 5}")!;
        Assert.True(JsonNode.DeepEquals(
            right, ObjectReader.Read(ObjectWriter.Write(right, encoding, KindTable.BuiltIn), KindTable.BuiltIn)!.Content));
        right["spec"]!["versionPriority"] = "5";
        Assert.Equal(
            "spec.versionPriority: must be a whole number of 32 bits",
            Assert.Throws<ObjectFormatException>(() => ObjectWriter.Write(right, encoding, KindTable.BuiltIn)).Message);
    }

    [Fact]
    public void Encrypted_values_cannot_be_written() =>
        Assert.Throws<ObjectFormatException>(() =>
            ObjectWriter.Write((JsonObject)YamlText.Read(Pod)!, ValueEncoding.Encrypted, KindTable.BuiltIn));
}
