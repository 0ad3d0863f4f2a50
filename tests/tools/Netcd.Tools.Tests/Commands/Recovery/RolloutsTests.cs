using System.Text;
using Netcd.Commands.Tests.Objects;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;
using static Netcd.Commands.Tests.Recovery.ExportCommandTests;
using static Netcd.Commands.Tests.Recovery.Shop;

namespace Netcd.Commands.Tests.Recovery;

/// <summary>What ran in a namespace runs again, or is named, also if its controller would not make it.</summary>
public sealed class RolloutsTests
{
    private static readonly string[] Staged =
    [
        StatefulSet("rollingUpdate: {partition: 1}"), Revision("StatefulSet", "db", 1), Revision("StatefulSet", "db", 2),
    ];

    private static readonly string[] Paused = [Deployment("paused: true"), ReplicaSet(1, 0), ReplicaSet(2, 3)];

    [Theory]
    [InlineData(false, "db-1 | db db-2 | shop |")]
    [InlineData(true, "db-1 | db db-2 |")]
    public async Task The_revision_that_a_partition_holds_is_restored_before_its_set(bool hasNamespace, string batches)
    {
        var target = new FakeTarget(hasNamespace ? With() : new FakeStore().PutObject(Other));
        await target.RestoreAsync(With(Staged), "--yes");
        Assert.Equal(batches, string.Join(' ', target.Batches));
        Assert.False((await target.ReadAsync("controllerrevisions/shop/db-1"))["metadata"]["ownerReferences"].Exists);
        Assert.True((await target.ReadAsync("controllerrevisions/shop/db-2"))["metadata"]["ownerReferences"].Exists);
    }

    [Fact]
    public async Task The_running_replica_set_of_a_paused_deployment_is_restored_before_it()
    {
        var target = new FakeTarget(With());
        await target.RestoreAsync(With([.. Paused, Item("Secret", "key")]), "--yes");
        Assert.Equal("key web-2 | web web-1 |", string.Join(' ', target.Batches));
    }

    [Theory]
    [InlineData("matchLabels: {app: web}", true)]
    [InlineData("matchExpressions: [{key: app, operator: In, values: [web, shop]}]", true)]
    [InlineData("matchLabels: {app: web}, matchExpressions: [{key: track, operator: DoesNotExist}]", false)]
    [InlineData("matchLabels: {app: shop}", false)]
    public async Task A_replica_set_that_another_deployment_selects_keeps_its_owner(string selector, bool isShared)
    {
        var source = With(
            Deployment("paused: true"), Item("Deployment", "stable", $"spec: {{selector: {{{selector}}}}}"),
            Item("ReplicaSet", "web-2", "spec: {replicas: 3}", $"labels: {{app: web, track: canary}}, {OwnedBy("Deployment", "web")}"));
        var target = new FakeTarget(With());
        await target.RestoreAsync(source, "--yes");
        Assert.Equal(isShared, (await target.ReadAsync("replicasets/shop/web-2"))["metadata"]["ownerReferences"].Exists);
        Assert.Equal(isShared, (await ExportAsync(source)).Result.Error.Contains("stable selects it too", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restore_names_what_an_existing_controller_does_not_make_again()
    {
        var result = await new FakeTarget(With(Paused[0])).RestoreAsync(With(Paused));
        Assert.Matches("web-2 +leave out +its controller Deployment web exists, but does not make it again", result.Output);
    }

    [Theory]
    [InlineData("StatefulSet", "db-", "db-1 old | db db-2 |")]
    [InlineData("DaemonSet", "", "old | db db-1 db-2 |")]
    public async Task Pods_of_an_old_revision_come_back_both_ways(string kind, string prefix, string batches)
    {
        var source = With(
            kind == "DaemonSet" ? Item(kind, "db") : StatefulSet("type: OnDelete"), Revision(kind, "db", 1),
            Revision(kind, "db", 2), Pod("old", 1), Pod("new", 2), Pod("ended", 1, "Failed"), Pod("going", 1, mark: Mark));
        var (documents, result) = await ExportAsync(source);
        Assert.Equal("shop old db", Names(documents));
        Assert.Equal("controller-revision-hash", Assert.Single(documents[1]["metadata"]["labels"].Members).Key);
        Assert.Contains($"pods/old: {kind} db would not make it again, and adopts it", result.Error, StringComparison.Ordinal);
        var target = new FakeTarget(With());
        await target.RestoreAsync(source, "--yes");
        Assert.Equal(batches, string.Join(' ', target.Batches));

        string Pod(string name, int revision, string phase = "Running", string mark = "") => Item(
            "Pod", name, $"status: {{phase: {phase}}}",
            $"labels: {{controller-revision-hash: '{prefix}{revision}', pod-template-generation: '{revision}'}}, {OwnedBy(kind, "db")}, {mark}");
    }

    [Theory]
    [InlineData("paused: false", 0, 3, "shop web")]
    [InlineData("paused: true", 0, 3, "shop web-2 web")]
    [InlineData("paused: true", 3, 0, "shop web-1 web")]
    [InlineData("paused: false", 3, 1, "shop web-1 web-2 web")]
    [InlineData("paused: false", 3, 0, "shop web-1 web")]
    public async Task The_running_replica_sets_of_an_unfinished_rollout_are_exported_before_their_deployment(
        string paused, int old, int updated, string names)
    {
        var (documents, _) = await ExportAsync(With(Deployment(paused), ReplicaSet(1, old), ReplicaSet(2, updated)));
        Assert.Equal(names, Names(documents));
        Assert.All(documents[1..^1], set => Assert.Equal(
            set["metadata"]["name"].Text, $"web-{set["metadata"]["annotations"]["deployment.kubernetes.io/revision"].Text}"));
    }

    [Fact]
    public async Task The_export_names_a_stateful_set_whose_partition_loses_its_revision() => Assert.Contains(
        "statefulsets/db: its partition held pods at the revision db-1", (await ExportAsync(With(Staged))).Result.Error,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("active: 1", "shop report report-1")]
    [InlineData("conditions: [{type: Complete, status: 'True'}]", "shop report")]
    [InlineData("active: 1, conditions: [{type: FailureTarget, status: 'True'}]", "shop report")]
    public async Task The_job_of_a_cron_job_is_exported_unless_it_has_finished(string status, string names)
    {
        var (documents, result) = await ExportAsync(With(
            Item("CronJob", "report"), Item("Job", "report-1", $"status: {{{status}}}", OwnedBy("CronJob", "report"))));
        Assert.Equal(names, Names(documents));
        Assert.Equal(documents.Length == 3, result.Error.Contains("starts again from the beginning", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_export_names_the_operators_that_must_start_pods_and_keeps_pods_without_an_owner()
    {
        var store = With(Item("Pod", "task", metadata: OwnedBy("Cart", "one")), Item("Pod", "lone", metadata: OwnedBy("Cart", "gone")))
            .Put(
                "/registry/example.com/carts/shop/one",
                """{"apiVersion":"example.com/v1","kind":"Cart","metadata":{"name":"one","namespace":"shop","uid":"one"}}""");
        var (documents, result) = await ExportAsync(store);
        Assert.Equal("shop lone one", Names(documents));
        Assert.Contains("Check that their operators start them: Cart one.", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_objects_of_a_controller_that_is_left_out_are_exported()
    {
        var stored = ObjectWriter.Write(RegistryStore.Parse(Deployment("paused: false")), ValueEncoding.Protobuf, KindTable.BuiltIn);
        var unknown = Encoding.Latin1.GetString(stored).Replace("Deployment", "Deplaymant", StringComparison.Ordinal);
        var store = With(ReplicaSet(2, 3)).Put("/registry/deployments/shop/web", Encoding.Latin1.GetBytes(unknown));
        Assert.Equal("shop web-2", Names((await ExportAsync(store, "--skip-unreadable")).Documents));
    }

    private static string StatefulSet(string strategy) => Item(
        "StatefulSet", "db", $"spec: {{updateStrategy: {{{strategy}}}}}, status: {{currentRevision: db-1, updateRevision: db-2}}");

    private static string Revision(string kind, string owner, int number) => Item(
        "ControllerRevision", $"{owner}-{number}", $"revision: {number}",
        $"labels: {{controller-revision-hash: '{number}'}}, {OwnedBy(kind, owner)}");

    private static string Deployment(string fields) => Item("Deployment", "web", $"spec: {{{fields}, {Template(2, "")}}}");

    private static string ReplicaSet(int version, int replicas) => Item(
        "ReplicaSet", $"web-{version}", $"spec: {{replicas: {replicas}, {Template(version, "pod-template-hash: x")}}}",
        $"annotations: {{deployment.kubernetes.io/revision: '{version}'}}, {OwnedBy("Deployment", "web")}");

    private static string Template(int version, string label) =>
        $"template: {{metadata: {{labels: {{app: web, {label}}}}}, spec: {{containers: [{{name: a, image: 'web:{version}'}}]}}}}";
}
