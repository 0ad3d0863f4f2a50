namespace Netcd.Disk.Managed;

/// <summary>
/// One file for all who have opened it in this process, with their locks. As on Linux, it lasts until it has no name
/// and no user left. Thread safe.
/// </summary>
internal abstract class SharedFile
{
    private readonly List<(ManagedFile Holder, DiskLock Kind)> _locks = [];
    private int _users;

    public abstract long Length { get; }

    public abstract int Read(long offset, Span<byte> buffer);

    public abstract void Write(long offset, ReadOnlySpan<byte> data);

    public abstract void SetLength(long length);

    public abstract void Sync();

    public abstract IMappedFile Map(long reserveBytes);

    /// <exception cref="IOException">Other processes would not notice a lock.</exception>
    public virtual void RequireExclusion()
    {
        // No other process sees a file in memory.
    }

    public bool TryLock(ManagedFile holder, DiskLock kind)
    {
        lock (_locks)
        {
            if (_locks.Exists(held => held.Holder != holder && IsSameSort(held.Kind, kind)
                && (held.Kind, kind) != (DiskLock.SharedFlock, DiskLock.SharedFlock)))
            {
                return false;
            }

            Unlock(holder, kind);
            _locks.Add((holder, kind));
            return true;
        }
    }

    /// <summary>Releases a holder's lock of one sort, or all of them.</summary>
    public void Unlock(ManagedFile holder, DiskLock? kind)
    {
        lock (_locks)
        {
            _locks.RemoveAll(held => held.Holder == holder && (kind is not { } one || IsSameSort(held.Kind, one)));
        }
    }

    public void Retain() => Interlocked.Increment(ref _users);

    public virtual void Release() => _ = ReleaseLast();

    /// <summary>Counts one user less, and returns whether it was the last.</summary>
    protected bool ReleaseLast() => Interlocked.Decrement(ref _users) == 0;

    private static bool IsSameSort(DiskLock one, DiskLock other) =>
        one == DiskLock.OpenFileDescription == (other == DiskLock.OpenFileDescription);
}
