namespace Netcd.Disk.Managed;

/// <summary>
/// The managed form of <see cref="RealDisk"/>. Windows cannot replace a file that is open, rename a directory that has
/// one, or delete one that is mapped. So this class knows the open files: it closes them during a rename, and moves
/// one that loses its name aside until its last user has gone. All systems take this way, so that tests on Linux cover
/// it. Thread safe.
/// </summary>
internal sealed class ManagedDisk
{
    private const string AsidePrefix = ".netcd-deleted-";

    public static readonly ManagedDisk Instance = new();

    private readonly Lock _lock = new();

    // By their full path.
    private readonly Dictionary<string, OpenedFile> _files = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether a path leads to a device. The framework does not tell the types of files, so only their place does.
    /// </summary>
    public static bool IsDevice(string path)
    {
        try
        {
            var file = new FileInfo(path);
            var target = (file.LinkTarget is null ? null : file.ResolveLinkTarget(returnFinalTarget: true)) ?? file;
            return file.FullName.StartsWith(@"\\.\", StringComparison.Ordinal) || IsInDev(file) || IsInDev(target);
        }
        catch (Exception problem) when (ManagedErrors.IsOfFile(problem))
        {
            return false;
        }

        static bool IsInDev(FileSystemInfo file) => file.FullName.StartsWith("/dev/", StringComparison.Ordinal)
            && !file.FullName.StartsWith("/dev/shm/", StringComparison.Ordinal) && file.Exists;
    }

    public static void CreateDirectory(string path) => Run("mkdir", path, () => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));

    public IDiskFile Open(string path, DiskOpenMode mode) => new ManagedFile(path, mode, () =>
    {
        OpenedFile? file = null;
        Run("open", path, () => file = Share(Full(path), mode));
        return file!; // The call has returned.
    });

    public bool FileExists(string path) => File.Exists(path) || IsDeleted(path);

    /// <summary>Whether a path is the temporary name of a deleted file that is still open.</summary>
    public bool IsDeleted(string path)
    {
        lock (_lock)
        {
            return path.Contains(AsidePrefix, StringComparison.Ordinal) && _files.ContainsKey(Full(path));
        }
    }

    public void Rename(string from, string to) => Run("rename", $"{from} to {to}", () =>
    {
        var (source, target) = (Full(from), Full(to));
        lock (_lock)
        {
            if (source == target)
            {
                return;
            }

            if (Directory.Exists(source))
            {
                // Like rename(2), this replaces an empty directory.
                Move([(source, target)], () => MoveDirectory(source, target));
            }
            else if (_files.TryGetValue(target, out var replaced) && File.Exists(target))
            {
                var aside = AsideOf(target);
                Move([(target, aside), (source, target)], () => File.Replace(source, target, aside, true));
                Unname(replaced);
            }
            else
            {
                Move([(source, target)], () => File.Move(source, target, overwrite: true));
            }
        }
    });

    public void DeleteFile(string path) => Run("unlink", path, () =>
    {
        var full = Full(path);
        lock (_lock)
        {
            if (_files.TryGetValue(full, out var file))
            {
                var aside = AsideOf(full);
                Move([(full, aside)], () => File.Move(full, aside));
                Unname(file);
            }
            else if (new FileInfo(full) is { Exists: false, LinkTarget: null } && !Directory.Exists(full))
            {
                throw new FileNotFoundException();
            }
            else
            {
                File.Delete(full);
            }
        }
    });

    /// <summary>Closes a file if a call says that its last user has gone.</summary>
    public void Release(OpenedFile file, Func<bool> wasLast)
    {
        lock (_lock)
        {
            if (!wasLast())
            {
                return;
            }

            if (_files.GetValueOrDefault(file.Path) == file)
            {
                _files.Remove(file.Path);
            }

            file.Dispose();
            if (file.IsDeleted)
            {
                Unname(file);
            }
        }
    }

    private static string Full(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    private static string AsideOf(string path) =>
        Path.Combine(Path.GetDirectoryName(path) ?? path, $"{AsidePrefix}{Guid.NewGuid():N}");

    private static void MoveDirectory(string source, string target)
    {
        if (Directory.Exists(target))
        {
            Directory.Delete(target);
        }

        Directory.Move(source, target);
    }

    // It is tried at once, so that a process that is killed leaves nothing behind, and again after the close.
    private static void Unname(OpenedFile file)
    {
        file.IsDeleted = true;
        try
        {
            File.Delete(file.Path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // It is mapped on Windows.
        }
    }

    private static void Run(string name, string path, Action call)
    {
        try
        {
            call();
        }
        catch (Exception problem) when (ManagedErrors.IsOfFile(problem))
        {
            throw ManagedErrors.Of(name, path, problem);
        }
    }

    private OpenedFile Share(string path, DiskOpenMode mode)
    {
        var writes = mode != DiskOpenMode.Read;
        lock (_lock)
        {
            // Another process may have deleted the file that we have open.
            if (!_files.TryGetValue(path, out var file) || !FileExists(path))
            {
                var creates = mode is not (DiskOpenMode.Read or DiskOpenMode.ReadWrite);
                _files[path] = file = new OpenedFile(
                    this, path, creates ? FileMode.OpenOrCreate : FileMode.Open, writes);
            }
            else if (writes && !file.Writes)
            {
                file.Suspend();
                file.Resume(path, writes: true);
            }

            file.Retain();
            return file;
        }
    }

    // Renames while the open files under the old names are closed. Deleted ones have no name to open again.
    private void Move((string From, string To)[] names, Action rename)
    {
        var moved = names.SelectMany(name => _files.Values
            .Where(file => !file.IsDeleted && PathComparer.IsWithin(file.Path, name.From))
            .Select(file => (File: file, To: name.To + file.Path[name.From.Length..]))).ToList();
        moved.ForEach(static one => one.File.Suspend());
        List<Exception> failures = [];
        Try(rename);
        var isRenamed = failures.Count == 0;
        moved.ForEach(one => _files.Remove(one.File.Path));
        foreach (var (file, to) in moved)
        {
            var path = isRenamed ? to : file.Path;
            _files[path] = file;
            Try(() => file.Resume(path, file.Writes));
        }

        if (failures is [var first, ..])
        {
            throw first;
        }

        void Try(Action step)
        {
            try
            {
                step();
            }
            catch (Exception problem)
            {
                failures.Add(problem);
            }
        }
    }
}
