using Netcd.Base;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Commands.Objects;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Live;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>Lets the user change a value in an editor.</summary>
internal static class EditCommand
{
    private const string Description = """
        Opens the value of a key in $EDITOR (vi by default), and writes it back unless the key was changed in the
        meantime. The key keeps its lease.

        For objects of Kubernetes, kubectl edit is the safer way, because the API server does not check this edit.
        They are edited as YAML, or as JSON if YAML would change other data. They keep their encoding, kind, API
        version, name, namespace and UID. A change of what Kubernetes manages, such as finalizers, owners or status,
        is named before it is written. At a terminal, the command then asks.
        """;

    public static Command Create()
    {
        var command = new Command("edit <key>", "Edits the value of a key")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = RunAsync,
        };
        KindsFlag.AddTo(command.Flags);
        EncryptionFlag.AddTo(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments is not [{ Length: > 0 } argument])
        {
            throw Arguments.Bad("edit needs one key as argument");
        }

        var kinds = KindsFlag.Read(invocation);
        await using var cluster = await CommandSession.OpenReaderAsync(invocation);
        var guard = new ObjectGuard(cluster, () => kinds, EncryptionFlag.Read(invocation));
        var edit = await OpenAsync(invocation, cluster, guard, ArgumentBytes.Bytes(argument));
        var console = invocation.Console;
        if (edit.Advice is { } advice)
        {
            console.WriteErrorLine(advice);
        }

        using var file = EditedFile.Create(edit.Value.Text, edit.Value.Extension);
        var text = await file.EditAsync(console);
        var isWritten = !edit.Value.IsSame(text) && await WriteAsync(console, cluster, edit, text, file);
        file.Release();
        console.WriteLine(isWritten ? "OK" : "no changes");
        if (isWritten && edit.Value.IsObject)
        {
            console.WriteErrorLine("warning: the API server has not checked the object");
        }
    }

    private static async Task<KeyEdit> OpenAsync(
        Invocation invocation, ClusterReader cluster, ObjectGuard guard, ReadOnlyMemory<byte> key)
    {
        try
        {
            var stored = await cluster.FindAsync(key, 0, CancellationToken.None)
                ?? throw new ExitException(ExitCodes.Error, "the key does not exist");
            return await KeyEdit.OpenAsync(guard, cluster, stored, CancellationToken.None);
        }
        catch (Exception problem) when (problem is ObjectFormatException or StoreReadException)
        {
            await (problem is StoreReadException ? NodeFlag.SuggestAsync(invocation) : Task.CompletedTask);
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }

    // Returns false if there is nothing to write.
    private static async Task<bool> WriteAsync(
        ProgramConsole console, ClusterReader cluster, KeyEdit edit, string text, EditedFile file)
    {
        try
        {
            var plan = await edit.PlanAsync(text, isExact: false, CancellationToken.None);
            foreach (var line in plan.Notes.Concat(plan.Risks.Select(static risk => $"Warning: {risk}")))
            {
                console.WriteErrorLine(line);
            }

            if (plan.Risks.Count > 0 && Consent.CanAsk(console) && !Consent.Ask(console))
            {
                throw file.Kept(ExitCodes.Error, "nothing was written");
            }

            var write = new GuardedWrite(plan.Wanted.Key, edit.Present.ModRevision) { Value = plan.Wanted.Value };
            return plan.IsSame || await new KeyRestorer(cluster).TryWriteAsync(write, CancellationToken.None)
                ? !plan.IsSame
                : throw file.Kept(
                    ExitCodes.Error, "nothing was written, because somebody else changed the key in the meantime");
        }
        catch (ObjectFormatException problem)
        {
            throw file.Kept(ExitCodes.InvalidInput, $"nothing was written: {VisibleText.Of(problem.Message)}");
        }
        catch (Exception problem) when (problem is EtcdException or StoreReadException)
        {
            throw file.Kept(ExitCodes.Error, problem.Message);
        }
    }
}
