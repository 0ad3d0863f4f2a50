using System.Buffers.Binary;
using Netcd.Disk;

namespace Netcd.Store.Tests;

/// <summary>
/// A disk without syncs that passes on every state of one database: after each commit to it, and when another file
/// takes its name. The committing thread waits meanwhile.
/// </summary>
internal sealed class CommitCopyingDisk(IDisk disk, string databasePath, Action<byte[]> committed) : IDisk
{
    private const int PageBytes = 4096;
    private const int HighWaterMarkOffset = 56;

    private readonly Lock _lock = new();
    private readonly List<ObservedFile> _files = [];

    public IDiskFile Open(string path, DiskOpenMode mode)
    {
        var file = new ObservedFile(this, disk.Open(path, mode)) { Name = path };
        lock (_lock)
        {
            _files.Add(file);
        }

        return file;
    }

    public void Rename(string from, string to)
    {
        disk.Rename(from, to);
        lock (_lock)
        {
            foreach (var file in _files)
            {
                file.Name = file.Name == from ? to : file.Name == to ? null : file.Name;
            }
        }

        if (to == databasePath)
        {
            using var file = disk.Open(to, DiskOpenMode.Read);
            PassOn(file);
        }
    }

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public long FreeBytes(string directory) => 1L << 40;

    public IReadOnlyList<string> List(string directory) => disk.List(directory);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void DeleteFile(string path) => disk.DeleteFile(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void SyncDirectory(string path)
    {
        // No power failure is simulated.
    }

    public IMappedFile Map(IDiskFile file, long reserveBytes) => disk.Map(((ObservedFile)file).Inner, reserveBytes);

    private void Written(ObservedFile file, long offset)
    {
        // A commit ends by writing one of the two meta pages.
        if (file.Name == databasePath && offset < 2 * PageBytes)
        {
            PassOn(file.Inner);
        }
    }

    private void PassOn(IDiskFile file)
    {
        var metas = new byte[2 * PageBytes];
        file.Read(0, metas);
        var pages = Math.Max(
            BinaryPrimitives.ReadInt64LittleEndian(metas.AsSpan(HighWaterMarkOffset)),
            BinaryPrimitives.ReadInt64LittleEndian(metas.AsSpan(PageBytes + HighWaterMarkOffset)));
        var bytes = GC.AllocateUninitializedArray<byte>((int)pages * PageBytes);
        Assert.Equal(bytes.Length, file.Read(0, bytes));
        committed(bytes);
    }

    private sealed class ObservedFile(CommitCopyingDisk owner, IDiskFile file) : IDiskFile
    {
        public IDiskFile Inner => file;

        /// <summary>The file's present name; null if another file has taken it.</summary>
        public string? Name { get; set; }

        public string Path => file.Path;

        public long Length => file.Length;

        public bool IsOrphan => file.IsOrphan;

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Write(long offset, ReadOnlySpan<byte> data)
        {
            file.Write(offset, data);
            owner.Written(this, offset);
        }

        public void SetLength(long length) => file.SetLength(length);

        public void Allocate(long length) => file.Allocate(length);

        public void BeginSync(long offset, long length)
        {
            // No power failure is simulated.
        }

        public void SyncData()
        {
            // No power failure is simulated.
        }

        public bool TryLock(DiskLock kind) => file.TryLock(kind);

        public void Unlock(DiskLock kind) => file.Unlock(kind);

        public void Dispose() => file.Dispose();
    }
}
