using Netcd.Disk;
using Netcd.State.Directory.Files;

namespace Netcd.Offline.Observing;

/// <summary>
/// Finds names of a member that do not lead to an ordinary file or folder. Opening a pipe would wait forever, and the
/// data behind a broken link would count as lost although its disk may only be unmounted.
/// </summary>
internal static class OddFiles
{
    /// <summary>Returns a sentence about the first such name; null if there is none.</summary>
    internal static string? Find(IDisk disk, DataLayout layout)
    {
        string? OfLink(string path) => new FileInfo(path).LinkTarget is { } target
            ? $"{path} is a link to {target}, which cannot be reached. Its disk may not be mounted."
            : null;
        string? OfFolder(string path) => disk.DirectoryExists(path) ? null
            : disk.FileExists(path) ? $"{path} is not a folder."
            : OfLink(path);
        string? OfFile(string path) => disk.DirectoryExists(path) || SpecialFile.Is(path)
            ? $"{path} is not a regular file."
            : disk.FileExists(path) ? null : OfLink(path);

        // The start skips a .snap file that it cannot open.
        return OfFolder(layout.Snapshots) ?? OfFolder(layout.Wal) ?? OfFile(layout.Database)
            ?? Files(disk, layout.Snapshots, ".snap").Where(disk.FileExists)
                .Concat(Files(disk, layout.Snapshots, ".snap.db")).Concat(Files(disk, layout.Wal, ".wal"))
                .Select(OfFile).FirstOrDefault(static problem => problem is not null);
    }

    private static IEnumerable<string> Files(IDisk disk, string folder, string end) =>
        (disk.DirectoryExists(folder) ? disk.List(folder) : [])
        .Where(name => name.EndsWith(end, StringComparison.Ordinal)).Select(name => $"{folder}/{name}");
}
