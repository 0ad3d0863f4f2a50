using Netcd.Base;
using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Deletes the oldest files with a suffix until no more than a maximum are left, as etcd does every 30 seconds. The
/// names sort by age. Files with names that no member gives are left alone. Source: etcd's
/// client/pkg/fileutil/purge.go.
/// </summary>
/// <remarks>A file is freed in steps only after its deletion is durable, and only if nobody reads it.</remarks>
public static class FilePurger
{
    // The share grows with the excess, so a gradual purge keeps up with any writer.
    private const int GradualShare = 32;

    /// <summary>Deletes files and returns their names.</summary>
    /// <param name="disk">The disk with the files.</param>
    /// <param name="directory">The directory; a missing one counts as empty.</param>
    /// <param name="suffix">The files' suffix, e.g. <c>.wal</c>.</param>
    /// <param name="max">How many files to keep; 0 means no limit.</param>
    /// <param name="onlyUnlocked">Whether to stop at the first file that is in use (segments of the log).</param>
    /// <param name="isGradual">
    /// Whether to delete only one file, or a small share of very many. The caller repeats that until none is deleted.
    /// </param>
    /// <param name="free">If a gradual purge deletes one large segment, this gets it, and must close it.</param>
    public static IReadOnlyList<string> Purge(
        IDisk disk, string directory, string suffix, int max, bool onlyUnlocked, bool isGradual = false,
        Action<IDiskFile>? free = null)
    {
        var deleted = new List<string>();
        if (max == 0 || !disk.DirectoryExists(directory))
        {
            return deleted;
        }

        var names = new List<string>();
        foreach (var name in disk.List(directory))
        {
            if (SegmentName.HasForm(name, suffix))
            {
                names.Add(name);
            }
        }

        var excess = names.Count - max;
        var count = isGradual ? Math.Min(excess, 1 + (excess / GradualShare)) : excess;
        var freeInSteps = isGradual && count == 1 ? free : null;
        for (var i = 0; i < count; i++)
        {
            Invariant.Check(string.CompareOrdinal(names[i], names[i + 1]) <= 0, $"{names[i]} is not the oldest file");
            var path = $"{directory}/{names[i]}";
            if (!onlyUnlocked)
            {
                disk.DeleteFile(path);
            }
            else if (!TryDeleteUnlocked(disk, directory, path, freeInSteps))
            {
                break;
            }

            deleted.Add(names[i]);
        }

        return deleted;
    }

    // Without freeInSteps, closing the file frees all blocks at once, and the log's syncs wait for that.
    private static bool TryDeleteUnlocked(IDisk disk, string directory, string path, Action<IDiskFile>? freeInSteps)
    {
        var file = disk.Open(path, DiskOpenMode.ReadWrite);
        try
        {
            if (!file.TryLock(DiskLock.OpenFileDescription))
            {
                return false;
            }

            disk.DeleteFile(path);
            if (freeInSteps is not null && file.Length > DiskPolicy.OrphanStepBytes)
            {
                // A crash must not bring back a shortened segment, because a start reads all of them.
                disk.SyncDirectory(directory);
                freeInSteps(file);
                file = null;
            }

            return true;
        }
        finally
        {
            file?.Dispose();
        }
    }
}
