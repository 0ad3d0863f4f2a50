using System.Text.Json.Nodes;
using Netcd.Kubernetes.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests;

/// <summary>Stored objects become those that an API server serves.</summary>
public sealed class ServedFormTests
{
    private const string Definition = "kind: CustomResourceDefinition, apiVersion: apiextensions.k8s.io/v1";

    [Theory]
    [InlineData(
        Definition + "beta1, spec: {version: v1, preserveUnknownFields: false, validation: {openAPIV3Schema: {type: object}}, "
        + "subresources: {status: {}}, additionalPrinterColumns: [{JSONPath: .a}], "
        + "conversion: {strategy: Webhook, webhookClientConfig: {url: u}, conversionReviewVersions: [v1]}}",
        "apiextensions.k8s.io/v1",
        "spec",
        "{versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}, "
        + "subresources: {status: {}}, additionalPrinterColumns: [{jsonPath: .a}]}], "
        + "conversion: {strategy: Webhook, webhook: {clientConfig: {url: u}, conversionReviewVersions: [v1]}}}")]
    [InlineData(
        "kind: Service, apiVersion: v1, spec: {clusterIP: 10.0.0.9}",
        "v1",
        "spec",
        "{clusterIP: 10.0.0.9, clusterIPs: [10.0.0.9], ipFamilies: [IPv4], ipFamilyPolicy: SingleStack}")]
    [InlineData("kind: Pod, apiVersion: v1, status: {podIP: 10.1.0.1}", "v1", "status.podIPs", "[{ip: 10.1.0.1}]")]
    [InlineData("kind: PersistentVolumeClaim, apiVersion: v1, status: {}", "v1", "status.phase", "Pending")]
    [InlineData(
        "kind: StatefulSet, apiVersion: apps/v1, spec: {volumeClaimTemplates: [{}]}",
        "apps/v1",
        "spec.volumeClaimTemplates",
        "[{apiVersion: v1, kind: PersistentVolumeClaim}]")]
    [InlineData(
        "kind: Ingress, apiVersion: extensions/v1beta1, spec: {backend: {serviceName: a, servicePort: 80}, "
        + "rules: [{http: {paths: [{backend: {serviceName: b, servicePort: http}}]}}]}",
        "networking.k8s.io/v1",
        "spec",
        "{defaultBackend: {service: {name: a, port: {number: 80}}}, rules: [{http: {paths: "
        + "[{pathType: ImplementationSpecific, backend: {service: {name: b, port: {name: http}}}}]}}]}")]
    [InlineData(
        "kind: PodDisruptionBudget, apiVersion: policy/v1beta1, spec: {selector: {}}",
        "policy/v1",
        "spec.selector.matchExpressions",
        "[{key: pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match, operator: Exists}]")]
    [InlineData(
        "kind: HorizontalPodAutoscaler, apiVersion: autoscaling/v1, spec: {targetCPUUtilizationPercentage: 50}, "
        + "metadata: {annotations: {autoscaling.alpha.kubernetes.io/metrics: "
        + """'[{"type":"Pods","pods":{"metricName":"m","targetAverageValue":"1k"}}]'}}""",
        "autoscaling/v2",
        "spec.metrics",
        "[{type: Pods, pods: {metric: {name: m}, target: {type: AverageValue, averageValue: 1k}}}, "
        + "{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]")]
    [InlineData(
        "kind: HorizontalPodAutoscaler, apiVersion: autoscaling/v1, spec: {targetCPUUtilizationPercentage: 50}, "
        + "metadata: {annotations: {autoscaling.alpha.kubernetes.io/metrics: broken}}",
        "autoscaling/v1",
        "spec",
        "{targetCPUUtilizationPercentage: 50}")]
    [InlineData("kind: Ingress, apiVersion: example.com/v1beta1, spec: {backend: a}", "example.com/v1beta1", "spec", "{backend: a}")]
    public void Objects_are_converted(string stored, string apiVersion, string path, string expected)
    {
        var content = Parse(stored);
        ServedForm.Convert(content, KindTable.BuiltIn);
        Assert.Equal(apiVersion, (string?)content["apiVersion"]);
        Assert.Equal(Text(YamlText.Read(expected)), Text(path.Split('.').Aggregate((JsonNode?)content, (node, name) => node![name])));

        // What k8s get prints can be given to k8s encode.
        Assert.NotEmpty(ObjectWriter.Write(content, apiVersion.StartsWith("example", StringComparison.Ordinal) ? ValueEncoding.Json : ValueEncoding.Protobuf, KindTable.BuiltIn));
    }

    [GoldenFact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public void All_fields_of_golden_objects_find_their_place()
    {
        AssertConverted("1.15/extensions.v1beta1.DaemonSet", "apps/v1");
        AssertConverted("1.15/apps.v1beta1.Deployment", "apps/v1");
        AssertConverted("1.20/autoscaling.v2beta1.HorizontalPodAutoscaler", "autoscaling/v2");
        AssertConverted("1.20/batch.v1beta1.CronJob", "batch/v1");
        AssertConverted("1.24/discovery.k8s.io.v1beta1.EndpointSlice", "discovery.k8s.io/v1");
        AssertConverted("1.28/flowcontrol.apiserver.k8s.io.v1beta2.PriorityLevelConfiguration", "flowcontrol.apiserver.k8s.io/v1");
        AssertConverted("1.32/resource.k8s.io.v1beta1.ResourceSlice", "resource.k8s.io/v1");
        AssertConverted("1.32/resource.k8s.io.v1beta1.ResourceClaimTemplate", "resource.k8s.io/v1");

        static void AssertConverted(string name, string apiVersion)
        {
            var content = ObjectReader.Read(GoldenObjects.Older[name].Stored, KindTable.BuiltIn)!.Content!;
            ServedForm.Convert(content, KindTable.BuiltIn);
            Assert.Equal(apiVersion, (string?)content["apiVersion"]);
        }
    }

    [Fact]
    public void Events_have_other_names_in_their_own_group()
    {
        var content = Parse("kind: Event, apiVersion: v1, message: m, count: 2, involvedObject: {name: a}, lastTimestamp: null");
        ServedForm.ConvertToEventsGroup(content, KindTable.BuiltIn);
        Assert.Equal(("m", 2L, "a"), ((string?)content["note"], (long?)content["deprecatedCount"], (string?)content["regarding"]!["name"]));
    }

    [Fact]
    public void Removed_fields_are_dropped_for_a_new_cluster()
    {
        var content = Parse("kind: Service, apiVersion: v1, spec: {topologyKeys: [a], type: ClusterIP}");
        Assert.Equal(
            ["spec.topologyKeys is left out: only Kubernetes up to 1.21 has it"],
            ServedForm.MakeCreatable(content, KindTable.BuiltIn));
        Assert.Equal("type: ClusterIP\n", Text(content["spec"]));
    }

    [Fact]
    public void A_definition_without_a_schema_gets_one_that_keeps_everything()
    {
        var content = Parse(Definition + "beta1, spec: {version: v1}");
        ServedForm.Convert(content, KindTable.BuiltIn);
        Assert.Single(ServedForm.MakeCreatable(content, KindTable.BuiltIn));
        Assert.Null(content["spec"]!["preserveUnknownFields"]);
        Assert.Equal(
            "type: object\nx-kubernetes-preserve-unknown-fields: true\n",
            Text(content["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]));
    }

    private static JsonObject Parse(string members) => (JsonObject)YamlText.Read($"{{{members}}}")!;

    private static string Text(JsonNode? node)
    {
        using var text = new StringWriter();
        YamlText.Write(node, text);
        return text.ToString();
    }
}
