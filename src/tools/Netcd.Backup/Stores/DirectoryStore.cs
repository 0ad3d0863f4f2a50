using System.Text;
using Netcd.Backup.Format;
using Netcd.Disk;

namespace Netcd.Backup.Stores;

/// <summary>A backup in a directory. Each file is written under another name, synced, and renamed.</summary>
/// <param name="disk">The disk.</param>
/// <param name="root">The absolute path.</param>
/// <param name="location">The path as the user gave it.</param>
public sealed class DirectoryStore(IDisk disk, string root, string location) : IBackupStore
{
    private const string Unfinished = ".part";
    private const int BufferBytes = 1 << 20;
    private const int HolderBytesMax = 1024;

    public string Location => location;

    public Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellation) => RunAsync(
        IReadOnlyList<StoredFile> () =>
        [
            .. Names().Where(static name => !name.EndsWith(Unfinished, StringComparison.Ordinal))
                .Select(name => new StoredFile(name, LengthOf(name))).Where(static file => file.Bytes >= 0),
        ]);

    public Task<long?> LengthAsync(string name, CancellationToken cancellation) =>
        RunAsync(() => disk.FileExists($"{root}/{name}") && LengthOf(name) is >= 0 and var bytes ? bytes : (long?)null);

    public Task<Stream> OpenAsync(string name, CancellationToken cancellation) => RunAsync(
        Stream () => disk.FileExists($"{root}/{name}")
            ? new DiskFileStream(disk.Open($"{root}/{name}", DiskOpenMode.Read), ownsFile: true)
            : throw new FileNotFoundException($"{location}/{name} does not exist"));

    public Task PutAsync(string name, Stream content, CancellationToken cancellation) => RunAsync(() =>
    {
        var path = $"{root}/{name}";
        var folder = path[..path.LastIndexOf('/')];
        if (!disk.DirectoryExists(folder))
        {
            disk.CreateDirectory(folder);
            disk.SyncDirectory(root);
        }

        try
        {
            Write(path + Unfinished, content, cancellation);
            disk.Rename(path + Unfinished, path);
        }
        finally
        {
            Delete(path + Unfinished);
        }

        disk.SyncDirectory(folder);
        return true;
    });

    public Task DeleteAsync(string name, CancellationToken cancellation) => RunAsync(() => Delete($"{root}/{name}"));

    public Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation) => RunAsync(IWriterLock () =>
    {
        if (!disk.DirectoryExists(root))
        {
            disk.CreateDirectory(root);
            disk.SyncDirectory(Path.GetDirectoryName(root) ?? "/");
        }

        var file = disk.Open($"{root}/{FileNames.Lock}", DiskOpenMode.OpenOrCreate);
        try
        {
            var own = $"{holder}\n{Guid.NewGuid():N}\n";
            Take(file, own);
            return new FileLock(disk, file, location, own);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    });

    public void Dispose()
    {
        // No file stays open between calls.
    }

    private static Task<T> RunAsync<T>(Func<T> work) => Task.Run(() =>
    {
        try
        {
            return work();
        }
        catch (UnauthorizedAccessException problem)
        {
            throw new IOException(problem.Message, problem);
        }
    });

    private static string TextOf(IDiskFile lockFile)
    {
        var content = new byte[HolderBytesMax];
        return Encoding.UTF8.GetString(content, 0, lockFile.Read(0, content));
    }

    private static string HolderOf(IDiskFile lockFile)
    {
        try
        {
            return TextOf(lockFile).Split('\n')[0];
        }
        catch (IOException)
        {
            return "another process";
        }
    }

    private void Take(IDiskFile file, string own)
    {
        if (!file.TryLock(DiskLock.Flock))
        {
            throw WriterLocks.Held(location, HolderOf(file));
        }

        file.SetLength(0);
        file.Write(0, Encoding.UTF8.GetBytes(own));
        foreach (var name in Names().Where(static name => name.EndsWith(Unfinished, StringComparison.Ordinal)))
        {
            if (FileNames.IsOurs(name[..^Unfinished.Length]))
            {
                Delete($"{root}/{name}");
            }
        }
    }

    private void Write(string path, Stream content, CancellationToken cancellation)
    {
        using var file = disk.Open(path, DiskOpenMode.Create);
        var buffer = new byte[Math.Clamp(content.Length, 1, BufferBytes)];
        content.Position = 0;
        for (var offset = 0L; content.Read(buffer) is var count and > 0; offset += count)
        {
            cancellation.ThrowIfCancellationRequested();
            file.Write(offset, buffer.AsSpan(0, count));

            // Otherwise the sync of a member on the same disk may wait for all of a long file.
            file.BeginSync(offset, count);
        }

        file.SyncData();
    }

    private bool Delete(string path)
    {
        var exists = disk.FileExists(path);
        if (exists)
        {
            disk.DeleteFile(path);
        }

        return exists;
    }

    private List<string> Names()
    {
        if (disk.FileExists(root))
        {
            throw new BackupException($"{location} is a file, but a continuous backup is a directory");
        }

        return !disk.DirectoryExists(root) ? [] :
        [
            .. disk.List(root).SelectMany(entry => !disk.DirectoryExists($"{root}/{entry}") ? [entry]
                : FileNames.IsTimelineFolder(entry) ? disk.List($"{root}/{entry}").Select(name => $"{entry}/{name}")
                : []),
        ];
    }

    // Negative if the writer has deleted the file meanwhile. Other people's files are not opened, nor is the lock,
    // which its holder closes to others on Windows and macOS.
    private long LengthOf(string name)
    {
        if (!FileNames.IsOurs(name) || name == FileNames.Lock)
        {
            return 0;
        }

        try
        {
            using var file = disk.Open($"{root}/{name}", DiskOpenMode.Read);
            return file.Length;
        }
        catch (IOException) when (!disk.FileExists($"{root}/{name}"))
        {
            return -1;
        }
    }

    // The system releases the lock when the process ends, however it ends.
    private sealed class FileLock(IDisk disk, IDiskFile file, string location, string own) : IWriterLock
    {
        public Task ConfirmAsync(CancellationToken cancellation) => RunAsync(() =>
        {
            // Without this, files would go into the empty mount point of a disk that is gone.
            if (!disk.FileExists(file.Path))
            {
                throw disk.FileExists($"{Path.GetDirectoryName(file.Path)}/{BackupHead.FileName}")
                    ? new BackupException($"{location}/{FileNames.Lock} was deleted: start the backup again")
                    : new IOException($"{location} has been moved, emptied or unmounted");
            }

            // If the file was deleted, another writer can lock a new one.
            using var current = disk.Open(file.Path, DiskOpenMode.Read);
            return TextOf(current) is var text && text == own
                ? true
                : throw WriterLocks.Lost(location, text.Split('\n')[0]);
        });

        public ValueTask DisposeAsync()
        {
            file.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
