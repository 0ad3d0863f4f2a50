using Netcd.Disk.Managed;
using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>
/// Gives a program access to files that it must not change. Writes, renames and deletions stay in memory and are
/// visible only through this object. Reading does not change access times, unless the files belong to another user.
/// Only one thread at a time may use this object, but several threads may read open files.
/// </summary>
public sealed class OverlayDisk : IDisk, IDisposable
{
    // Changed files by path; null if the file was deleted or renamed.
    private readonly Dictionary<string, IFileImage?> _changed = new(PathComparer.Instance);

    // Includes deleted files, because they may still be open.
    private readonly List<IFileImage> _images = [];

    private readonly HashSet<string> _directories = new(PathComparer.Instance);

    /// <summary>Shows a file of <see cref="RealDisk"/> under another path.</summary>
    /// <param name="path">The path under which the file appears.</param>
    /// <param name="file">Open for reading; this object closes it.</param>
    public void Add(string path, IDiskFile file) => Set(path, ImageOf(path, file));

    /// <inheritdoc/>
    public IDiskFile Open(string path, DiskOpenMode mode)
    {
        if (mode is DiskOpenMode.Create or DiskOpenMode.CreateUncached)
        {
            return new OverlayFile(path, Set(path, ImageOf(path, below: null)));
        }

        if (_changed.GetValueOrDefault(path) is { } image)
        {
            return new OverlayFile(path, image);
        }

        if (FileExists(path))
        {
            var file = OpenUnnoticed(path);
            return mode == DiskOpenMode.Read ? file : new OverlayFile(path, Set(path, ImageOf(path, file)));
        }

        return mode == DiskOpenMode.OpenOrCreate
            ? new OverlayFile(path, Set(path, ImageOf(path, below: null)))
            : throw NativeError.Exception("open", path, Errno.NoEntry);
    }

    /// <inheritdoc/>
    public bool FileExists(string path) =>
        _changed.TryGetValue(path, out var image) ? image is not null : RealDisk.Instance.FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) =>
        _directories.Contains(path) || RealDisk.Instance.DirectoryExists(path);

    /// <inheritdoc/>
    public long FreeBytes(string directory) => RealDisk.Instance.FreeBytes(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        List<string> names = !RealDisk.Instance.DirectoryExists(directory) ? []
            : NativeCalls.AreOn ? DirectoryNames.Read(directory)
            : [.. RealDisk.Instance.List(directory)];
        foreach (var (path, image) in _changed)
        {
            if (PathComparer.IsIn(path, directory))
            {
                names.Remove(Path.GetFileName(path));
                if (image is not null)
                {
                    names.Add(Path.GetFileName(path));
                }
            }
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path) => _directories.Add(path);

    /// <summary>Renames a file; directories keep their names.</summary>
    public void Rename(string from, string to)
    {
        if (_changed.GetValueOrDefault(from) is not { } image)
        {
            Require(from);
            image = ImageOf(from, OpenUnnoticed(from));
            _images.Add(image);
        }

        _changed[to] = image;
        _changed[from] = null;
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        Require(path);
        _changed[path] = null;
    }

    /// <summary>Not supported, because no code that reads a member's files deletes directories.</summary>
    public void DeleteDirectory(string path) =>
        throw new NotSupportedException($"{path}: directories cannot be deleted on this disk");

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        // Nothing to sync, because changes exist only in memory.
    }

    /// <inheritdoc/>
    public IMappedFile Map(IDiskFile file, long reserveBytes) =>
        file is OverlayFile changed ? new OverlayMap(changed.Image) : RealDisk.Instance.Map(file, reserveBytes);

    /// <summary>Closes all files and releases their memory. The files must not be used after that.</summary>
    public void Dispose()
    {
        foreach (var image in _images)
        {
            image.Dispose();
        }

        _images.Clear();
        _changed.Clear();
    }

    private static IDiskFile OpenUnnoticed(string path) => NativeCalls.AreOn
        ? new RealDiskFile(path, FileDescriptor.OpenUnnoticed(path))
        : RealDisk.Instance.Open(path, DiskOpenMode.Read);

    private static IFileImage ImageOf(string path, IDiskFile? below) =>
        NativeCalls.AreOn ? new OverlayImage(path, (RealDiskFile?)below) : new ManagedImage(path, (ManagedFile?)below);

    private IFileImage Set(string path, IFileImage image)
    {
        _images.Add(image);
        _changed[path] = image;
        return image;
    }

    private void Require(string path)
    {
        if (!FileExists(path))
        {
            throw NativeError.Exception("open", path, Errno.NoEntry);
        }
    }
}
