using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s restore</c>: writes the missing objects of a namespace into a running store.</summary>
public static class NamespaceRestoreCommand
{
    private const string YesFlag = "yes";

    private const string Description = """
        Writes a namespace, its objects, and the definitions and volumes that they need into the running cluster.
        They come from the backup that --from names, or else from the cluster's own history. If the namespace was
        deleted there, the state just before that is used. Objects keep their IDs, owners, status and addresses.

        Without --yes, the command only shows what it would restore. It never overwrites an object that exists, and
        can be run again after an interruption.
        """;

    public static Command Create(RestoreStores open)
    {
        var command = new Command("restore -n NAMESPACE", "Writes the missing objects of a namespace into etcd")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => RunAsync(invocation, open),
        };
        KubernetesFlags.AddOneNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        command.Flags.Bool(YesFlag, false, "write the objects; without it, they are only shown");
        command.Flags.Bool(RemadeObjects.AllFlag, false, "also restore events, and objects that controllers make");
        return command;
    }

    private static Task RunAsync(Invocation invocation, RestoreStores open)
    {
        var (space, kinds) = (KubernetesFlags.ReadOneNamespace(invocation), KindsFlag.Read(invocation));
        return open(invocation, async (reader, target, cancellation) =>
        {
            var output = new RowOutput(invocation, "object", "action", "notes");
            var config = EncryptionFlag.Read(invocation);
            await using var source = new DecryptingReader(reader, config);
            var registry = await KubernetesRun.OpenAsync(invocation, source, kinds, cancellation);
            var restore = await NamespaceRestore.PlanAsync(
                registry, space, (target, config), invocation.Bool(RemadeObjects.AllFlag),
                invocation.Console.WriteErrorLine, cancellation);
            Show(invocation.Console, output, restore);
            await restore.TellOfMissingAsync(cancellation);
            await FinishAsync(invocation, restore.Plan, target, output.IsTable, cancellation);
        });
    }

    private static void Show(ProgramConsole console, RowOutput output, NamespaceRestore restore)
    {
        foreach (var step in restore.Plan.Steps)
        {
            output.Add(step.Item.Title, step.Action, step.Remark);
        }

        output.End();
        foreach (var remark in restore.Remarks())
        {
            console.WriteErrorLine(remark);
        }
    }

    private static async Task FinishAsync(
        Invocation invocation, RestorePlan plan, IRestoreTarget target, bool isText, CancellationToken cancellation)
    {
        var console = invocation.Console;
        var count = plan.Steps.Count(step => step.IsWritten);
        var objects = count == 1 ? "1 object" : $"{count} objects";
        if (invocation.Bool(YesFlag))
        {
            using var progress = new ProgressBar(console, TimeProvider.System, TimeSpan.FromSeconds(1));
            await plan.WriteAsync(progress, console.WriteErrorLine, cancellation);
        }

        foreach (var key in target.Skipped)
        {
            console.WriteErrorLine($"{VisibleText.Of(key.Span)} was written in the meantime and stays as it is");
        }

        var summary = count == 0 ? "There is nothing to restore."
            : invocation.Bool(YesFlag) ? $"restored {target.Restored} of {objects}"
            : $"{objects} can be restored. Nothing was written: use --{YesFlag} to restore.";
        (isText ? (Action<string>)console.WriteLine : console.WriteErrorLine)(summary);
        if (plan.Steps.Count(step => step.Outcome == RestoreOutcome.Refused) is > 0 and var refused)
        {
            throw new ExitException(ExitCodes.Error, $"{refused} of the objects cannot be restored");
        }
    }
}

/// <summary>
/// Opens the store that a command restores from and the one that it writes to, and runs the command's body with them.
/// They may be the same store.
/// </summary>
public delegate Task RestoreStores(
    Invocation invocation, Func<IStoreReader, IRestoreTarget, CancellationToken, Task> body);
