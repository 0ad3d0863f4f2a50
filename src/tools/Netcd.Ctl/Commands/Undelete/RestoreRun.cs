using Netcd.Backup.Stores;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Commands;
using Netcd.Commands.Files;
using Netcd.Commands.Objects;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Session;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.WebConsole.Sources;

namespace Netcd.Ctl.Commands.Undelete;

/// <summary>
/// Runs a command that writes keys into the cluster, from a backup or from the cluster's own history.
/// </summary>
internal static class RestoreRun
{
    public static bool HasSource(Invocation invocation) => invocation.Changed(StoreFlags.From);

    /// <summary>Refuses flags that select a part of a backup if no backup is named.</summary>
    public static void RequireSourceOfFlags(Invocation invocation)
    {
        if (!HasSource(invocation)
            && invocation.Command.PersistentFlags.Shown.FirstOrDefault(flag => flag.IsChanged) is { } lone)
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{lone.Name} needs --{StoreFlags.From}");
        }
    }

    /// <summary>Returns the command with its key and its own flags, for the same state of its source.</summary>
    /// <param name="invocation">The command.</param>
    /// <param name="revision">The revision that it has read, because "10m ago" moves on; 0 for no single one.</param>
    /// <param name="without">The flags to leave out.</param>
    public static ShellLine Repeated(Invocation invocation, long revision, params string[] without)
    {
        // A continuous backup grows, and may get a gap, so its moment is named too.
        var isOpen = HasSource(invocation) && BackupStores.IsBackup(invocation.Text(StoreFlags.From))
            && !invocation.Changed(BackupFlags.Revision) && !invocation.Changed(BackupFlags.Time);
        return Line(
                invocation, invocation.Command.Name,
                name => !without.Contains(name) && (revision == 0 || name != RevertCommand.RevisionFlag))
            .Flag($"--{RevertCommand.RevisionFlag}", revision).Flag($"--{BackupFlags.Revision}", isOpen ? revision : 0);
    }

    /// <summary>A <see cref="RestoreStores"/> for a command with the flags of <see cref="StoreFlags"/>.</summary>
    public static Task RunAsync(Invocation invocation, Func<IStoreReader, KeyRestorer, CancellationToken, Task> body) =>
        RunAsync(invocation, body, rest: null);

    /// <summary>The same for a command with a key. If it ends early, it says what it has written.</summary>
    /// <param name="invocation">The command.</param>
    /// <param name="body">Gets the source and the cluster.</param>
    /// <param name="rest">Gets the revision that is read, and returns the command that writes the other keys.</param>
    public static async Task RunAsync(
        Invocation invocation, Func<IStoreReader, KeyRestorer, CancellationToken, Task> body,
        Func<long, ShellLine>? rest)
    {
        RequireSourceOfFlags(invocation);
        await using var cluster = await CommandSession.OpenReaderAsync(invocation);
        var target = new KeyRestorer(cluster);
        await InspectionRun.RunAsync(
            invocation,
            HasSource(invocation) ? StoreFlags.OpenStoreAsync : _ => ValueTask.FromResult<IStoreReader>(cluster),
            async (source, cancellation) =>
            {
                var revision = invocation.Number(RevertCommand.RevisionFlag);
                revision = revision == 0 && HasSource(invocation)
                    ? (await source.GetStateAsync(cancellation)).Revision
                    : revision;
                try
                {
                    await body(source, target, cancellation);
                }
                catch (Exception problem) when (problem is OperationCanceledException
                    || (problem is StoreReadException or BrokenPipeException && target.Tally.HasBegun))
                {
                    invocation.Console.WriteErrorLine(
                        $"{(problem is OperationCanceledException ? "Interrupted" : "Stopped early")}. {target.Tally}");
                    Advise(invocation, target, revision, rest);
                    throw;
                }
            });
    }

    private static ShellLine Line(Invocation invocation, string command, Func<string, bool> isRepeated) =>
        new ShellLine(command).Argument(ArgumentBytes.Bytes(invocation.Arguments[0])).Flags(
            invocation.Command.Flags.Shown.Concat(invocation.Command.PersistentFlags.Shown)
                .Where(flag => flag.IsChanged && isRepeated(flag.Name))
                .Select(static flag => flag.Text == "true" && flag.Value is BoolValue ? $"--{flag.Name}"
                    : $"--{flag.Name}={(flag.Value is ListValue list ? string.Join(',', list.Values) : flag.Text)}"));

    private static void Advise(Invocation invocation, KeyRestorer target, long revision, Func<long, ShellLine>? rest)
    {
        var (console, tally) = (invocation.Console, target.Tally);
        if (tally.IsEmpty)
        {
            return;
        }

        if (rest is null)
        {
            var moment = invocation.Changed(BackupFlags.Time) ? $", with --rev={revision}" : "";
            console.WriteErrorLine(
                $"They are the first objects that the plan restores. To go on, run the command again{moment}. To undo "
                + "it, delete those objects with kubectl.");
            return;
        }

        // A text is null only for a zero byte, which no argument has.
        var commands = ConnectionFlags.Read(invocation).For(target.ClusterId);
        void Print(string purpose, ShellLine line) =>
            console.WriteErrorLine($"{purpose}:\n  {commands.Etcdctl(line.Text()!)}");
        Print("To go on", rest(revision));
        if (tally.HasOthers)
        {
            var undo = Line(
                invocation, "revert",
                static name => name is RevertCommand.PrefixFlag or RemadeObjects.AllFlag or KindsFlag.Name
                    or EncryptionFlag.Name);
            Print(
                $"To see how to undo it, until revision {tally.RevisionBefore} is compacted",
                undo.Flag($"--{RevertCommand.RevisionFlag}", tally.RevisionBefore)
                    .Flags(tally.HasCreatedOthers ? [$"--{RevertCommand.DeleteFlag}"] : []));
        }

        if (tally.HasCreatedObjects)
        {
            Print(
                "To undo the restore of objects, delete them with kubectl. This lists all that are new, with a +",
                Line(invocation, "diff", static _ => false).Flags([$"--rev={tally.RevisionBefore}..", "--keys-only"]));
        }
    }
}
