using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>
/// Names every file of a data directory. docs/formats/data-directory.md says who writes each, whether etcd reads it,
/// and whether an operator may delete it.
/// </summary>
public sealed class DataLayout(string dataDirectory, string? walDirectory)
{
    /// <summary>The folder in which a restore works, and the start of the folders that a recovery keeps.</summary>
    public const string RestoreFolder = "member.restoring", RecoveryPrefix = "before-recover-";

    /// <summary>
    /// The files of a running member, which an erasure does not report as copies of the data. A word in capitals stands
    /// for any text without a dot. With --wal-dir, that directory takes the place of <c>member/wal</c>.
    /// </summary>
    internal static IReadOnlyList<string> UsualFiles { get; } =
    [
        "member/wal/SEQUENCE-INDEX.wal", "member/wal/0.tmp", "member/wal/1.tmp",
        "member/snap/db", "member/snap/db.tmp", "member/snap/db.tmp.N",
        "member/snap/TERM-INDEX.snap", "member/snap/TERM-INDEX.snap.broken",
        "member/index-ID.checkpoint", "member/damage", "member/refused-FIRST-LAST", "member/lost-entries",
        "member/recovered", "member/last-error", "fixtures/",
    ];

    /// <summary>The others, which work in progress or an incident leaves. A folder ends in a slash.</summary>
    internal static IReadOnlyList<string> RareFiles { get; } =
    [
        "member/wal/SEQUENCE-INDEX.wal.tmp", "member/wal.tmp/", "member/wal/ffffffffffffffff-0000000000000000.wal/",
        "member/wal/SEQUENCE-INDEX.wal.broken", "member/wal/SEQUENCE-INDEX.wal.N.broken",
        "member/wal/SEQUENCE-INDEX.wal.broken.tmp", "member/snap/tmpN", "member/snap/INDEX.snap.db",
        "member/snap/db.fetched", "member/snap/db.damaged", "member/quarantine/", "member/MARK.tmp",
        "member/recover.lock", $"{RecoveryPrefix}N/", $"{RecoveryPrefix}unfinished/", $"{RestoreFolder}/",
        "member.new/", "member.copying/", "member.old/", "member.old.~N~/", "member.copied/", "moved-to", ".touch",
        "proxy/",
    ];

    public string Root { get; } = dataDirectory.TrimEnd('/');

    public string Member => Root + "/member";

    public string Snapshots => Member + "/snap";

    public string Database => Snapshots + "/db";

    /// <summary>A peer's database on its way for a repair. Those of snapshots have numbers from 1 on.</summary>
    public string Fetching => Snapshots + "/tmp0";

    /// <summary>That database once its hash is confirmed. It is durable before it gets this name.</summary>
    public string Fetched => Snapshots + "/db.fetched";

    /// <summary>The database that the last repair has replaced.</summary>
    internal string Damaged => Snapshots + "/db.damaged";

    public MarkFile DamageMark => new(Member, "damage");

    public MarkFile LossMark => new(Member, "lost-entries");

    public MarkFile RecoveryMark => new(Member, "recovered");

    public string LastError => Member + "/last-error";

    public string RecoveryLock => Member + "/recover.lock";

    /// <summary>The folder of an <see cref="UnfinishedRecovery"/>.</summary>
    public string RecoveryBarrier => Wal + "/ffffffffffffffff-0000000000000000.wal";

    /// <summary>The folder of the database on which a member in quarantine runs.</summary>
    internal string StandIn => Member + "/quarantine";

    public string StandInDatabase => StandIn + "/db";

    public string DefaultWal => Member + "/wal";

    public string Wal => walDirectory is null ? DefaultWal : Path.TrimEndingDirectorySeparator(walDirectory);

    /// <summary>Whether a name in one of the member's four directories is in a list of the above.</summary>
    internal bool IsAmong(IEnumerable<string> files, string folder, string name)
    {
        (string Path, string Listed)[] places =
            [(Root, ""), (Member, "member/"), (Snapshots, "member/snap/"), (Wal, "member/wal/")];
        return places.Any(place => place.Path == folder
            && files.Any(file => Matches(file.AsSpan().TrimEnd('/'), place.Listed + name)));
    }

    /// <summary>Creates the directories that are missing, and syncs what is there.</summary>
    public void Prepare(IDisk disk)
    {
        if (disk.DirectoryExists(Root + "/proxy"))
        {
            throw new MemberStartException("unable to serve as proxy: the data directory holds version 2 proxy data");
        }

        var isNew = !disk.DirectoryExists(Root);
        disk.CreateDirectory(Snapshots);
        if (isNew)
        {
            disk.SyncDirectory(Parent(Root));
        }

        if (Parent(Wal) != Member)
        {
            disk.CreateDirectory(Parent(Wal));
        }

        SyncWhatIsThere(disk);
    }

    /// <summary>Deletes the databases of snapshots that were not received completely.</summary>
    internal void DeleteDownloads(IDisk disk)
    {
        foreach (var name in disk.List(Snapshots))
        {
            if (name.StartsWith("tmp", StringComparison.Ordinal) && name.Length > 3 && name[3..].All(char.IsAsciiDigit))
            {
                disk.DeleteFile($"{Snapshots}/{name}");
            }
        }
    }

    // A process that was killed may have left names and pages that are only in the cache. This one is going to rely on
    // them, so they must survive a power cut. The log syncs its own last segment.
    private void SyncWhatIsThere(IDisk disk)
    {
        SyncIfAllowed(disk, Parent(Root));
        disk.SyncDirectory(Root);
        disk.SyncDirectory(Member);
        disk.SyncDirectory(Snapshots);
        if (disk.DirectoryExists(Wal))
        {
            disk.SyncDirectory(Wal);
        }

        if (Parent(Wal) != Member)
        {
            SyncIfAllowed(disk, Parent(Parent(Wal)));
            SyncIfAllowed(disk, Parent(Wal));
        }

        if (disk.FileExists(Database))
        {
            using var file = disk.Open(Database, DiskOpenMode.ReadWrite);
            file.SyncData();
        }
    }

    private static bool Matches(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name)
    {
        if (pattern is not [>= 'A' and <= 'Z', ..])
        {
            return pattern.IsEmpty ? name.IsEmpty : name.StartsWith(pattern[0]) && Matches(pattern[1..], name[1..]);
        }

        // The word takes one more character, and then either ends or goes on.
        var rest = pattern.TrimStart("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
        return name is [not ('.' or '/'), .. var more] && (Matches(rest, more) || Matches(pattern, more));
    }

    private static void SyncIfAllowed(IDisk disk, string parent)
    {
        const int InputOutputError = 5;
        const int NoSpace = 28;
        const int StaleHandle = 116;
        const int OverQuota = 122;
        try
        {
            disk.SyncDirectory(parent);
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException
            or IOException { HResult: not (InputOutputError or NoSpace or StaleHandle or OverQuota) })
        {
            // It is not ours, or its file system cannot sync. So no earlier process has created anything in it.
        }
    }

    private static string Parent(string path)
    {
        var slash = path.LastIndexOfAny(['/', Path.DirectorySeparatorChar]);
        return slash <= 0 ? "/" : path[..slash];
    }
}
