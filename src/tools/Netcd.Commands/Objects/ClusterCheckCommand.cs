using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Checking;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s check</c>: lists the objects that Kubernetes cannot read, delete or clean up.</summary>
internal static class ClusterCheckCommand
{
    private const string PatienceFlag = "stuck-after";

    private const string Description = """
        Lists the objects with a problem, and exits with 1 if there are any.

        undecodable    The API server cannot decode the value, and so cannot list its resource.
        undecryptable  The keys of --encryption-config do not decrypt the value.
        stuck          The object is marked for deletion, but a finalizer or its node does not let it go.
        orphaned       Its namespace, its custom resource definition, or all its owners are gone.

        In a file or a backup, the age of a deletion is measured against the latest time in any object.
        """;

    public static Command Create(StoreOpener open, TimeProvider time)
    {
        var command = new Command("check", "Lists objects that are undecodable, stuck in deletion, or orphaned")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => KubernetesRun.RunAsync(
                invocation,
                open,
                (registry, files, cancellation) => RunAsync(invocation, registry, files is null, time, cancellation)),
        };
        command.Flags.Duration(PatienceFlag, ClusterCheck.UsualPatience, "how long a deletion may take");
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, bool isLive, TimeProvider time, CancellationToken cancellation)
    {
        var output = new RowOutput(invocation, "problem", "namespace", "name", "detail", "key");
        var (space, patience) = (KubernetesFlags.ReadNamespace(invocation), invocation.Duration(PatienceFlag));
        var check = await ClusterCheck.RunAsync(
            registry, space, (time.GetUtcNow(), isLive), patience,
            one => output.Add(one.Kind, one.Namespace, one.Name, one.Detail, one.Key), cancellation);
        if (check.HasProblems)
        {
            output.End();
        }

        Summarize(invocation.Console, output.IsTable, check, patience);
        if (check.HasProblems)
        {
            throw new ExitException(ExitCodes.Error);
        }
    }

    private static void Summarize(ProgramConsole console, bool isTable, ClusterCheck check, TimeSpan patience)
    {
        if (isTable)
        {
            console.WriteLine(check.HasProblems
                ? $"\nProblems in {check.Objects} objects: {check.Summary}"
                : $"No problems in {check.Objects} objects");
        }

        if (check.RecentDeletions > 0)
        {
            console.WriteErrorLine(
                $"Deletions that have not taken {GoDuration.Format(patience)} yet: {check.RecentDeletions}. "
                + $"--{PatienceFlag}=0 lists them");
        }

        if (check.Encrypted > 0)
        {
            console.WriteErrorLine(
                $"Encrypted objects, whose contents were not checked: {check.Encrypted}. "
                + "--encryption-config names the keys");
        }
    }
}
