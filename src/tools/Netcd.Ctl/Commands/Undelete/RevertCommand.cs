using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Commands.Objects;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Session;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Live.Reverting;

namespace Netcd.Ctl.Commands.Undelete;

/// <summary>Gives keys the values that they had at a revision, or in a backup.</summary>
internal sealed class RevertCommand(Invocation invocation, RevertOptions options, KeyRestorer target)
{
    public const string RevisionFlag = "rev";
    public const string PrefixFlag = "prefix";
    public const string DeleteFlag = "delete-new";

    private const string ShownFlag = "shown-at";
    private const string SecretsFlag = "show-secrets";

    private const string Description = """
        Gives a key the value that it had at --rev, or in the backup of --from. That is a new write, so watchers see it,
        and it can be reverted too. Deleted keys come back as with undelete. New keys stay, unless you give
        --delete-new.

        The command shows the difference first, and then asks, or prints the command that writes it. It writes only
        keys that have not changed since the difference was shown.

        A key keeps its present lease, or gets its earlier one back. It is left out if that lease has ended, and with
        --prefix if it has or had any. Objects of Kubernetes keep what the cluster manages: their UID, finalizers,
        owners and status. Those that it keeps up to date, or whose earlier content may harm it, are left out.
        --all writes what is left out, and takes the lease from a key that had none.
        """;

    private ProgramConsole Console => invocation.Console;

    public static Command Create()
    {
        var command = new Command("revert [options] <key>", "Gives keys their values of an earlier revision")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = RunAsync,
        };
        command.Flags.Int64(RevisionFlag, 0, "the revision whose values the keys get; history lists those of a key");
        command.Flags.Bool(PrefixFlag, false, "revert all keys that start with the given key");
        command.Flags.Bool(Consent.Flag, false, "write the keys without asking");
        command.Flags.Int64(ShownFlag, 0, "write only keys that have not changed since this revision of the cluster");
        command.Flags.Bool(DeleteFlag, false, "delete the keys that did not exist then");
        command.Flags.Bool(SecretsFlag, false, "show passwords and other secrets in the difference");
        command.Flags.Bool(
            RemadeObjects.AllFlag, false,
            "also write keys with leases, and objects that Kubernetes keeps up to date or that may harm it");
        KindsFlag.AddTo(command.Flags);
        EncryptionFlag.AddTo(command.Flags);
        return StoreFlags.AddTo(command);
    }

    private static Task RunAsync(Invocation invocation)
    {
        var isPrefix = invocation.Bool(PrefixFlag);
        if (invocation.Arguments.Count != 1 || (invocation.Arguments[0].Length == 0 && !isPrefix))
        {
            throw Arguments.Bad("revert needs one key as argument");
        }

        if (Array.Find([RevisionFlag, ShownFlag], one => invocation.Changed(one) && invocation.Number(one) <= 0)
            is { } flag)
        {
            throw Arguments.Bad($"--{flag} must be a revision, from 1 on");
        }

        if (!invocation.Changed(RevisionFlag) && !RestoreRun.HasSource(invocation))
        {
            throw Arguments.Bad(
                $"revert needs --{RevisionFlag} or --{StoreFlags.From}. etcdctl history lists the revisions of a key");
        }

        var key = ArgumentBytes.Bytes(invocation.Arguments[0]);
        var span = isPrefix ? KeySpan.Prefix(key) : KeySpan.Single(key);
        var options = new RevertOptions(span, () => KindsFlag.Read(invocation))
        {
            Revision = invocation.Number(RevisionFlag),
            ShownRevision = invocation.Number(ShownFlag),
            IsFromBackup = RestoreRun.HasSource(invocation),
            IsAll = invocation.Bool(RemadeObjects.AllFlag),
            DeletionsMax = invocation.Bool(DeleteFlag) ? int.MaxValue : 0,
        };

        // The file of the keys is known only after the connection, which --node may have supplied.
        return RestoreRun.RunAsync(
            invocation,
            (source, target, cancellation) =>
                new RevertCommand(invocation, options with { Encryption = EncryptionFlag.Read(invocation) }, target)
                    .RevertAsync(source, cancellation),
            revision => RestoreRun.Repeated(
                invocation, revision, invocation.Changed(ShownFlag) ? [ShownFlag, Consent.Flag] : []));
    }

    private static string Count(long keys) => keys == 1 ? "1 key" : $"{keys} keys";

    private async Task RevertAsync(IStoreReader source, CancellationToken cancellation)
    {
        var plan = await Reversion.PlanAsync(source, target, options, cancellation);
        if (plan.HasMore)
        {
            throw new StoreReadException(
                $"the keys that differ have over {options.BytesMax >> 20} MiB. Revert longer prefixes, one by one");
        }

        Show(plan);
        var planned = plan.Steps.Count(static step => step.IsWritten);
        if (planned == 0)
        {
            var isSame = plan is { Steps: [], Notes: [], NewKeys: 0 };
            Console.WriteLine(
                isSame ? $"No key differs from revision {plan.Revision}." : "No key would be written.");
        }
        else if (invocation.Bool(Consent.Flag) || Consent.Ask(Console))
        {
            await WriteAsync(plan, planned, cancellation);
        }
        else
        {
            Console.Instruct(
                $"{Count(planned)} can be reverted to revision {plan.Revision}. Nothing was written. This command "
                + "writes those that have not changed by then:",
                Again(plan));
        }

        if (plan.Refused + target.Skipped.Count is > 0 and var left)
        {
            throw new ExitException(ExitCodes.Error, $"{Count(left)} cannot be reverted");
        }
    }

    private void Show(Reversion plan)
    {
        var kinds = options.Kinds();
        foreach (var step in plan.Steps)
        {
            var notes = step.Notes.Count == 0 ? "" : $" ({string.Join("; ", step.Notes)})";
            Console.WriteLine($"{step.Word} {VisibleText.Of(step.Key.Span)}{VisibleText.Of(notes)}");
            foreach (var line in step.IsWritten ? step.Lines(kinds, invocation.Bool(SecretsFlag)) : [])
            {
                Console.WriteLine($"    {line}");
            }
        }

        if (plan.NewKeys > 0)
        {
            Console.WriteLine(
                $"keep {Count(plan.NewKeys)} that did not exist at revision {plan.Revision}, such as "
                + $"{VisibleText.Of(plan.FirstNewKey.Span)} (--{DeleteFlag} deletes such keys)");
        }

        Console.Flush();
        foreach (var note in plan.Notes)
        {
            Console.WriteErrorLine(note);
        }
    }

    private async Task WriteAsync(Reversion plan, int planned, CancellationToken cancellation)
    {
        var shownNotes = plan.Notes.Count;
        using (var progress = new ProgressBar(Console, TimeProvider.System, TimeSpan.FromSeconds(1)))
        {
            await plan.WriteAsync(progress, cancellation);
        }

        foreach (var line in plan.Notes.Skip(shownNotes).Concat(target.Skipped.Select(static key =>
            $"{VisibleText.Of(key.Span)} has changed since the difference was shown, and stays as it is")))
        {
            Console.WriteErrorLine(line);
        }

        Console.WriteLine(
            $"reverted {target.Restored} of {Count(planned)}; the state before is at revision {plan.ShownRevision}");
    }

    private string Again(Reversion plan)
    {
        var line = RestoreRun.Repeated(invocation, plan.Revision, ShownFlag, Consent.Flag)
            .Flag($"--{ShownFlag}", plan.ShownRevision).Flags([$"--{Consent.Flag}"]);

        // It is null only for a zero byte, which no argument has.
        return ConnectionFlags.Read(invocation).For(target.ClusterId).Etcdctl(line.Text()!);
    }
}
