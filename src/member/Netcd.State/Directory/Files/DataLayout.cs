using Netcd.Disk;
using Netcd.State.Machine;

namespace Netcd.State.Directory.Files;

/// <summary>The location of a member's files: etcd's layout below the data directory.</summary>
public sealed class DataLayout(string dataDirectory, string? walDirectory)
{
    public string Root { get; } = dataDirectory.TrimEnd('/');

    public string Member => Root + "/member";

    public string Snapshots => Member + "/snap";

    public string Database => Snapshots + "/db";

    /// <summary>The folder of the database on which a member in quarantine runs.</summary>
    internal string StandIn => Member + "/quarantine";

    public string StandInDatabase => StandIn + "/db";

    public string DefaultWal => Member + "/wal";

    public string Wal => walDirectory is null ? DefaultWal : Path.TrimEndingDirectorySeparator(walDirectory);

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
