namespace Netcd.Disk;

/// <summary>
/// A disk whose syncs do nothing (--unsafe-no-fsync). A power failure loses everything that the system has not written
/// back yet.
/// </summary>
public sealed class UnsyncedDisk(IDisk disk) : IDisk
{
    public IDiskFile Open(string path, DiskOpenMode mode) => new UnsyncedFile(disk.Open(path, mode));

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public long FreeBytes(string directory) => disk.FreeBytes(directory);

    public IReadOnlyList<string> List(string directory) => disk.List(directory);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void DeleteFile(string path) => disk.DeleteFile(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void SyncDirectory(string path)
    {
        // Syncs are disabled.
    }

    public IMappedFile Map(IDiskFile file, long reserveBytes) => disk.Map(((UnsyncedFile)file).Inner, reserveBytes);

    private sealed class UnsyncedFile(IDiskFile file) : IDiskFile
    {
        public IDiskFile Inner => file;

        public string Path => file.Path;

        public long Length => file.Length;

        public long DataEnd() => file.DataEnd();

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void SetLength(long length) => file.SetLength(length);

        public void Allocate(long length) => file.Allocate(length);

        public void BeginSync(long offset, long length)
        {
            // Syncs are disabled.
        }

        public int? TryReadDevice(long offset, Span<byte> buffer) => file.TryReadDevice(offset, buffer);

        public void DropCache(long offset, long length) => file.DropCache(offset, length);

        public void SyncData()
        {
            // Syncs are disabled.
        }

        public void NoteRename(string path) => file.NoteRename(path);

        public bool TryLock(DiskLock kind) => file.TryLock(kind);

        public void Unlock(DiskLock kind) => file.Unlock(kind);

        public void Dispose() => file.Dispose();
    }
}
