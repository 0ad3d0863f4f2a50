using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Export;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s export</c>: prints a namespace as manifests for <c>kubectl apply</c>.</summary>
internal static class ExportCommand
{
    private const string Description = """
        Prints a namespace, its objects, and the definitions and volumes that they need, for
        kubectl apply --server-side --force-conflicts -f -. A client-side apply refuses objects above 256 KiB.
        If the namespace was deleted, it prints the state just before that. The output contains secrets.

        Fields that the cluster sets are left out, and so are objects that its controllers make again.
        Unfinished jobs, and the replica sets and old pods of unfinished rollouts, are printed.
        Definitions and volumes are those of the source's newest state. Applying replaces the cluster's.
        If an object is encrypted or damaged, nothing is printed.
        """;

    public static Command Create(StoreOpener open)
    {
        var command = new Command("export -n NAMESPACE", "Prints a namespace as manifests for kubectl apply")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => RunAsync(invocation, open),
        };
        KubernetesFlags.AddOneNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        ObjectFormats.AddTo(command.Flags, "yaml or json");
        command.Flags.Bool(ExportQuery.SkipFlag, false, "print the other objects if some are encrypted or damaged");
        command.Flags.Bool(SharedObjects.SkipDefinitionsFlag, false, "leave out the definitions of custom resources");
        command.Flags.Bool(
            RemadeObjects.AllFlag, false, "also print events, ended pods, and objects that controllers make");
        return command;
    }

    private static Task RunAsync(Invocation invocation, StoreOpener open)
    {
        var (space, kinds) = (KubernetesFlags.ReadOneNamespace(invocation), KindsFlag.Read(invocation));
        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            await using var source = new DecryptingReader(reader, EncryptionFlag.Read(invocation));
            var registry = await KubernetesRun.OpenAsync(invocation, source, kinds, cancellation);
            var isYaml = ObjectFormats.Read(invocation, ObjectFormat.Yaml, ObjectFormat.Json) == ObjectFormat.Yaml;
            var export = new ExportQuery(space, invocation.Console.WriteErrorLine)
            {
                WithRemade = invocation.Bool(RemadeObjects.AllFlag),
                SkipsUnreadable = invocation.Bool(ExportQuery.SkipFlag),
                SkipsDefinitions = invocation.Bool(SharedObjects.SkipDefinitionsFlag),
            };
            await foreach (var (comment, content) in export.ReadAsync(registry, cancellation))
            {
                invocation.Console.Write(isYaml ? $"---\n{comment}" : "");
                new DocumentOutput(invocation).Write(content);
            }
        });
    }
}
