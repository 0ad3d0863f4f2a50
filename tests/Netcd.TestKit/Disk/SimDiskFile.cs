using Netcd.Disk;

namespace Netcd.TestKit.Disk;

/// <summary>An open file of <see cref="SimDisk"/>.</summary>
internal sealed class SimDiskFile(SimDisk disk, string path, SimFileNode node, bool writable) : IDiskFile
{
    private bool _closed;

    public string Path { get; } = path;

    public long Length
    {
        get
        {
            lock (disk.Gate)
            {
                return node.Content.Length;
            }
        }
    }

    public bool IsOrphan
    {
        get
        {
            lock (disk.Gate)
            {
                return disk.IsOrphan(node);
            }
        }
    }

    public long DataEnd()
    {
        lock (disk.Gate)
        {
            return node.Content.DataEnd;
        }
    }

    public int Read(long offset, Span<byte> buffer)
    {
        lock (disk.Gate)
        {
            Enter(SimCall.Read);
            return node.CanRead(offset, buffer.Length) ? node.Content.Read(offset, buffer) : throw disk.Unreadable(Path);
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        disk.WaitWhileHanging();
        lock (disk.Gate)
        {
            try
            {
                Enter(SimCall.Write);
                if (offset + data.Length > node.Content.Length)
                {
                    disk.Grow(Path);
                }
            }
            catch (IOException failure) when (failure is not PowerCutException)
            {
                node.Write(offset, data[..WrittenBeforeFailure(offset, data.Length)]);
                throw;
            }

            try
            {
                CountChange();
            }
            catch (PowerCutException)
            {
                // The call had begun, so any part of the data may have reached the page cache and the disk.
                node.Write(offset, data);
                throw;
            }

            node.Write(offset, data);
            disk.BytesWritten += data.Length;
        }
    }

    public void SetLength(long length)
    {
        disk.WaitWhileHanging();
        lock (disk.Gate)
        {
            EnterChange(SimCall.SetLength);
            node.SetLength(length);
        }
    }

    public void Allocate(long length)
    {
        disk.WaitWhileHanging();
        lock (disk.Gate)
        {
            EnterChange(SimCall.Allocate);
            if (length > node.Content.Length)
            {
                disk.Grow(Path);
                node.SetLength(length);
            }
        }
    }

    public void BeginSync(long offset, long length)
    {
        // Nothing to do, because a simulated crash decides which unsynced data has reached the disk.
    }

    public int? TryReadDevice(long offset, Span<byte> buffer)
    {
        lock (disk.Gate)
        {
            Enter(SimCall.Read);
            return !disk.HasDirectReads ? null
                : node.CanRead(offset, buffer.Length, usesCache: false) ? node.ReadMedium(offset, buffer)
                : throw disk.Unreadable(Path);
        }
    }

    public void DropCache(long offset, long length)
    {
        lock (disk.Gate)
        {
            node.Evict(offset, length, CutChoice.Everything);
        }
    }

    public void WaitForWrites(long offset, long length) => disk.OnWaitForWrites?.Invoke(offset, length);

    public void SyncData()
    {
        disk.WaitWhileHanging();
        lock (disk.Gate)
        {
            try
            {
                EnterChange(SimCall.SyncData);
            }
            catch (IOException failure) when (failure is not PowerCutException)
            {
                node.FailSync(disk.Chance is { } prng ? CutChoice.Seeded(prng) : CutChoice.Nothing);
                throw;
            }

            node.Sync();
        }
    }

    public bool TryLock(DiskLock kind)
    {
        lock (disk.Gate)
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            return node.TryLock(kind, this);
        }
    }

    public void Unlock(DiskLock kind)
    {
        lock (disk.Gate)
        {
            node.Unlock(kind, this);
        }
    }

    public void Dispose()
    {
        lock (disk.Gate)
        {
            _closed = true;
            node.Openers.Remove(this);
            disk.OpenFiles.Remove(this);
            node.Unlock(DiskLock.Flock, this);
            node.Unlock(DiskLock.SharedFlock, this);
            node.Unlock(DiskLock.OpenFileDescription, this);
        }
    }

    internal ReadOnlySpan<byte> Slice(long offset, int length)
    {
        lock (disk.Gate)
        {
            // A real process would get SIGBUS.
            Base.Invariant.Check(!disk.ReportsOrphans || offset + length <= node.Content.Length, $"a map of {Path} is read beyond the file's end");
            return node.CanRead(offset, length) ? node.Content.Slice(offset, length) : throw BadSector.At(Path, offset);
        }
    }

    // A write that fails halfway ends at a block boundary, because the kernel copies and allocates whole blocks.
    private static int WrittenBeforeFailure(long offset, int length)
    {
        const int BlockBytes = 512;
        var end = (offset + (length / 2)) / BlockBytes * BlockBytes;
        return (int)Math.Max(0, end - offset);
    }

    private void Enter(SimCall call)
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        disk.Enter(call, Path);
    }

    private void EnterChange(SimCall call)
    {
        Enter(call);
        CountChange();
    }

    private void CountChange()
    {
        if (!writable)
        {
            throw new IOException($"write {Path}: bad file descriptor", 9);
        }

        disk.CountChange();
    }
}
