namespace Netcd.Disk.Managed;

/// <summary>
/// The managed form of <see cref="RealDiskFile"/>. The framework locks a file by opening it. So a file that another
/// process holds counts as open here: it refuses every lock, and all other calls fail.
/// </summary>
internal sealed class ManagedFile : IDiskFile
{
    private readonly DiskOpenMode _mode;
    private readonly Func<SharedFile> _open;
    private readonly Lock _lock = new();
    private volatile SharedFile? _shared;
    private volatile bool _isDisposed;

    /// <param name="path">The path under which it is opened.</param>
    /// <param name="mode">Whether it may be written, and begins empty.</param>
    /// <param name="open">Returns the file, after counting one more user if that matters to it.</param>
    public ManagedFile(string path, DiskOpenMode mode, Func<SharedFile> open)
    {
        (Path, _mode, _open) = (path, mode, open);
        if (mode is DiskOpenMode.Create or DiskOpenMode.CreateUncached)
        {
            Shared.SetLength(0);
        }
        else
        {
            WasBusy = TryOpen();
        }
    }

    public string Path { get; private set; }

    public long Length => Shared.Length;

    /// <summary>The error of the first attempt to open it, if another process held it then.</summary>
    internal IOException? WasBusy { get; }

    internal bool IsBusy => WasBusy is not null;

    internal SharedFile Shared
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _shared ?? (TryOpen() is { } refusal ? throw refusal : _shared!); // It has just been opened.
        }
    }

    private SharedFile Writable =>
        _mode == DiskOpenMode.Read ? throw new IOException($"write {Path}: bad file descriptor") : Shared;

    public int Read(long offset, Span<byte> buffer) => Shared.Read(offset, buffer);

    public void Write(long offset, ReadOnlySpan<byte> data) => Writable.Write(offset, data);

    public void SetLength(long length) => Writable.SetLength(length);

    public void Allocate(long length)
    {
        if (length > Length)
        {
            SetLength(length);
        }
    }

    public void BeginSync(long offset, long length)
    {
        // It is only a hint.
    }

    public void SyncData() => Shared.Sync();

    public void NoteRename(string path) => Path = path;

    public bool TryLock(DiskLock kind)
    {
        if (TryOpen() is not null)
        {
            return false;
        }

        Shared.RequireExclusion();
        return Shared.TryLock(this, kind);
    }

    public void Unlock(DiskLock kind) => _shared?.Unlock(this, kind);

    public void Dispose()
    {
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                _shared?.Unlock(this, kind: null);
                _shared?.Release();
            }
        }
    }

    // Returns the error if another process holds the file.
    private IOException? TryOpen()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            try
            {
                _shared ??= _open();
                return null;
            }
            catch (IOException problem) when (ManagedErrors.IsBusy(problem))
            {
                return problem;
            }
        }
    }
}
