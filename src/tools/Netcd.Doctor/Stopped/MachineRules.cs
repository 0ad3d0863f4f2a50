using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>What stops a member although its files are sound.</summary>
internal static class MachineRules
{
    public const long SegmentBytes = 64_000_000;

    private const int EvidenceMax = 5;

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

    public static IEnumerable<RuleResult> FullDisk(DirectoryObservations seen) =>
        seen.FreeBytes is < SegmentBytes and var free ? [Full("this member", free, $" {Folders(seen)}")] : [];

    /// <summary>Each of the folders is quoted, and follows a space.</summary>
    public static Finding Full(string member, long free, string folders) =>
        new("disk-full", Severity.Critical, $"The disk of {member} is full.")
        {
            Evidence =
            [
                $"It has {Phrases.Bytes(free)} free, but the next file of the log needs {Phrases.Bytes(SegmentBytes)}.",
            ],
            Consequence = "The member exits when a write fails.",
            Next =
            [
                new(
                    $"Free space on the machine of {member}, or enlarge the volume. Delete nothing in the folder "
                    + "\"member\", or in --wal-dir.",
                    $"df -h{folders}"),
            ],
        };

    private static string Folders(DirectoryObservations seen) =>
        string.Join(' ', new[] { seen.DataDirectory, seen.WalDirectory }.OfType<string>().Select(CommandText.Quote));
}
