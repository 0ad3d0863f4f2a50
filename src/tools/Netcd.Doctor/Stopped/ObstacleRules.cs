using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>Explains what prevents a start. Whether something does was decided by the start itself.</summary>
internal static class ObstacleRules
{
    private const int EvidenceMax = 5;
    private const string NoStart = "The member does not start.";
    private const string NotExamined = "No member's data was examined.";

    public static IEnumerable<RuleResult> Obstacles(DirectoryObservations seen) =>
        seen.Obstacles.Select(obstacle => obstacle.Kind switch
        {
            ObstacleKind.LogBehind => LogBehind(seen, obstacle),
            ObstacleKind.Outdated => Outdated(seen, obstacle),
            _ => Explain(seen, obstacle),
        });

    /// <summary>Damage that the start does not come across.</summary>
    public static IEnumerable<RuleResult> DamagedPages(DirectoryObservations seen)
    {
        if (seen.DatabaseProblems is { Count: > 0 } problems
            && !seen.Obstacles.Any(static one => one.Kind == ObstacleKind.DamagedDatabase))
        {
            yield return DamagedDatabase(
                seen, problems, "etcd may give wrong answers or exit. netcd refuses what it finds damaged.");
        }
    }

    private static Finding LogBehind(DirectoryObservations seen, StartObstacle obstacle) =>
        new("log-behind", Severity.Critical, "The log is older than the database.")
        {
            Evidence = [obstacle.Message],
            Consequence = "netcd does not start. etcd does, but skips new entries up to that index.",
            Next = [DirectoryAdvice.Restore("Restore the database", DirectoryAdvice.DatabasePath(seen), seen)],
        };

    private static Finding Outdated(DirectoryObservations seen, StartObstacle obstacle) =>
        new("lost-entries", Severity.Critical, "The data directory is outdated, or was emptied before its last start.")
        {
            Evidence = [obstacle.Message],
            Consequence = "A member that has lost its data cannot take its old place again.",
            Next =
            [
                new("If the data is elsewhere, mount it, and try again.", DirectoryAdvice.Etcdutl("doctor", seen)),
                .. DirectoryAdvice.ThroughOthers(seen, "If it is lost, and"),
            ],
        };

    private static Finding Explain(DirectoryObservations seen, StartObstacle obstacle)
    {
        Finding Critical(string rule, string summary, string consequence, params Remedy[] next) =>
            new(rule, Severity.Critical, summary)
            {
                Evidence = [obstacle.Message], Consequence = consequence, Next = next,
            };

        var again = DirectoryAdvice.Etcdutl("doctor", seen);
        return obstacle.Kind switch
        {
            ObstacleKind.NoData or ObstacleKind.File => Critical(
                "not-a-data-directory", "This is not a data directory.", NotExamined, Elsewhere(seen, obstacle.Kind)),
            ObstacleKind.UnfinishedRestore => Critical(
                "unfinished-restore", "A restore into this directory was not finished.", NoStart,
                new Remedy(
                    "Unless the restore still runs, delete its folder. Then restore again.",
                    $"rm -r {CommandText.Quote($"{seen.DataDirectory}/member.restoring")}")),
            ObstacleKind.UnfinishedRecovery => Critical(
                "unfinished-recovery", "A recovery of this member was not finished.", NoStart,
                new Remedy("Unless it still runs, run it again.", DirectoryAdvice.Etcdutl("recover", seen))),
            ObstacleKind.InUse => Critical(
                "in-use", "A running member or another program uses this directory.", NotExamined,
                new("Ask the running cluster instead.", "etcdctl doctor"),
                new(
                    "If no member answers, find the process that holds the lock.",
                    $"lslocks | grep -F {DirectoryAdvice.DatabasePath(seen)}"),
                new Remedy("Or stop the member, and try again.", again).StopsOwn()),
            ObstacleKind.Unreadable => Critical(
                "unreadable", "A file or folder cannot be read.", "The data may be intact, so do not delete it.",
                new("Check the owners, the modes and the disk.", $"ls -lR {CommandText.Quote(seen.DataDirectory)}"),
                new("Try again as the user that the member runs as.", again)),
            ObstacleKind.MissingLog when IsEmpty(seen) => Emptied(seen, obstacle),
            ObstacleKind.MissingLog => Critical(
                "missing-log", "The write-ahead log is missing.", NoStart,
                [
                    new("If the log is elsewhere, mount its disk and name its directory.",
                        DirectoryAdvice.Etcdutl("doctor", seen with { WalDirectory = "WAL_DIRECTORY" })),
                    .. DirectoryAdvice.RecoverFromLog(seen, "If it is lost"),
                ]),
            ObstacleKind.MisplacedLog => Critical(
                "misplaced-log", "The write-ahead log is not in --wal-dir, but in the data directory.", NoStart,
                new("If the member has this --wal-dir, check that its disk is mounted.", again),
                new("Otherwise omit the flag.", DirectoryAdvice.Etcdutl("doctor", seen with { WalDirectory = null }))),
            ObstacleKind.DamagedLog => Critical(
                "damaged-log", "The write-ahead log is damaged or incomplete.", NoStart,
                DirectoryAdvice.RecoverFromLog(seen, "If you have no sound copy of it")),
            ObstacleKind.MissingDatabase => Critical(
                "missing-database", "The database is missing, empty or outdated.", NoStart,
                [.. SelfRepair(seen), .. DirectoryAdvice.Recover(seen)]),
            ObstacleKind.DamagedDatabase => DamagedDatabase(
                seen, seen.DatabaseProblems is { Count: > 0 } found ? found : [obstacle.Message], NoStart),
            ObstacleKind.V2Keys => Critical(
                "v2-keys", "Clients wrote keys with the version 2 API, which netcd does not serve.",
                "netcd refuses to start, so that these keys are not lost unnoticed.",
                new(
                    "If you need them, start etcd again, and copy them with the etcdctl of Go's etcd 3.4 or 3.5.",
                    "ETCDCTL_API=2 etcdctl ls --recursive /"),
                new("To discard them for good, start netcd with --v2-deprecation=write-only-skip-check.")),
            ObstacleKind.V2Proxy => Critical(
                "v2-proxy", "This directory belongs to a version 2 proxy.", "netcd has no such proxy.",
                new Remedy("Replace the proxy with a gateway.", "etcd gateway start --endpoints=ENDPOINTS")),
            ObstacleKind.TooNew => Critical(
                "too-new", "A newer release wrote this data.", "netcd refuses to start. The data is not damaged.",
                new Remedy(
                    "Start that release again, and lower the cluster version one release at a time.",
                    DirectoryAdvice.Etcdctl("downgrade enable VERSION", seen))),
            _ => Critical("refused", "The start refuses these files.", NoStart,
                DirectoryAdvice.RecoverFromLog(seen, "If you have no sound copy of them")),
        };
    }

    internal static bool IsEmpty(DirectoryObservations seen) =>
        seen.Database is not { Applied.Index: > 0 } && seen.DatabaseProblems is not [_, ..];

    private static Finding Emptied(DirectoryObservations seen, StartObstacle obstacle) => new(
        "emptied", Severity.Critical, "The data directory has no data: it was emptied, or its disk is not mounted.")
    {
        Evidence = [obstacle.Message],
        Consequence = "A member that has lost its data cannot take its old place again.",
        Next =
        [
            new("If the data is elsewhere, mount its disk, and try again.", DirectoryAdvice.Etcdutl("doctor", seen)),
            .. DirectoryAdvice.RecoverFromLog(seen, "If it is lost", hasData: false),
        ],
    };

    private static Remedy[] SelfRepair(DirectoryObservations seen) =>
        seen.Members.Count == 1 || seen.Obstacles.Any(static one => one.Kind == ObstacleKind.DamagedLog)
            ? []
            :
            [
                new Remedy(
                    "If two other members are sound and one of them runs netcd, start this one with netcd. It goes "
                    + "into quarantine, and repairs the database by itself.").StartsOwn(),
            ];

    private static Finding DamagedDatabase(
        DirectoryObservations seen, IReadOnlyList<string> problems, string consequence) =>
        new("damaged-database", Severity.Critical, "The database is damaged.")
        {
            Evidence = problems.Count <= EvidenceMax
                ? problems
                : [.. problems.Take(EvidenceMax), $"The check found {Phrases.Number(problems.Count)} problems in all."],
            Consequence = consequence,
            Next = [.. SelfRepair(seen), .. DirectoryAdvice.RecoverFromDatabase(seen)],
        };

    private static Remedy[] Elsewhere(DirectoryObservations seen, ObstacleKind kind)
    {
        var path = CommandText.Quote(seen.DataDirectory);
        return seen.NearbyDirectories switch
        {
            [] when kind == ObstacleKind.File =>
            [
                new("If this is a backup, check it.", $"etcdutl check db {path}"),
                DirectoryAdvice.Restore("If you need a member with its data, restore it", path, seen),
            ],
            [] =>
            [
                new(
                    "Give the value of the member's --data-dir, and check that its disk is mounted.",
                    "etcdutl doctor --data-dir=DIRECTORY"),
            ],
            var nearby =>
            [
                .. nearby.Select(directory => new Remedy(
                    "Give the directory that contains the folder \"member\".",
                    DirectoryAdvice.Etcdutl("doctor", seen with { DataDirectory = directory }))),
            ],
        };
    }
}
