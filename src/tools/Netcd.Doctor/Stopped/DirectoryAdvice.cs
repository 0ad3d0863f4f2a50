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

    /// <summary>Returns a command of <c>etcdctl</c> for the cluster of these files.</summary>
    public static string Etcdctl(string arguments, DirectoryObservations seen) =>
        CommandText.Plain.For(seen.Log?.ClusterId ?? "").Etcdctl(arguments);

    /// <summary>The steps after a member's database has become useless.</summary>
    public static Remedy[] Recover(DirectoryObservations seen) => IsOnlyMember(seen)
        ? Salvage("This is the only member, so", seen)
        : [.. ThroughOthers(seen, "If"), .. Salvage("Only if no member has its data,", seen)];

    /// <summary>The same if the database is there. A member that has its whole log keeps its ID.</summary>
    public static Remedy[] RecoverFromDatabase(DirectoryObservations seen) =>
        IsOnlyMember(seen) && seen.Log is { IsComplete: true }
        && !seen.Obstacles.Any(static one => one.Kind == ObstacleKind.DamagedLog)
            ?
            [
                new Remedy(
                    "The log still has every entry. Move the database aside, and start the member, which rebuilds it.",
                    $"{Etcdutl("node check", seen)}{CommandText.Expect(seen.Log.ClusterId, seen.Log.MemberId)} && "
                    + $"mv --backup=numbered {DatabasePath(seen)} {DatabasePath(seen)}.damaged").StartsOwn(),
                .. Salvage("Only if that fails,", seen),
            ]
            : Recover(seen);

    /// <summary>The steps after the log has become useless, beginning with the one that loses least.</summary>
    /// <param name="seen">The member.</param>
    /// <param name="lead">The start of the first sentence, which says when the log counts as lost.</param>
    /// <param name="hasData">Whether anything is left to salvage.</param>
    public static Remedy[] RecoverFromLog(DirectoryObservations seen, string lead, bool hasData = true)
    {
        var isAlone = IsOnlyMember(seen);
        var last = isAlone ? $"{lead}," : "Only if no member has its log,";
        return
        [
            .. isAlone ? [] : ThroughOthers(seen, $"{lead}, and"),
            .. hasData ? Salvage(last, seen) : [Restore($"{last} restore a backup", "BACKUP", seen)],
        ];
    }

    public static Remedy Add(DirectoryObservations seen) => new(
        "Add it again, and start it on an empty data directory with the printed settings.",
        Etcdctl(CommandText.MemberAdd(Self(seen) ?? new("", "", ["PEER_URL"], [], false)), seen));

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

    private static Remedy[] Salvage(string lead, DirectoryObservations seen) =>
    [
        new(
            $"{lead} salvage what is left. That changes no file, tells what is lost, and prints the command that "
            + "restores the rest. Add --backup with a snapshot if you have one."
            + (seen.Members.Count > 1 ? " Use the member with the newest data, while all are stopped." : ""),
            $"{Etcdutl("salvage", seen)} --out=salvaged.db"),
        Restore("Only if a backup loses less, restore that", "BACKUP", seen),
    ];

    /// <summary>Even without a quorum, another member has newer data than a backup.</summary>
    public static Remedy[] ThroughOthers(DirectoryObservations seen, string lead) =>
    [
        new(
            $"{lead} the other members accept writes, replace this one through them. The command says when to start "
            + "it on an empty directory.",
            Etcdctl($"member replace {seen.Log?.MemberId ?? Self(seen)?.Id ?? "MEMBER_ID"}", seen)),
        new(
            "If they do not, rebuild the cluster from the best of them. It shows its plan first.",
            Etcdctl("recover", seen)),
    ];

    private static bool IsOnlyMember(DirectoryObservations seen) => seen.Members.Count == 1 && Self(seen) is not null;

    // Only the log has the member's id.
    private static ListedMember? Self(DirectoryObservations seen) => seen is { Log: null, Members: [var only] }
        ? only
        : seen.Members.FirstOrDefault(member => member.Id == seen.Log?.MemberId);
}
