using Netcd.Conformance.Backups;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary>
/// Namespaces in the middle of rollouts, for <see cref="NamespaceRecoveryTests"/>. One comes back by a server-side
/// apply, one by a restore, and one by a restore of workloads that were deleted while their namespace stayed.
/// </summary>
internal sealed class UnfinishedRollouts(Kubectl kubectl)
{
    private const string Exported = "rollouts-exported";
    private const string Restored = "rollouts-restored";
    private const string Emptied = "rollouts-emptied";

    private const string Pods = "manual app:1 StatefulSet, paused app:1 ReplicaSet, paused app:1 ReplicaSet, report app:1 Job, "
        + "staged app:1 StatefulSet, staged app:1 StatefulSet, stuck app:1 ReplicaSet, stuck app:1 ReplicaSet, "
        + "stuck app:2 ReplicaSet";

    private const string Workloads = "deployments,statefulsets,cronjobs";

    private static readonly string[] Spaces = [Exported, Restored, Emptied];
    private static readonly string LargeText = new('x', 300_000);

    private string _revision = "";

    public async Task StartAsync()
    {
        await CreateLargeObjectsAsync();
        await Task.WhenAll(Spaces.Select(StartAsync));
    }

    public async Task DeleteAsync()
    {
        _revision = await kubectl.OkAsync(
            "create", "configmap", "moment", "-n", Emptied, "-o=jsonpath={.metadata.resourceVersion}");
        await kubectl.OkAsync("delete", "namespace", Exported, Restored, "--wait=false");
        await kubectl.OkAsync("delete", Workloads, "--all", "-n", Emptied);
        await ControlPlane.UntilAsync("the rollouts are not gone", async () =>
            await kubectl.OkAsync("get", "namespace", Exported, Restored, "--ignore-not-found") == ""
            && await kubectl.OkAsync("get", "pods,replicasets,controllerrevisions,jobs", "-n", Emptied) == "");
    }

    /// <param name="place">The backup.</param>
    /// <param name="cluster">The flags with which etcdctl reaches the cluster.</param>
    public async Task BringBackAsync(BackupPlace place, string[] cluster)
    {
        var export = await place.UtlAsync("k8s", "export", "-n", Exported);
        Assert.Matches("too large for a client-side apply.*/crates.example.com, configmaps/large", export.Error);
        await kubectl.ApplyOnServerAsync(export.Success);

        // Users apply again if a definition was missing.
        await kubectl.ApplyOnServerAsync(export.Success);
        _ = (await place.CtlAsync(["k8s", "restore", "-n", Restored, "--yes", .. cluster])).Success;
        _ = (await place.CtlAsync(["k8s", "restore", "-n", Emptied, $"--rev={_revision}", "--yes", .. cluster])).Success;
    }

    public async Task AssertSameAsync()
    {
        foreach (var space in Spaces)
        {
            Assert.Equal($"{space}: {Pods}", $"{space}: {await PodsAsync(space)}");
            Assert.Equal("Bound", await kubectl.OkAsync("get", "pvc/data", "-n", space, "-o=jsonpath={.status.phase}"));
            Assert.Equal(space != Exported, await IsStagedAsync(space));
        }

        Assert.Equal(LargeText, await kubectl.OkAsync("get", "cm/large", "-n", Exported, "-o=jsonpath={.data.text}"));
        await kubectl.OkAsync("get", "crates/one", "-n", Exported);
    }

    private async Task CreateLargeObjectsAsync()
    {
        await kubectl.ApplyOnServerAsync(
            $$$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: crates.example.com}
            spec:
              group: example.com
              scope: Namespaced
              names: {plural: crates, kind: Crate}
              versions:
              - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, description: {{{LargeText}}} }} }
            ---
            apiVersion: v1
            kind: Namespace
            metadata: {name: {{{Exported}}} }
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: large, namespace: {{{Exported}}} }
            data: {text: {{{LargeText}}} }
            """);
        await kubectl.OkAsync("wait", "--for=condition=established", "crd/crates.example.com");
        await kubectl.ApplyAsync($"apiVersion: example.com/v1\nkind: Crate\nmetadata: {{name: one, namespace: {Exported}}}");
    }

    private async Task StartAsync(string space)
    {
        await kubectl.ApplyAsync(
            NamespaceRecoveryTests.Manifest("rollouts.yaml").Replace("SPACE", space, StringComparison.Ordinal));
        await kubectl.OkAsync("create", "job", "report-1", "--from=cronjob/report", "-n", space);
        await ControlPlane.UntilAsync($"{space} lacks pods", async () => (await PodsAsync(space)).Split(',').Length == 8);
        await kubectl.OkAsync("rollout", "pause", "deployment/paused", "-n", space);
        await kubectl.OkAsync("set", "image", "deployments,statefulsets", "--all", "a=app:2", "-n", space);
        await ControlPlane.UntilAsync(
            $"the rollouts of {space} have not begun", async () => await PodsAsync(space) == Pods && await IsStagedAsync(space));
    }

    private async Task<bool> IsStagedAsync(string space) =>
        (await kubectl.OkAsync("get", "sts/staged", "-n", space, "-o=jsonpath={.status.currentRevision} {.status.updateRevision}"))
            .Split(' ') is [var current, var update] && current != update;

    private async Task<string> PodsAsync(string space) => string.Join(", ", (await kubectl.OkAsync(
            "get", "pods", "-n", space,
            "-o=jsonpath={range .items[*]}{.metadata.labels.app} {.spec.containers[0].image} {.metadata.ownerReferences[0].kind};{end}"))
        .Split(';', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
}
