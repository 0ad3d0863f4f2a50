using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>Commands and steps that several rules about a data directory recommend.</summary>
internal static class DirectoryAdvice
{
    public static string DatabasePath(DirectoryObservations seen) =>
        CommandText.Quote($"{seen.DataDirectory}/member/snap/db");

    /// <summary>Returns a command of <c>etcdutl</c> with the flags that name the files.</summary>
    public static string Etcdutl(string command, DirectoryObservations seen) =>
        $"etcdutl {command} --data-dir={CommandText.Quote(seen.DataDirectory)}"
        + (seen.WalDirectory is { } wal ? $" --wal-dir={CommandText.Quote(wal)}" : "");

    /// <summary>The steps after a member's files have become useless.</summary>
    public static Remedy[] Recover(DirectoryObservations seen) => IsOnlyMember(seen)
        ? [Restore("This is the only member, so restore a backup", "BACKUP", seen)]
        : [.. ThroughOthers(seen, "If"), Restore("Only if no member has its data, restore a backup", "BACKUP", seen)];

    /// <summary>The steps after the database has become useless. A complete log has more than any backup.</summary>
    public static Remedy[] RecoverFromDatabase(DirectoryObservations seen) =>
        IsOnlyMember(seen) && seen.Log is { IsComplete: true }
        && !seen.Obstacles.Any(static one => one.Kind == ObstacleKind.DamagedLog)
            ?
            [
                new(
                    "The log still has every entry. Move the database aside, and start the member, which rebuilds it.",
                    $"mv --backup=numbered {DatabasePath(seen)} {DatabasePath(seen)}.damaged"),
                Restore("Only if that fails, restore a backup", "BACKUP", seen),
            ]
            : Recover(seen);

    /// <summary>The steps after the log has become useless, beginning with the one that loses least.</summary>
    /// <param name="seen">The member.</param>
    /// <param name="lead">The start of the first sentence, which says when the log counts as lost.</param>
    public static Remedy[] RecoverFromLog(DirectoryObservations seen, string lead)
    {
        var isAlone = IsOnlyMember(seen);
        var last = isAlone ? $"{lead}," : "Only if no member has its log,";
        return
        [
            .. isAlone ? [] : ThroughOthers(seen, $"{lead}, and"),
            seen is not { DatabaseProblems: [], Database.Applied.Index: > 0 }
                ? Restore($"{last} restore a backup", "BACKUP", seen)
                : Restore(
                    $"{last} take {(isAlone ? "the" : "the members' newest")} database, which may lack the last "
                    + "writes, but usually fewer than a backup. Restore it",
                    DatabasePath(seen),
                    seen),
        ];
    }

    public static Remedy Add(DirectoryObservations seen) => new(
        "Add it again, and start it on an empty data directory with the printed settings.",
        CommandText.Plain.Etcdctl(CommandText.MemberAdd(Self(seen) ?? new("", "", ["PEER_URL"], [], false))));

    /// <summary>
    /// Returns the step that makes a cluster of one, with this member's name and peer URLs. It raises the revision,
    /// because clients have seen later ones.
    /// </summary>
    /// <param name="lead">The start of the sentence.</param>
    /// <param name="source">The file to restore, quoted already.</param>
    /// <param name="seen">The member.</param>
    public static Remedy Restore(string lead, string source, DirectoryObservations seen) => new(
        $"{lead} into a new directory, and start the member on that. Its owner must be the member's user."
        + (seen.Members.Count > 1 ? " Do this on one machine, while all members are stopped. Then add the others "
            + "to it, on empty directories." : ""),
        $"etcdutl restore --from={source} --data-dir=NEW_DIRECTORY "
        + (seen.WalDirectory is null ? "" : "--wal-dir=NEW_WAL_DIRECTORY ") + CommandText.Alone(Self(seen)));

    // Even without a quorum, another member has newer data than a backup.
    private static Remedy[] ThroughOthers(DirectoryObservations seen, string lead) =>
    [
        new(
            $"{lead} the other members accept writes, replace this one through them. The command says when to start "
            + "it on an empty directory.",
            $"etcdctl member replace {seen.Log?.MemberId ?? Self(seen)?.Id ?? "MEMBER_ID"}"),
        new("If they do not, rebuild the cluster from the best of them. It shows its plan first.", "etcdctl recover"),
    ];

    private static bool IsOnlyMember(DirectoryObservations seen) => seen.Members.Count == 1 && Self(seen) is not null;

    // Only the log has the member's id.
    private static ListedMember? Self(DirectoryObservations seen) => seen is { Log: null, Members: [var only] }
        ? only
        : seen.Members.FirstOrDefault(member => member.Id == seen.Log?.MemberId);
}
