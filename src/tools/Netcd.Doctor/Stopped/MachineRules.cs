using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>What stops a member although its files are sound.</summary>
internal static class MachineRules
{
    private const int EvidenceMax = 5;
    private const long SegmentBytes = 64_000_000;

    public static IEnumerable<RuleResult> Owners(DirectoryObservations seen)
    {
        if (seen.Access is { Denied.Count: > 0 } access)
        {
            var folders = Folders(seen);
            yield return new Finding(
                "wrong-owner",
                Severity.Critical,
                $"The user {access.User} has no permission to open all of these files.")
            {
                Evidence = [access.Reason, .. access.Denied.Take(EvidenceMax).Select(static one => $"{one}.")],
                Consequence = $"A member that runs as {access.User} does not start. The data is not harmed.",
                Next =
                [
                    new(
                        "Give the files to that user. If the member runs as another, name that one with --run-as.",
                        $"chown -R {CommandText.Quote(access.User)} {folders} && chmod -R u+rwX {folders}"),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> FullDisk(DirectoryObservations seen)
    {
        if (seen.FreeBytes < SegmentBytes)
        {
            yield return new Finding("disk-full", Severity.Critical, "The disk of this member is full.")
            {
                Evidence =
                [
                    $"It has {Phrases.Bytes(seen.FreeBytes.GetValueOrDefault())} free, but the next file of the log "
                    + $"needs {Phrases.Bytes(SegmentBytes)}.",
                ],
                Consequence = "The member exits when a write fails.",
                Next =
                [
                    new(
                        "Free space, or enlarge the volume. Delete nothing in the folder \"member\", or in --wal-dir.",
                        $"df -h {Folders(seen)}"),
                ],
            };
        }
    }

    private static string Folders(DirectoryObservations seen) =>
        string.Join(' ', new[] { seen.DataDirectory, seen.WalDirectory }.OfType<string>().Select(CommandText.Quote));
}
