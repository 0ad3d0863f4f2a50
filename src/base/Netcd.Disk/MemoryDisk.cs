using Netcd.Disk.Managed;
using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>
/// A disk whose files exist only in memory, and end with this object or the process. This class keeps the names. The
/// kernel keeps the contents (memfd_create), so locks, mappings and deleted files that are still open behave as on
/// <see cref="RealDisk"/>. Where native calls are off, arrays keep them. Thread safe.
/// </summary>
public sealed class MemoryDisk : IDisk, IDisposable
{
    private readonly Lock _lock = new();

    // By path: a FileDescriptor or a MemoryFile, or null for a directory.
    private readonly Dictionary<string, IDisposable?> _entries = new(PathComparer.Instance);

    public IDiskFile Open(string path, DiskOpenMode mode)
    {
        lock (_lock)
        {
            if (mode is not (DiskOpenMode.Read or DiskOpenMode.ReadWrite) && !_entries.ContainsKey(path)
                && DirectoryExists(Path.GetDirectoryName(path) ?? ""))
            {
                _entries[path] = NativeCalls.AreOn ? FileDescriptor.CreateInMemory(path) : new MemoryFile(path);
            }

            var file = Find("open", path) ?? throw new IOException($"open {path}: is a directory");
            if (!NativeCalls.AreOn)
            {
                return new ManagedFile(path, mode, () => (MemoryFile)file);
            }

            return new RealDiskFile(path, ((FileDescriptor)file).Reopen(mode switch
            {
                DiskOpenMode.Read => NativeMethods.OpenReadOnly,
                DiskOpenMode.ReadWrite or DiskOpenMode.OpenOrCreate => NativeMethods.OpenReadWrite,
                _ => NativeMethods.OpenReadWrite | NativeMethods.OpenTruncate,
            }));
        }
    }

    public bool FileExists(string path)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(path) is not null;
        }
    }

    public bool DirectoryExists(string path)
    {
        lock (_lock)
        {
            return _entries.TryGetValue(path, out var file) && file is null;
        }
    }

    public long FreeBytes(string directory)
    {
        var memory = GC.GetGCMemoryInfo();
        return Math.Max(0, memory.TotalAvailableMemoryBytes - memory.MemoryLoadBytes);
    }

    public IReadOnlyList<string> List(string directory)
    {
        lock (_lock)
        {
            Find("open", directory);
            var paths = _entries.Keys.Where(path => PathComparer.IsIn(path, directory));
            return [.. paths.Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];
        }
    }

    public void CreateDirectory(string path)
    {
        lock (_lock)
        {
            for (var parent = path; parent is not null; parent = Path.GetDirectoryName(parent))
            {
                _entries.TryAdd(parent, null);
            }
        }
    }

    public void Rename(string from, string to)
    {
        lock (_lock)
        {
            Find("rename", from);
            foreach (var path in Tree(from))
            {
                var target = to + SystemPath.Key(path)[SystemPath.Key(from).Length..];
                _entries.Remove(path, out var file);
                Remove(target);
                _entries[target] = file;
            }
        }
    }

    public void DeleteFile(string path)
    {
        lock (_lock)
        {
            Find("unlink", path);
            Remove(path);
        }
    }

    public void DeleteDirectory(string path)
    {
        lock (_lock)
        {
            Tree(path).ForEach(Remove);
        }
    }

    public void SyncDirectory(string path)
    {
        // Nothing to sync, because names exist only in memory.
    }

    public IMappedFile Map(IDiskFile file, long reserveBytes) => RealDisk.Instance.Map(file, reserveBytes);

    /// <summary>Deletes all files.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _entries.Keys.ToList().ForEach(Remove);
        }
    }

    private IDisposable? Find(string call, string path) =>
        _entries.TryGetValue(path, out var file) ? file : throw NativeError.Exception(call, path, Errno.NoEntry);

    private List<string> Tree(string top) =>
        [.. _entries.Keys.Where(path => PathComparer.IsWithin(path, top))];

    private void Remove(string path)
    {
        _entries.Remove(path, out var file);
        file?.Dispose();
    }
}
