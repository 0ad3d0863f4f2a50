using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests;

/// <summary>Each text is the end of an object's metadata, and its other fields.</summary>
public sealed class ObjectGuardTests
{
    private const string Owner = "ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: o}]";
    private const string Flannel = "managedFields: [{manager: flannel, operation: Update, subresource: status, fieldsV1: {'f:metadata': {'f:annotations': {'f:ip': {}}}}}]";
    private const string Autoscaler = "managedFields: [{manager: kube-controller-manager, subresource: scale, fieldsV1: {'f:spec': {'f:replicas': {}}}}]";
    private const string Applier = "managedFields: [{manager: kubectl, fieldsV1: {'f:spec': {'f:template': {}}}}]";
    private const string Scaler = "managedFields: [{manager: kubectl, fieldsV1: {'f:spec': {'f:replicas': {}}}}]";
    private const string Driver = "{manager: driver, operation: Apply, fieldsV1: {'f:metadata': {'f:finalizers': {}}}}";

    private const string One = "{manager: one, fieldsV1: {'f:metadata': {'f:finalizers': {'v:\"a\"': {}}}}}";
    private const string Two = "{manager: two, fieldsV1: {'f:metadata': {'f:finalizers': {'v:\"b\"': {}}}}}";

    private FakeStore Store { get; } = NewStore();

    [Theory]
    [InlineData("ConfigMap", "finalizers: [a]}", "finalizers: [b, a]}", null, "keeps the finalizer b")]
    [InlineData("ConfigMap", "finalizers: [a]}", "}", null, "stays without the finalizer a, unless you give --all")]
    [InlineData("ConfigMap", "}", Owner + "}", null, "keeps the owner Pod/p")]
    [InlineData("ConfigMap", Owner + "}", "}", null, "stays without the owner Pod/p, unless you give --all")]
    [InlineData("ConfigMap", "}", $"finalizers: [a], managedFields: [{Driver}]}}", null, "keeps the finalizer a")]
    [InlineData("Pod", "}, spec: {schedulingGates: [{name: g}]}", "}, spec: {nodeName: one}", null, "keeps its present spec.nodeName; stays without spec.schedulingGates")]
    [InlineData("PersistentVolumeClaim", "}", "annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, spec: {volumeName: v}", null, "keeps its present spec.volumeName; keeps the annotation pv.kubernetes.io/bind-completed")]
    [InlineData("PersistentVolume", "}", "}, spec: {claimRef: {name: c, uid: c}}, status: {phase: Bound}", null, "keeps its present status; keeps its present spec.claimRef")]
    [InlineData("Node", "}", "}, spec: {providerID: 'aws:///i-1', podCIDR: 10.0.0.0/24}", null, "keeps its present spec.providerID; keeps its present spec.podCIDR")]
    [InlineData("Node", "}", $"annotations: {{ip: x, note: two}}, {Flannel}}}", $"annotations: {{ip: x}}, {Flannel}}}", "keeps the annotation ip")]
    [InlineData("Deployment", "}, spec: {replicas: 1}", $"{Autoscaler}}}, spec: {{replicas: 6}}", null, "keeps its present spec.replicas, unless you give --all")]
    [InlineData("Deployment", $"{Applier}}}, spec: {{replicas: 1}}", $"{Applier}}}, spec: {{replicas: 8}}", null, "keeps its present spec.replicas, unless you give --all")]
    [InlineData("Deployment", $"{Scaler}}}, spec: {{replicas: 5}}", $"{Applier}}}, spec: {{replicas: 1}}", $"{Scaler}}}, spec: {{replicas: 5}}", "")]
    [InlineData("Node", "}", "}, spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}", "}", "")]
    [InlineData(
        "ConfigMap", "managedFields: [{manager: m, fieldsV1: {'f:data': {'f:b': {}}}}]}, data: {b: old}",
        "finalizers: [a], managedFields: [{manager: m, fieldsV1: {'f:data': {'f:c': {}}, 'f:metadata': {'f:finalizers': {}}}}]}, data: {c: new}",
        "finalizers: [a], managedFields: [{manager: m, fieldsV1: {'f:data': {'f:b': {}}, 'f:metadata': {'f:finalizers': {}}}}]}, data: {b: old}",
        "keeps the finalizer a")]
    [InlineData(
        "Node", "}, spec: {taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}, {key: gpu, effect: NoSchedule}]}",
        "}, spec: {taints: [{key: typo, effect: NoExecute}, {key: node.kubernetes.io/disk-pressure, effect: NoSchedule}]}",
        "}, spec: {taints: [{key: gpu, effect: NoSchedule}, {key: node.kubernetes.io/disk-pressure, effect: NoSchedule}]}",
        "keeps the taint node.kubernetes.io/disk-pressure:NoSchedule; stays without the taint node.kubernetes.io/not-ready:NoSchedule")]
    public async Task An_undo_keeps_what_the_cluster_owns_and_says_so(string kind, string old, string present, string? expected, string notes)
    {
        var step = await UndoAsync(kind, $"labels: {{a: good}}, {old}", $"labels: {{a: bad}}, {present}");
        Assert.Equal((true, notes), (step.IsWritten, step.Remark));
        Assert.Equal(Text(Bytes(kind, $"labels: {{a: good}}, {expected ?? present}")), Text(step.Value));
    }

    [Theory]
    [InlineData("finalizers: [a]}", "}", "finalizers: [a]}")]
    [InlineData("finalizers: [a]}", "finalizers: [b]}", "finalizers: [a, b]}")]
    [InlineData("finalizers: [a]}", "finalizers: [foregroundDeletion], deletionTimestamp: '2026-01-01T00:00:00Z'}", "finalizers: [a]}")]
    [InlineData($"finalizers: [a], managedFields: [{One}]}}", $"finalizers: [b], managedFields: [{Two}]}}", $"finalizers: [a, b], managedFields: [{One}, {Two}]}}")]
    public async Task All_brings_back_finalizers_and_drops_only_those_of_a_deletion(string old, string present, string expected)
    {
        var step = await UndoAsync("ConfigMap", $"labels: {{a: good}}, {old}", present, isAll: true);
        Assert.Equal(Text(Bytes("ConfigMap", $"labels: {{a: good}}, {expected}")), Text(step.Value));
    }

    [Fact]
    public async Task All_takes_back_what_an_autoscaler_has_set()
    {
        var step = await UndoAsync("Deployment", "}, spec: {replicas: 6}", $"{Autoscaler}}}, spec: {{replicas: 2}}", isAll: true);
        Assert.Equal((true, 6), (step.IsWritten, Read(step.Value)["spec"]["replicas"].Number));
    }

    [Fact]
    public async Task An_undo_of_nothing_but_what_the_cluster_owns_writes_nothing()
    {
        var step = await UndoAsync("ConfigMap", "}", "finalizers: [a]}");
        Assert.Equal((RestoreOutcome.Exists, "only its status or what else Kubernetes manages differs; keeps the finalizer a"), (step.Outcome, step.Reason));
    }

    [Theory]
    [InlineData("v", true, "v")]
    [InlineData("", false, "u")]
    public async Task An_undo_keeps_the_present_ID_if_there_is_one(string present, bool isAll, string expected)
    {
        var step = await UndoAsync("ConfigMap", "labels: {a: good}}", "}", isAll, present);
        Assert.Equal((true, expected), (step.IsWritten, Read(step.Value)["metadata"]["uid"].Text));
    }

    [Theory]
    [InlineData("Deployment", "a: label", "a: other", "7 ")]
    [InlineData("Deployment", "b: note", "b: other", "8 ")]
    [InlineData("Deployment", "minReadySeconds: 1", "minReadySeconds: 2", "8 ")]
    [InlineData("Deployment", "generation: 7", "generation: 1\n  resourceVersion: '5'\n  generateName: x", "7 ")]
    [InlineData("DaemonSet", "b: note", "b: other", "7 3")]
    [InlineData("DaemonSet", "minReadySeconds: 1", "minReadySeconds: 2", "8 3")]
    [InlineData("DaemonSet", "image: one", "image: two", "8 4")]
    public async Task Generations_rise_as_in_the_API_server(string kind, string before, string after, string expected)
    {
        const string Template = "deprecated.daemonset.template.generation";
        var plan = await EditAsync(
            kind,
            $"generation: 7, labels: {{a: label}}, annotations: {{b: note{(kind == "DaemonSet" ? $", {Template}: '3'" : "")}}}}}, "
            + "spec: {minReadySeconds: 1, template: {spec: {containers: [{name: c, image: one}]}}}",
            before, after);
        var metadata = Read(plan.Wanted.Value)["metadata"];
        Assert.Equal((expected, false), ($"{metadata["generation"].Text} {metadata["annotations"][Template].Text}", metadata["resourceVersion"].Exists));
        Assert.Empty(plan.Risks);
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("status", 1)]
    public async Task The_status_of_a_custom_resource_counts_only_without_its_subresource(string subresource, int generation)
    {
        var value = $$"""
            {"apiVersion":"example.com/v1","kind":"A","status":{"a":"one"},"metadata":{"name":"x","uid":"u","generation":1,
            "managedFields":[{"manager":"m",{{(subresource is "" ? "" : $"\"subresource\":\"{subresource}\",")}}"fieldsV1":{"f:status":{} } }] } }
            """;
        var edit = await KeyEdit.OpenAsync(Guard(), Store, new("/registry/example.com/as/x"u8.ToArray(), Encoding.UTF8.GetBytes(value), 1, 1, 1, 0), default);
        var plan = await edit.PlanAsync(edit.Value.Text.Replace("a: one", "a: two"), isExact: true, default);
        Assert.Equal(generation, Read(plan.Wanted.Value)["metadata"]["generation"].Number);
    }

    [Theory]
    [InlineData("")]
    [InlineData("uid: other")]
    public async Task An_edit_keeps_the_identity(string line)
    {
        var plan = await EditAsync("ConfigMap", "}", "uid: u", line);
        Assert.Equal((true, "u", "The object keeps its present metadata.uid."), (plan.IsSame, Read(plan.Wanted.Value)["metadata"]["uid"].Text, plan.Notes.Single()));
    }

    [Theory]
    [InlineData("ConfigMap", "finalizers: [a, b]}", "- b", "- c", "The edit removes the finalizer b. The edit adds the finalizer c.")]
    [InlineData("ConfigMap", Owner + "}", "uid: o", "uid: gone", "The edit changes the owner Pod/p.")]
    [InlineData("ConfigMap", "finalizers: [a], deletionTimestamp: '2026-01-01T00:00:00Z'}", "  - a\n", "", "The edit removes the finalizer a. The object stays until you run kubectl delete again.")]
    [InlineData("Node", Flannel + "}", "manager: flannel", "manager: mine", "The edit changes its metadata.managedFields.")]
    [InlineData("Pod", "}, status: {phase: Running}", "Running", "Failed", "The edit changes its status.")]
    [InlineData("Node", "}, spec: {providerID: one}", "providerID: one", "unschedulable: true", "The edit removes its spec.providerID.")]
    [InlineData("Service", "}, spec: {clusterIP: 10.0.0.1}", "10.0.0.1", "10.0.0.2", "Its spec.clusterIP would change, on which other parts of the cluster depend.")]
    public async Task An_edit_names_each_change_of_what_the_cluster_owns(string kind, string present, string before, string after, string risks)
    {
        var plan = await EditAsync(kind, present, before, after);
        Assert.Equal((false, risks), (plan.IsSame, string.Join(' ', plan.Risks)));
    }

    [Theory]
    [InlineData("old", "old")]
    [InlineData("new", "new")]
    public async Task An_edited_secret_gets_the_first_key_only_if_the_API_server_has_used_that(string other, string expected)
    {
        static EncryptionConfig Keys(params string[] names) => EncryptionConfig.Parse(
            "keys.yaml",
            $"{{kind: EncryptionConfiguration, resources: [{{resources: [secrets], providers: [{{aesgcm: {{keys: [{string.Join(',', names.Select(name => $"{{name: {name}, secret: {name.PadRight(32, 'A')}}}"))}]}}}}]}}]}}");
        foreach (var (name, key) in new[] { (KeyOf("Secret"), "old"), (KeyOf("Secret") + "2", other) })
        {
            Store.Put(name, Keys(key).WriterOf("secrets", "")!.Encrypt(Encoding.UTF8.GetBytes(name), Bytes("Secret", "labels: {a: one}}")));
        }

        var stored = (await Store.FindAsync(Encoding.UTF8.GetBytes(KeyOf("Secret")), 0, default))!;
        var edit = await KeyEdit.OpenAsync(new ObjectGuard(Store, () => KindTable.BuiltIn, Keys("new", "old")), Store, stored, default);
        var plan = await edit.PlanAsync(edit.Value.Text.Replace("a: one", "a: two"), isExact: true, default);
        Assert.Equal("two", Read(Keys(expected).Decrypt(plan.Wanted with { Decrypted = default }).Decrypted)["metadata"]["labels"]["a"].Text);
        Assert.Contains("--encryption-config", (await Assert.ThrowsAsync<ObjectFormatException>(() => KeyEdit.OpenAsync(Guard(), Store, stored, default))).Message, StringComparison.Ordinal);
    }

    private static FakeStore NewStore() => new();

    private static bool HasNamespace(string kind) => kind is not ("Node" or "PersistentVolume");

    private static string KeyOf(string kind) =>
        $"/registry/{kind switch { "Node" => "minions", "Service" => "services/specs", _ => $"{kind.ToLowerInvariant()}s" }}/{(HasNamespace(kind) ? "shop/" : "")}x";

    private static byte[] Bytes(string kind, string rest, string uid = "u") => ObjectWriter.Write(
        (JsonObject)YamlText.Read(
            $"{{apiVersion: {(kind is "Deployment" or "DaemonSet" ? "apps/" : "")}v1, kind: {kind}, metadata: {{name: x, {(HasNamespace(kind) ? "namespace: shop, " : "")}uid: '{uid}', {rest}}}")!,
        ValueEncoding.Protobuf, KindTable.BuiltIn);

    private static ObjectPart Read(ReadOnlyMemory<byte> value) => new(ObjectReader.Read(value, KindTable.BuiltIn)!.Content);

    private static string Text(ReadOnlyMemory<byte> value) => YamlText.Document(Read(value).Node!.AsObject());

    private static StoredKey Stored(string kind, string rest, string uid = "u") => new(Encoding.UTF8.GetBytes(KeyOf(kind)), Bytes(kind, rest, uid), 1, 1, 1, 0);

    private ObjectGuard Guard() => new(Store, () => KindTable.BuiltIn, null);

    private async Task<RestoreStep> UndoAsync(string kind, string old, string present, bool isAll = false, string presentUid = "u")
    {
        var item = (await Guard().IdentifyAsync(Stored(kind, old), default))!;
        var step = ObjectGuard.Undo(item, item.With(Stored(kind, present, presentUid)), isSingle: true, isAll);
        Assert.Empty(await Guard().EncodeAsync(Store, [step], CancellationToken.None));
        return step;
    }

    private async Task<EditPlan> EditAsync(string kind, string present, string before, string after)
    {
        var edit = await KeyEdit.OpenAsync(Guard(), Store, Stored(kind, present), default);
        Assert.Contains("# kubectl edit is the safer way", edit.Value.Text, StringComparison.Ordinal);
        Assert.Contains(before, edit.Value.Text, StringComparison.Ordinal);
        return await edit.PlanAsync(edit.Value.Text.Replace(before, after), isExact: true, default);
    }
}
