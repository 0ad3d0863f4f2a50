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

    /// <summary>Returns the command with its key and its own flags, except some.</summary>
    public static ShellLine Repeated(Invocation invocation, params string[] without) =>
        Line(invocation, invocation.Command.Name, name => !without.Contains(name));

    /// <summary>A <see cref="RestoreStores"/> for a command with the flags of <see cref="StoreFlags"/>.</summary>
    public static Task RunAsync(Invocation invocation, Func<IStoreReader, KeyRestorer, CancellationToken, Task> body) =>
        RunAsync(invocation, body, rest: null);

    /// <summary>The same for a command with a key. If it ends early, it says what it has written.</summary>
    /// <param name="invocation">The command.</param>
    /// <param name="body">Gets the source and the cluster.</param>
    /// <param name="rest">Returns the command that writes the other keys; null if this one has no key.</param>
    public static async Task RunAsync(
        Invocation invocation, Func<IStoreReader, KeyRestorer, CancellationToken, Task> body, Func<ShellLine>? rest)
    {
        RequireSourceOfFlags(invocation);
        await using var cluster = await CommandSession.OpenReaderAsync(invocation);
        var target = new KeyRestorer(cluster);
        await InspectionRun.RunAsync(
            invocation,
            HasSource(invocation) ? StoreFlags.OpenStoreAsync : _ => ValueTask.FromResult<IStoreReader>(cluster),
            async (source, cancellation) =>
            {
                try
                {
                    await body(source, target, cancellation);
                }
                catch (Exception problem) when (problem is OperationCanceledException
                    || (problem is StoreReadException && target.Tally.HasBegun))
                {
                    invocation.Console.Flush();
                    invocation.Console.WriteErrorLine(
                        $"{(problem is OperationCanceledException ? "Interrupted" : "Stopped early")}. {target.Tally}");
                    Advise(invocation, target, rest);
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

    private static void Advise(Invocation invocation, KeyRestorer target, Func<ShellLine>? rest)
    {
        var (console, tally) = (invocation.Console, target.Tally);
        if (tally.IsEmpty)
        {
            return;
        }

        if (rest is null)
        {
            console.WriteErrorLine(
                "They are the first objects that the plan restores. To go on, run the same command again. To undo "
                + "it, delete those objects with kubectl.");
            return;
        }

        var undo = Line(
                invocation, "revert",
                static name => name is RevertCommand.PrefixFlag or RemadeObjects.AllFlag or KindsFlag.Name
                    or EncryptionFlag.Name)
            .Flag($"--{RevertCommand.RevisionFlag}", tally.RevisionBefore)
            .Flags(tally.HasCreated ? [$"--{RevertCommand.DeleteFlag}"] : []);
        var commands = ConnectionFlags.Read(invocation).For(target.ClusterId);

        // A text is null only for a zero byte, which no argument has.
        console.WriteErrorLine($"To go on:\n  {commands.Etcdctl(rest().Text()!)}");
        console.WriteErrorLine(
            $"To see how to undo it, until revision {tally.RevisionBefore} is compacted:\n"
            + $"  {commands.Etcdctl(undo.Text()!)}");
    }
}
