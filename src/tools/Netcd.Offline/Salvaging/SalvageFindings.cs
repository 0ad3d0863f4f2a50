using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Doctor.Results;
using Netcd.Offline.Salvaging.Guessing;
using Netcd.Offline.Salvaging.Remains;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging;

/// <summary>Puts into words what a salvage has found, lost, and not verified.</summary>
internal static class SalvageFindings
{
    private const int KeysShown = 5;

    internal static void AddBeforeReplay(MemberRemains remains, StateCopy copy, SalvageNotes notes)
    {
        var state = copy.State;
        notes.Unverified.AddRange(state.Doubts);
        if (copy.Gaps.Count > 0)
        {
            var revisions = SalvageNotes.Ranges(copy.Gaps.ConvertAll(static gap => gap.Shown()));
            notes.Losses.Add(
                $"The database has lost its records of these revisions: {revisions}. "
                + (copy.Filled > 0 ? $"Other pages had copies of {Phrases.Count(copy.Filled, "record")}. " : "")
                + "Keys that only they had cannot be named, unless the log has them.");
        }

        if (copy.Suspects.Count > 0)
        {
            var revisions = copy.Suspects.Keys.Order().Select(static key => ($"{key.Main}", $"{key.Main}")).ToList();
            notes.Losses.Add($"The values of these revisions are or look damaged: {SalvageNotes.Ranges(revisions)}.");
        }

        if (state.HasHiddenDamage)
        {
            notes.Losses.Add("The records do not match their checksum, and nothing shows which are wrong or missing.");
        }
        else if (!copy.AreRecordsChecked || !state.HasChecksum)
        {
            notes.Unverified.Add(state.Seal is null
                ? "No checksum covers the keys, leases and users that come from the database, so a changed bit in "
                    + "them goes unnoticed. etcd stores none."
                : !state.HasChecksum
                ? "The checksums of the database began with data of etcd or of a restore, and no other member has "
                    + "confirmed that. A bit that had changed before goes unnoticed."
                : "The checksum of the database covers all records at once, so the remaining ones cannot be checked.");
        }

        if (remains.BackupDoubt is { } doubt && copy.Filled > 0 && !state.Doubts.Contains(doubt))
        {
            notes.Unverified.Add(doubt);
        }

        if (remains.HasOddIndex || (state.Pages is not null && state.Buckets.Damaged.Contains(BucketId.Meta)))
        {
            notes.Unverified.Add("The database's note of its last log entry may be damaged.");
        }

        if (copy.LacksUsers)
        {
            notes.Losses.Add(copy.UserSource is { } source
                ? $"The users and roles are damaged. Those of entry {source.Index} in {source.Name} are used."
                : "Users and roles may be missing or damaged. Check them.");
        }

        AddEnd(remains, state, notes);
    }

    internal static void AddAfterReplay(MemberRemains remains, StateCopy copy, SalvageReplay replay, SalvageNotes notes)
    {
        if (copy.LacksLeases)
        {
            notes.Losses.Add("Leases without keys may be missing, and others may have a wrong time to live.");
        }

        if (replay.Guess?.Leases.Assumed is > 0 and var assumed)
        {
            notes.Losses.Add(
                $"{assumed} of the leases are known only from their keys. If no file has their time to live, they get "
                + $"{GuessedLeases.TtlSeconds} seconds.");
        }

        notes.Damage.AddRange(remains.ReadFailures.Concat(remains.Problems)
            .Concat(remains.States.SelectMany(ProblemsOf)).Distinct(StringComparer.Ordinal));
    }

    private static void AddEnd(MemberRemains remains, FoundState state, SalvageNotes notes)
    {
        var (log, last) = (remains.Log, LogIndex.Max(remains.Last, state.Index));
        var reason = log switch
        {
            { Runs.Count: 0, Metadata.IsEmpty: true } => $"There is no log in {remains.Layout.Wal}",
            _ when last > log.Last => "The log ends before the database does",
            { IsEndLost: true } when log.LastReadable < remains.Last => "The end of the log is damaged",
            { OddEnd: { } odd } => $"The log may have been longer: {odd}",
            { EndsWithBlock: true } =>
                "The log ends just where a block of the disk does, so later blocks may be zeroed",
            _ => null,
        };
        if (reason is not null)
        {
            notes.Unverified.Add($"{reason}. Writes after entry {last} may be lost.");
        }
    }

    private static IEnumerable<string> ProblemsOf(FoundState state)
    {
        var damaged = state.Buckets.Damaged.Order().Select(static id => Encoding.ASCII.GetString(Buckets.NameOf(id)));
        List<string> problems = [.. state.Surveyed?.Problems ?? []];
        foreach (var (revision, record) in state.Surveyed?.Suspects.Take(KeysShown) ?? [])
        {
            var verdict = record.Checksum is null ? "looks damaged" : "is damaged";
            problems.Add($"the value of {GoText.Quote(record.Key)} at revision {revision.Main} {verdict}");
        }

        if (state.HasHiddenDamage)
        {
            problems.Add("the records do not match their checksum");
        }

        if (damaged.Any())
        {
            problems.Add($"there is damage in the buckets {string.Join(", ", damaged)}");
        }

        return problems.Select(problem => $"{state.Pages?.File.Path}: {problem}");
    }
}
