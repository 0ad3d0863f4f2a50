using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>Damage that the start repairs by itself.</summary>
internal static class RepairRules
{
    public static IEnumerable<RuleResult> SkippedSnapshots(DirectoryObservations seen)
    {
        if (seen.SkippedSnapshots.Count > 0)
        {
            yield return new Finding("damaged-snapshot", Severity.Warning, "A .snap file is damaged or unreadable.")
            {
                Evidence = seen.SkippedSnapshots,
                Consequence = seen.Started is null
                    ? "Without it, the start needs older parts of the log, which may be gone."
                    : "The start does without it, and renames it to .broken. No data is lost.",
                Next =
                [
                    new(
                        "Check the file's owner, and look for errors of the disk.",
                        $"ls -l {CommandText.Quote($"{seen.DataDirectory}/member/snap")}"),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> LostEntries(DirectoryObservations seen)
    {
        // The rule log-behind reports a readable log that is older than the database.
        if (seen.LostEntries is { } reason && !(seen.Database?.Applied.Index > seen.Log?.Last.Index))
        {
            yield return new Finding("lost-entries", Severity.Warning, "The log has lost entries.")
            {
                Evidence = [reason],
                Consequence = "netcd abstains until a leader has sent them again. Do not start Go etcd on these files: "
                    + "it would vote at once, and could elect a leader that lacks acknowledged writes.",
                Next = [new("Before you start it, check that the others accept writes.", "etcdctl doctor")],
            };
        }
    }

    public static IEnumerable<RuleResult> WrongLengths(DirectoryObservations seen)
    {
        if (seen.WrongLengths.Count > 0)
        {
            yield return new Finding("damaged-length", Severity.Warning, "The length of a log record is damaged.")
            {
                Evidence = seen.WrongLengths,
                Consequence = "The record is whole, and netcd corrects the length at its start. Go etcd would refuse "
                    + "the log, or cut it there and lose the later entries.",
                Next = [new Remedy("Start the member with netcd, and look for errors of the disk.").StartsOwn()],
            };
        }
    }

    public static IEnumerable<RuleResult> TornWrite(DirectoryObservations seen)
    {
        if (seen.HasTornWrite)
        {
            yield return new Finding("torn-write", Severity.Note, "The last write to the log is incomplete.")
            {
                Evidence = [$"The last whole entry has {seen.Log?.Last}."],
                Consequence = "After a crash that is normal, and the write was not acknowledged yet. The start cuts "
                    + "it off, and keeps a .broken copy of the file.",
                Next = [],
            };
        }
    }

    public static IEnumerable<RuleResult> RebuiltDatabase(DirectoryObservations seen)
    {
        if (seen is { Started: not null, Database: null, Log.Last.Index: > 0 and var last })
        {
            yield return new Finding("rebuilt-database", Severity.Warning, "The database is missing or empty.")
            {
                Evidence = [$"The log still has all entries, from 1 to {last}."],
                Consequence = "The start builds the database again from the log.",
                Next = [new("After the start, compare the members' data.", "etcdctl endpoint hashkv --cluster")],
            };
        }
    }
}
