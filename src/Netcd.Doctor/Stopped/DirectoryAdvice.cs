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
    public static Remedy[] Recover(DirectoryObservations seen)
    {
        var restore = Restore("BACKUP", seen);
        return IsOnlyMember(seen)
            ? [new("This is the only member, so restore a backup into a new directory.", restore)]
            : [.. Replace(seen, "If the other members accept writes"), new("Otherwise restore a backup.", restore)];
    }

    /// <summary>The steps after the log has become useless, beginning with the one that loses least.</summary>
    /// <param name="seen">The member.</param>
    /// <param name="lead">The start of the first sentence, which says when the log counts as lost.</param>
    public static Remedy[] RecoverFromLog(DirectoryObservations seen, string lead)
    {
        var isAlone = IsOnlyMember(seen);
        var last = isAlone ? $"{lead}," : "Otherwise";
        var replace = isAlone ? [] : Replace(seen, $"{lead}, and the other members accept writes");
        return seen.DatabaseProblems is not []
            ? [.. replace, new($"{last} restore a backup.", Restore("BACKUP", seen))]
            :
            [
                .. replace,
                new(
                    $"{last} make a new cluster of {(isAlone ? "the" : "the members' newest")} database. It may lack "
                    + "the last writes, but a backup usually lacks more.",
                    Restore($"--skip-hash-check {DatabasePath(seen)}", seen)),
            ];
    }

    public static Remedy Add(DirectoryObservations seen) => new(
        "Add it again, and start it on an empty data directory with the printed settings.",
        CommandText.Plain.Etcdctl(CommandText.MemberAdd(Self(seen) ?? new("", "", ["PEER_URL"], [], false))));

    /// <param name="source">The file to restore and its flags, quoted already.</param>
    /// <param name="seen">The member, whose name and peer URLs are kept if they are known.</param>
    public static string Restore(string source, DirectoryObservations seen)
    {
        var command = $"etcdutl snapshot restore {source} --data-dir=NEW_DIRECTORY";
        if (Self(seen) is not { Name.Length: > 0 } self)
        {
            return command;
        }

        var cluster = string.Join(',', self.PeerUrls.Select(url => $"{self.Name}={url}"));
        return $"{command} --name={CommandText.Quote(self.Name)} --initial-cluster={CommandText.Quote(cluster)} "
            + $"--initial-advertise-peer-urls={CommandText.Quote(string.Join(',', self.PeerUrls))}";
    }

    private static Remedy[] Replace(DirectoryObservations seen, string lead) =>
    [
        new(
            $"{lead}, replace this one through them. The command says when to start it on an empty directory.",
            $"etcdctl member replace {seen.Log?.MemberId ?? Self(seen)?.Id ?? "MEMBER_ID"}"),
    ];

    private static bool IsOnlyMember(DirectoryObservations seen) => seen.Members.Count == 1 && Self(seen) is not null;

    // Only the log has the member's id.
    private static ListedMember? Self(DirectoryObservations seen) => seen is { Log: null, Members: [var only] }
        ? only
        : seen.Members.FirstOrDefault(member => member.Id == seen.Log?.MemberId);
}
