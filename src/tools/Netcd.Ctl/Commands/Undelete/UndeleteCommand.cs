using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Commands.Objects;
using Netcd.Ctl.Session;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Live;

namespace Netcd.Ctl.Commands.Undelete;

/// <summary>Restores deleted keys from a backup, or from the history that compaction has left.</summary>
internal sealed class UndeleteCommand(Invocation invocation, IStoreReader source, KeyRestorer target, KeySpan span)
{
    private const string RevisionFlag = "rev";

    private const string Description = """
        Restores a deleted key with its last value, as long as the revision before the deletion is not compacted.
        With --from, it restores the keys that a backup has or had, and the cluster lacks. With --rev,
        --to-revision or --to-time, only the keys of that moment count, with the values that they had then.

        Without --yes, the command only shows what it would restore. It never overwrites a key that exists.
        A key gets its lease back if that still runs. Otherwise it stays until it is deleted, and a lock would block
        for good. So the keys of locks, and with --prefix all keys that had a lease, come back only with --all.

        Objects of Kubernetes come back as they were before their deletion began, and after their owners.
        Those that the cluster does not need or that may harm it are left out, unless you give --all.
        For a whole namespace, use k8s restore.
        """;

    private readonly bool _writes = invocation.Bool("yes");
    private readonly long _revision = invocation.Number(RevisionFlag);
    private long _found;
    private long _leases;

    public static Command Create()
    {
        var command = new Command("undelete [options] <key>", "Restores deleted keys")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = RunAsync,
        };
        command.Flags.Bool("prefix", false, "restore all deleted keys that start with the given key");
        command.Flags.Bool("yes", false, "write the keys; without it, they are only shown");
        command.Flags.Int64(RevisionFlag, 0, "restore the keys as they were at this revision (0: their last values)");
        KindsFlag.AddTo(command.Flags);
        EncryptionFlag.AddTo(command.Flags);
        command.Flags.Bool(
            RemadeObjects.AllFlag, false,
            "also restore keys that had a lease, and objects that Kubernetes does not need or that may harm it");
        return StoreFlags.AddTo(command);
    }

    private static Task RunAsync(Invocation invocation)
    {
        var isPrefix = invocation.Bool("prefix");
        if (invocation.Arguments.Count != 1 || (invocation.Arguments[0].Length == 0 && !isPrefix))
        {
            throw Arguments.Bad("undelete needs one key as argument");
        }

        if (invocation.Number(RevisionFlag) < 0)
        {
            throw Arguments.Bad($"--{RevisionFlag} must not be negative");
        }

        var key = ArgumentBytes.Bytes(invocation.Arguments[0]);
        var span = isPrefix ? KeySpan.Prefix(key) : KeySpan.Single(key);
        return RestoreRun.RunAsync(
            invocation,
            (source, target, cancellation) =>
                new UndeleteCommand(invocation, source, target, span).RestoreAsync(cancellation),
            revision => RestoreRun.Repeated(invocation, invocation.Changed(BackupFlags.Time) ? revision : 0));
    }

    private static string Count(long keys) => keys == 1 ? "1 key" : $"{keys} keys";

    private async Task RestoreAsync(CancellationToken cancellation)
    {
        var state = await source.GetStateAsync(cancellation);
        state = _revision == 0 ? state : state with { Revision = _revision };
        var guard = new ObjectGuard(target.Reader, () => KindsFlag.Read(invocation), EncryptionFlag.Read(invocation));
        var objects = new DeletedObjects(source, target, guard, invocation.Console.WriteErrorLine);
        var hasMoment = _revision > 0 || invocation.Changed(BackupFlags.Revision)
            || invocation.Changed(BackupFlags.Time);
        var undeletion = new Undeletion(source, target, span, objects)
        {
            Writes = _writes,
            IsFromBackup = RestoreRun.HasSource(invocation),
            IsOneMoment = hasMoment,
            IsAll = invocation.Bool(RemadeObjects.AllFlag),
        };
        await foreach (var restored in undeletion.RunAsync(state, cancellation))
        {
            Show(restored);
        }

        if (undeletion.LeaseNote is { } note)
        {
            invocation.Console.WriteErrorLine($"{note}.");
        }

        if (_found == 0)
        {
            throw new StoreReadException(
                undeletion.HasObjects || undeletion.LeaseNote is not null
                    ? "no key can be restored"
                    : await ReasonAsync(state, cancellation));
        }

        if (_writes)
        {
            target.Tally.Planned = _found;
            using var progress = new ProgressBar(invocation.Console, TimeProvider.System, TimeSpan.FromSeconds(1));
            await objects.WriteAsync(progress, cancellation);
        }

        Summarize();
        if (!span.IsSingle && !hasMoment && source.UnreadParts() is { Length: > 0 } parts)
        {
            invocation.Console.WriteErrorLine(parts.TrimStart());
        }

        if (objects.Refused > 0)
        {
            throw new ExitException(ExitCodes.Error, $"{Count(objects.Refused)} cannot be restored");
        }
    }

    private void Show(RestoredKey restored)
    {
        var (key, deletedAt, _, notes) = restored;
        _found++;
        _leases += restored.LosesLease ? 1 : 0;
        invocation.Console.WriteLine(
            $"{VisibleText.Of(key.Key.Span)} ({HumanBytes.Format((ulong)key.Value.Length)}, "
            + (deletedAt == 0 ? $"written at revision {key.ModRevision}" : $"deleted at revision {deletedAt}")
            + $"{(key.Lease == 0 ? "" : ", had a lease")}{string.Concat(notes.Select(note => $"; {note}"))})");
    }

    private void Summarize()
    {
        foreach (var key in target.Skipped)
        {
            invocation.Console.WriteErrorLine(
                $"{VisibleText.Of(key.Span)} was written in the meantime and stays as it is");
        }

        var note = _leases == 0 ? "" : $"; {_leases} of them without the lease that they had";
        invocation.Console.WriteLine(
            _writes
                ? $"restored {target.Restored} of {Count(_found)}{note}"
                : $"{Count(_found)} can be restored{note}. Nothing was written: use --yes to restore.");
    }

    private async Task<string> ReasonAsync(StoreSummary state, CancellationToken cancellation) =>
        span.IsSingle && await target.Reader.FindAsync(span.Start, 0, cancellation) is not null ? "the key exists"
        : _revision > 0 ? $"revision {_revision} has no such key that the cluster lacks"
        : RestoreRun.HasSource(invocation) ?
            $"{source.Name} has no such key that the cluster lacks"
            + (source.EarlierParts.Count == 0
                ? ""
                : $" in revisions {Math.Max(state.CompactRevision, 1)} to {state.Revision}{source.UnreadParts()}")
        : target.Reader.UnconfirmedHistories > 0 ? "no deleted key was found, but the history may be incomplete"
        : state.CompactRevision == 0 ? "no key was deleted"
        : $"no key was deleted since revision {state.CompactRevision}; older revisions have been compacted";
}
