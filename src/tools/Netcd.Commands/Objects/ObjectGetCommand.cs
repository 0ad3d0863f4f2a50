using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s get</c>: shows objects as <c>kubectl get</c> does.</summary>
internal static class ObjectGetCommand
{
    private const string SelectorFlag = "selector";
    private const string LabelsFlag = "show-labels";
    private const string NoHeadsFlag = "no-headers";
    private const string ManagedFlag = "show-managed-fields";

    public static Command Create(StoreOpener open, TimeProvider time)
    {
        var command = new Command("get KIND [NAME...]", "Shows Kubernetes objects as kubectl get does")
        {
            Description = "Works without the API server. KIND is a name of kubectl, or several with commas.",
            Arguments = ArgumentRule.AtLeastOne,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, time, cancellation)),
            Complete = CompleteKind,
        };
        KubernetesFlags.AddNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        ObjectFormats.AddTo(command.Flags, "table, wide, yaml, json or name");
        command.Flags.String(SelectorFlag, "", "only objects with these labels, e.g. app=web,tier!=db", 'l');
        command.Flags.Bool(LabelsFlag, false, "add a column with the labels");
        command.Flags.Bool(NoHeadsFlag, false, "leave out the column headers");
        command.Flags.Bool(ManagedFlag, false, "keep metadata.managedFields in YAML and JSON");
        return command;
    }

    /// <summary>Completes the first argument with the names of built-in resources.</summary>
    public static IEnumerable<string> CompleteKind(Invocation invocation, string beginning) =>
        invocation.Arguments.Count > 0
            ? []
            : KindTable.BuiltIn.Resources.Select(resource => resource.Plural)
                .Where(name => name.StartsWith(beginning, StringComparison.Ordinal))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal);

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, TimeProvider time, CancellationToken cancellation)
    {
        var format = ObjectFormats.Read(
            invocation,
            ObjectFormat.Table, ObjectFormat.Wide, ObjectFormat.Yaml, ObjectFormat.Json, ObjectFormat.Name);
        var space = KubernetesFlags.ReadNamespace(invocation);
        var selector = ReadSelector(invocation);
        var requests = await ResourceArguments.ReadAsync(
            registry.Parts(), invocation, withDeleted: false, cancellation);
        var options = ReadTableOptions(invocation, format, requests, time);
        var isSingle = requests is [{ Names.Count: 1 }];
        var output = ObjectOutput.Create(invocation.Console, format, options, isSingle);
        var (shown, unreadable, missing) = (0L, 0L, new List<string>());
        var notes = new HashSet<string>(StringComparer.Ordinal);
        foreach (var request in requests)
        {
            var items = ReadAsync(invocation.Console, request, space, missing, cancellation);
            if (request.Resource.Kind == "FlowSchema" && format is ObjectFormat.Table or ObjectFormat.Wide)
            {
                // The API server sorts only this table, because the first schema that matches a request applies.
                items = items.OrderBy(item => item.Part["spec"]["matchingPrecedence"].Number);
            }

            await foreach (var item in items)
            {
                if (item.IsDamaged && format is not (ObjectFormat.Yaml or ObjectFormat.Json))
                {
                    invocation.Console.WarnOfDamage(item.Stored, item.ProblemText);
                }

                if (item.Content is null && format is ObjectFormat.Yaml or ObjectFormat.Json)
                {
                    // Applying a manifest without its data would empty the live object.
                    missing.Add(
                        $"error: {VisibleText.Of(item.Resource.NameOf(item.Name))} is left out: {item.ProblemText}");
                }
                else if (item.Content is null && !selector.IsEmpty)
                {
                    unreadable++;
                }
                else if (selector.Matches(item))
                {
                    RemoveManagedFields(invocation, item);
                    ConvertEvent(item, format, registry.Kinds);
                    MentionWebhook(invocation.Console, item, notes);
                    output.Add(item);
                    shown++;
                }
            }
        }

        if (shown > 0 || missing.Count == 0)
        {
            output.End();
        }

        if (shown == 0 && requests is [{ Resource.Columns: null } only])
        {
            await MentionNamesakesAsync(registry, invocation.Console, only.Resource, cancellation);
        }

        Report(invocation.Console, missing, unreadable);
        if (shown == 0 && format is not (ObjectFormat.Yaml or ObjectFormat.Json))
        {
            invocation.Console.WriteErrorLine(NothingFound(requests, space));
        }
    }

    private static string NothingFound(IReadOnlyList<ResourceRequest> requests, string space) =>
        space.Length > 0 && requests.Any(request => request.Resource.IsNamespaced)
            ? $"No resources found in {space} namespace."
            : "No resources found";

    private static TableOptions ReadTableOptions(
        Invocation invocation, ObjectFormat format, IReadOnlyList<ResourceRequest> requests, TimeProvider time) => new(
            IsWide: format == ObjectFormat.Wide,
            HasNamespaces: KubernetesFlags.ReadNamespace(invocation).Length == 0,
            HasLabels: invocation.Bool(LabelsFlag),
            HasHeads: !invocation.Bool(NoHeadsFlag),
            HasTypes: requests.DistinctBy(request => request.Resource.FullName).Skip(1).Any(),
            time.GetUtcNow());

    private static async IAsyncEnumerable<RegistryObject> ReadAsync(
        ProgramConsole console,
        ResourceRequest request,
        string space,
        List<string> missing,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (registry, resource) = (request.Registry, request.Resource);
        if (request.Names.Count == 0)
        {
            await foreach (var item in registry.ReadAsync(resource, space, cancellation))
            {
                yield return item;
            }

            yield break;
        }

        if (resource.IsNamespaced && space.Length == 0)
        {
            throw KubernetesRun.Fail(
                console, "error: a resource cannot be retrieved by name across all namespaces");
        }

        foreach (var name in request.Names)
        {
            if (await registry.FindAsync(resource, space, name, cancellation) is { } item)
            {
                yield return item;
            }
            else
            {
                missing.Add(
                    $"Error from server (NotFound): {VisibleText.Of(resource.FullName)} {GoText.Quote(name)} "
                    + "not found");
            }
        }
    }

    private static LabelSelector ReadSelector(Invocation invocation)
    {
        try
        {
            return LabelSelector.Parse(invocation.Text(SelectorFlag));
        }
        catch (FormatException problem)
        {
            throw KubernetesRun.Fail(invocation.Console, $"error: {problem.Message}");
        }
    }

    private static void RemoveManagedFields(Invocation invocation, RegistryObject item)
    {
        if (!invocation.Bool(ManagedFlag) && item.Content?["metadata"] is JsonObject metadata)
        {
            metadata.Remove("managedFields");
        }
    }

    // Two groups serve the same events. Their tables are equal, but their fields have other names.
    private static void ConvertEvent(RegistryObject item, ObjectFormat format, KindTable kinds)
    {
        if (item is { Resource.Group: "events.k8s.io", Content: { } content }
            && format is ObjectFormat.Yaml or ObjectFormat.Json)
        {
            ServedForm.ConvertToEventsGroup(content, kinds);
        }
    }

    private static void MentionWebhook(ProgramConsole console, RegistryObject item, HashSet<string> mentioned)
    {
        if (item is { Resource: { NeedsWebhook: true, WantedVersion: { } wanted } resource, Content: not null }
            && item.Part["apiVersion"].Text != $"{resource.Group}/{wanted}" && mentioned.Add(resource.FullName))
        {
            console.WriteErrorLine(VisibleText.Of(
                $"note: {resource.FullName} are shown as they are stored: only their webhook converts them to "
                + $"{wanted}"));
        }
    }

    private static async Task MentionNamesakesAsync(
        ClusterRegistry registry, ProgramConsole console, ApiResource resource, CancellationToken cancellation)
    {
        foreach (var name in await new ResourceSearch(registry).FindNamesakesAsync(resource, cancellation))
        {
            console.WriteErrorLine($"note: a custom resource has the same name: {VisibleText.Of(name)}");
        }
    }

    private static void Report(ProgramConsole console, List<string> missing, long unreadable)
    {
        if (unreadable > 0)
        {
            console.WriteErrorLine(
                $"{unreadable} encrypted or damaged objects are left out: their labels cannot be read.");
        }

        foreach (var message in missing)
        {
            console.WriteErrorLine(message);
        }

        if (missing.Count > 0)
        {
            throw new ExitException(ExitCodes.Error);
        }
    }
}
