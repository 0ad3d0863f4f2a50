using Netcd.Commands.Tests.Objects;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Recovery;

/// <summary>Objects of the namespace shop. The ID of each is its name, unless a test sets another.</summary>
internal static class Shop
{
    public const string Namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: shop}}";

    public const string Mark = "deletionTimestamp: '2026-01-01T00:00:00Z'";

    public const string Terminating = $"{{apiVersion: v1, kind: Namespace, metadata: {{name: shop, {Mark}}}}}";

    public const string Other = "{apiVersion: v1, kind: Namespace, metadata: {name: other}}";

    public static FakeStore With(params string[] objects) => RegistryStore.Of([Other, Namespace, .. objects]);

    public static string Item(string kind, string name, string fields = "", string metadata = "", string? uid = null) =>
        $"{{apiVersion: {VersionOf(kind)}, kind: {kind}, metadata: {{name: {name}, uid: {uid ?? name}, "
        + $"{(kind == "PersistentVolume" ? "" : "namespace: shop, ")}{metadata}}}, {fields}}}";

    public static string OwnedBy(string kind, string name) =>
        $"ownerReferences: [{{apiVersion: {VersionOf(kind)}, kind: {kind}, name: {name}, uid: {name}, controller: true}}]";

    public static string Claim(string metadata = "") => Item(
        "PersistentVolumeClaim", "data", "spec: {volumeName: disk}",
        $"annotations: {{pv.kubernetes.io/bind-completed: 'yes'}}, {metadata}");

    public static string Volume(string policy = "Retain", string claim = "name: data, uid: data") => Item(
        "PersistentVolume", "disk",
        $"spec: {{persistentVolumeReclaimPolicy: {policy}, claimRef: {{namespace: shop, {claim}}}}}");

    /// <summary>Adds a definition of carts, and one cart.</summary>
    public static FakeStore PutCart(this FakeStore store, string stored, string served) => store
        .PutObject(Definition(served))
        .Put(
            "/registry/example.com/carts/shop/one",
            $$$"""{"apiVersion":"example.com/{{{stored}}}","kind":"Cart","metadata":{"name":"one","namespace":"shop"},"status":{"paid":true}}""");

    public static string Definition(string version) => $$$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: carts.example.com}
        spec:
          {group: example.com, scope: Namespaced, names: {plural: carts, kind: Cart},
           versions: [{name: {{{version}}}, served: true, storage: true, schema: {openAPIV3Schema: {type: object}} }]}
        """;

    private static string VersionOf(string kind) =>
        kind switch
        {
            "Deployment" or "ReplicaSet" or "StatefulSet" or "DaemonSet" or "ControllerRevision" => "apps/v1",
            "Job" or "CronJob" => "batch/v1",
            "Cart" => "example.com/v1",
            _ => "v1",
        };
}
