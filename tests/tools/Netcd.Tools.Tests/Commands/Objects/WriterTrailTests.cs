using Netcd.Kubernetes;
using Netcd.Kubernetes.Traces;

namespace Netcd.Commands.Tests.Objects;

public sealed class WriterTrailTests
{
    // The number of replicas, the second of the controller's last write, and who has scaled the deployment.
    private static readonly (int Replicas, int Second, string Scaler, string Writer)[] Writes =
    [
        (1, 1, "", "controller"), (2, 1, "kubectl", "kubectl"), (2, 2, "kubectl", "controller"),
        (2, 2, "kubectl", "controller"), (3, 2, "kubectl", "kubectl"), (4, 2, "hpa", "hpa"), (5, 3, "", "controller"),
    ];

    [Theory]
    [InlineData(0, "{\"controller\":4,\"kubectl\":2,\"hpa\":1}")]
    [InlineData(5, "{\"controller\":1,\"hpa\":1,\"kubectl\":1}")]
    public async Task Writes_through_scale_count_for_the_manager_without_a_time(int compacted, string writers)
    {
        var store = RegistryStore.Of([.. Writes.Select(Deployment)]).Compact(compacted);
        Assert.Contains($"\"writers\":{writers}", (await store.RunAsync("top", "-o=json")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_trail_without_room_names_both_managers(int objectsMax)
    {
        var trail = new WriterTrail(KindTable.BuiltIn, objectsMax);
        foreach (var write in Writes)
        {
            var value = ObjectWriter.Write(RegistryStore.Parse(Deployment(write)), ValueEncoding.Json, KindTable.BuiltIn);
            var names = trail.Next("k"u8, value, hasPrevious: true)!.Split(" or ");
            Assert.Contains(write.Writer, names);
            Assert.InRange(names.Length, 1, 2 - objectsMax);
        }
    }

    private static string Deployment((int Replicas, int Second, string Scaler, string Writer) write) => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: web
          managedFields:
          - {manager: controller, time: '2026-01-01T00:00:0{{write.Second}}Z'}
          {{(write.Scaler.Length > 0 ? $"- {{manager: {write.Scaler}, subresource: scale}}" : "")}}
        spec: {replicas: {{write.Replicas}} }
        """;
}
