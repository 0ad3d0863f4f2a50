using Netcd.Disk;
using Netcd.Tls.Files;

namespace Netcd.Setup.Folders;

/// <summary>Reads and replaces the files of a cluster's folder. After a crash, each is whole: old or new.</summary>
internal sealed class FolderDisk(IDisk disk, string root)
{
    private const string StagedEnding = ".unfinished";

    // A thousand times the largest file that is written here.
    private const int FileBytesMax = 4 << 20;

    public string Root => root;

    public string PathOf(string name) => Path.Join(root, name);

    public bool Has(string name) => disk.FileExists(PathOf(name)) || HasFolder(name);

    public bool HasFolder(string name) => disk.DirectoryExists(PathOf(name));

    /// <summary>Whether the name has anything but the leftovers of an interrupted <see cref="Write"/>.</summary>
    public bool IsTaken(string name) => disk.FileExists(PathOf(name))
        || List(name).Any(static one => !one.EndsWith(StagedEnding, StringComparison.Ordinal));

    public IReadOnlyList<string> List(string name) => HasFolder(name) ? disk.List(PathOf(name)) : [];

    /// <summary>Returns null if there is no such file.</summary>
    public LoadedFile? Find(string name) => disk.FileExists(PathOf(name)) ? Read(name) : null;

    public LoadedFile Read(string name)
    {
        using var file = disk.Open(PathOf(name), DiskOpenMode.Read);
        var contents = file.Length <= FileBytesMax
            ? new byte[file.Length]
            : throw new IOException($"read {file.Path}: file too large");
        return new LoadedFile(file.Path, contents[..file.Read(0, contents)]);
    }

    /// <summary>Opens or creates a file, and keeps other commands away until it is disposed.</summary>
    public IDiskFile Lock(string name)
    {
        var file = disk.Open(PathOf(name), DiskOpenMode.OpenOrCreate);
        if (file.TryLock(DiskLock.Flock))
        {
            return file;
        }

        file.Dispose();
        throw new SetupException($"another command is changing {root}");
    }

    /// <summary>
    /// Writes all files beside their places, and only then renames them, in their order. So a full disk or a lack of
    /// rights changes nothing.
    /// </summary>
    public void Write(IReadOnlyList<FolderFile> files)
    {
        var targets = files.Select(file => FollowLinks(PathOf(file.Path))).ToList();
        if (targets.GroupBy(static one => one).FirstOrDefault(static group => group.Count() > 1) is { } shared)
        {
            throw new SetupException($"two files are links to {shared.Key}. Replace the links with copies");
        }

        try
        {
            foreach (var (file, target) in files.Zip(targets))
            {
                Stage(file.Contents, target);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            targets.Select(static one => one + StagedEnding).Where(disk.FileExists).ToList().ForEach(disk.DeleteFile);
            throw;
        }

        foreach (var target in targets)
        {
            disk.Rename(target + StagedEnding, target);
            disk.SyncDirectory(ParentOf(target));
        }
    }

    public void Delete(string name)
    {
        var path = PathOf(name);
        if (disk.DirectoryExists(path))
        {
            disk.DeleteDirectory(path);
        }
        else if (disk.FileExists(path))
        {
            disk.DeleteFile(path);
        }

        disk.SyncDirectory(ParentOf(path));
    }

    public void CreateRoot() => CreateDurably(root);

    public void SyncRoot() => disk.SyncDirectory(root);

    private static string ParentOf(string path) => Path.GetDirectoryName(path) ?? "/";

    private void Stage(byte[] contents, string target)
    {
        CreateDurably(ParentOf(target));
        using var file = disk.Open(target + StagedEnding, DiskOpenMode.Create);
        file.Write(0, contents);

        // A member that runs as another user must still be able to read its files.
        if (disk is RealDisk && !OperatingSystem.IsWindows() && File.Exists(target))
        {
            File.SetUnixFileMode(file.Path, File.GetUnixFileMode(target));
            if (FileOwner.Of(target) is { } owner && owner != FileOwner.Of(file.Path) && !owner.TryGive(file.Path))
            {
                throw new IOException($"cannot keep the owner of {target}");
            }
        }

        file.SyncData();
    }

    private void CreateDurably(string directory)
    {
        if (!disk.DirectoryExists(directory))
        {
            CreateDurably(ParentOf(directory));
            disk.CreateDirectory(directory);
            disk.SyncDirectory(ParentOf(directory));
        }
    }

    private string FollowLinks(string path) => disk is RealDisk && new FileInfo(path) is { LinkTarget: not null } link
        ? link.ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? path
        : path;
}
