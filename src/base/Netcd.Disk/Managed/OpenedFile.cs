using Microsoft.Win32.SafeHandles;
using Netcd.Disk.Unsafe;

namespace Netcd.Disk.Managed;

/// <summary>
/// A file of <see cref="ManagedDisk"/> with this process's only handle to it. A handle that can write keeps all other
/// processes out, and one that only reads keeps out those that write.
/// </summary>
internal sealed class OpenedFile : SharedFile, IDisposable
{
    private readonly ManagedDisk _disk;

    // Calls hold it for reading. Replacing the handle holds it for writing, after the disk's lock.
    private readonly ReaderWriterLockSlim _use = new();
    private FileStream _stream;
    private SafeFileHandle _handle;

    public OpenedFile(ManagedDisk disk, string path, FileMode mode, bool writes)
    {
        (_disk, Path, Writes) = (disk, path, writes);
        _stream = OpenStream(mode);
        _handle = _stream.SafeFileHandle;
    }

    private delegate T Call<out T>(Span<byte> room, ReadOnlySpan<byte> data);

    /// <summary>Its name now.</summary>
    public string Path { get; private set; }

    public bool Writes { get; private set; }

    /// <summary>Whether it has only a name of <see cref="ManagedDisk"/>'s own, which ends with its last user.</summary>
    public bool IsDeleted { get; set; }

    public override long Length => Run("stat", (_, _) => RandomAccess.GetLength(_handle));

    public override int Read(long offset, Span<byte> buffer) => Run(
        "read",
        (room, _) =>
        {
            var done = 0;
            while (done < room.Length && RandomAccess.Read(_handle, room[done..], offset + done) is > 0 and var count)
            {
                done += count;
            }

            return done;
        },
        buffer);

    public override void Write(long offset, ReadOnlySpan<byte> data) => Run(
        "write",
        (_, bytes) =>
        {
            RandomAccess.Write(_handle, bytes, offset);
            return true;
        },
        data: data);

    public override void SetLength(long length) => Run("truncate", () => RandomAccess.SetLength(_handle, length));

    // Windows refuses to flush a handle that only reads.
    public override void Sync() => Run("sync", () =>
    {
        if (Writes)
        {
            RandomAccess.FlushToDisk(_handle);
        }
    });

    public override IMappedFile Map(long reserveBytes) => new ManagedMap(this, reserveBytes);

    public FileView View(long length, bool isCopy) => Run("mmap", (_, _) => new FileView(_handle, length, isCopy));

    // On Unix, a setting of the runtime or the file system can turn the framework's flock off without a word.
    public override void RequireExclusion() => Run("flock", () =>
    {
        if (OperatingSystem.IsWindows() || IsDeleted)
        {
            return;
        }

        try
        {
            File.OpenHandle(Path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
        }
        catch (IOException)
        {
            return;
        }

        throw new IOException(
            "files cannot be locked here: unset DOTNET_SYSTEM_IO_DISABLEFILELOCKING, or use another file system");
    });

    public override void Release() => _disk.Release(this, ReleaseLast);

    /// <summary>Closes the handle, and makes calls wait for <see cref="Resume"/> on the same thread.</summary>
    public void Suspend()
    {
        _use.EnterWriteLock();
        _stream.Dispose();
    }

    /// <summary>Opens the file again. If that fails, so do all later calls.</summary>
    public void Resume(string path, bool writes)
    {
        try
        {
            var before = Writes;
            (Path, Writes) = (path, writes);
            try
            {
                _stream = OpenStream(FileMode.Open);
            }
            catch (Exception problem) when (writes != before && ManagedErrors.IsOfFile(problem))
            {
                // Those who read it keep it.
                Writes = before;
                _stream = OpenStream(FileMode.Open);
                _handle = _stream.SafeFileHandle;
                throw;
            }

            _handle = _stream.SafeFileHandle;
        }
        finally
        {
            _use.ExitWriteLock();
        }
    }

    /// <summary>Only for the disk, when the last user has gone.</summary>
    public void Dispose()
    {
        _stream.Dispose();
        _use.Dispose();
    }

    private FileStream OpenStream(FileMode mode)
    {
        // On Unix, the framework takes an exclusive flock for None, and otherwise a shared one.
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = Writes ? FileAccess.ReadWrite : FileAccess.Read,
            Share = !Writes ? FileShare.Read | FileShare.Delete
                : OperatingSystem.IsWindows() ? FileShare.Delete
                : FileShare.None,
            BufferSize = 0,
        };
        if (mode != FileMode.Open && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(Path, options);
    }

    private void Run(string name, Action call) => Run(name, (_, _) =>
    {
        call();
        return true;
    });

    private T Run<T>(string name, Call<T> call, Span<byte> room = default, ReadOnlySpan<byte> data = default)
    {
        _use.EnterReadLock();
        try
        {
            return _handle.IsClosed ? throw new IOException("it could not be opened again") : call(room, data);
        }
        catch (Exception problem) when (ManagedErrors.IsOfFile(problem))
        {
            throw ManagedErrors.Of(name, Path, problem);
        }
        finally
        {
            _use.ExitReadLock();
        }
    }
}
