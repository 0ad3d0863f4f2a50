using System.Runtime.InteropServices;
using Netcd.Disk.Managed;
using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>
/// The machine's own file system. Where native calls are off, <see cref="ManagedDisk"/> does the work. Thread safe.
/// </summary>
public sealed class RealDisk : IDisk
{
    private const uint FileMode = 0x180; // 0600

    private const uint DirectoryMode = 0x1c0; // 0700

    public static readonly RealDisk Instance = new();

    private RealDisk()
    {
    }

    /// <inheritdoc/>
    public IDiskFile Open(string path, DiskOpenMode mode)
    {
        if (!NativeCalls.AreOn)
        {
            return ManagedDisk.Instance.Open(path, mode);
        }

        if (mode == DiskOpenMode.CreateUncached)
        {
            const int Flags = NativeMethods.OpenReadWrite | NativeMethods.OpenCreate | NativeMethods.OpenTruncate;
            return new RealDiskFile(path, FileDescriptor.OpenDirect(path, Flags, FileMode), isUncached: true);
        }

        var flags = mode switch
        {
            DiskOpenMode.Read => NativeMethods.OpenReadOnly,
            DiskOpenMode.ReadWrite => NativeMethods.OpenReadWrite,
            DiskOpenMode.OpenOrCreate => NativeMethods.OpenReadWrite | NativeMethods.OpenCreate,
            _ => NativeMethods.OpenReadWrite | NativeMethods.OpenCreate | NativeMethods.OpenTruncate,
        };
        return new RealDiskFile(path, FileDescriptor.Open(path, flags, FileMode));
    }

    /// <inheritdoc/>
    public bool FileExists(string path) =>
        FileStatus.TypeOf(path) is not (FileStatus.Missing or FileStatus.Directory);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => FileStatus.TypeOf(path) == FileStatus.Directory;

    /// <inheritdoc/>
    public long FreeBytes(string directory) => new DriveInfo(SystemPath.Of(directory)).AvailableFreeSpace;

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        var names = new List<string>();
        foreach (var path in Directory.EnumerateFileSystemEntries(SystemPath.Of(directory)))
        {
            if (NativeCalls.AreOn || !ManagedDisk.Instance.IsDeleted(path))
            {
                names.Add(Path.GetFileName(path));
            }
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        if (DirectoryExists(path))
        {
            return;
        }

        if (Path.GetDirectoryName(path) is { Length: > 0 } parent)
        {
            CreateDirectory(parent);
        }

        if (!NativeCalls.AreOn)
        {
            ManagedDisk.CreateDirectory(path);
            return;
        }

        // Another process may have created it in the meantime.
        if (NativeMethods.MakeDirectory(path, DirectoryMode) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Errno.Exists || !DirectoryExists(path))
            {
                throw NativeError.Exception("mkdir", path, error);
            }
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        if (!NativeCalls.AreOn)
        {
            ManagedDisk.Instance.Rename(from, to);
            return;
        }

        if (NativeMethods.Rename(from, to) != 0)
        {
            throw NativeError.Exception("rename", $"{from} to {to}", Marshal.GetLastPInvokeError());
        }
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        if (!NativeCalls.AreOn)
        {
            ManagedDisk.Instance.DeleteFile(path);
            return;
        }

        if (NativeMethods.Unlink(path) != 0)
        {
            throw NativeError.Last("unlink", path);
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        var name = SystemPath.Of(path);
        if (!SystemPath.IsHeld(name))
        {
            Directory.Delete(name, recursive: true);
            return;
        }

        foreach (var entry in new DirectoryInfo(name).EnumerateFileSystemInfos())
        {
            if (entry is DirectoryInfo { LinkTarget: null } directory)
            {
                directory.Delete(recursive: true);
            }
            else
            {
                entry.Delete();
            }
        }

        if (NativeMethods.RemoveDirectory(path) != 0)
        {
            throw NativeError.Last("rmdir", path);
        }
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        // The framework cannot open a directory.
        if (NativeCalls.AreOn)
        {
            using var directory = FileDescriptor.Open(path, NativeMethods.OpenReadOnly, 0);
            directory.Sync();
        }
    }

    /// <inheritdoc/>
    public IMappedFile Map(IDiskFile file, long reserveBytes)
    {
        if (!NativeCalls.AreOn)
        {
            return ((ManagedFile)file).Shared.Map(reserveBytes);
        }

        if (file is not RealDiskFile real)
        {
            throw new ArgumentException("not a file of this disk", nameof(file));
        }

        return new RealMappedFile(real, reserveBytes);
    }
}
