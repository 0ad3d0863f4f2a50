using Netcd.Disk;

namespace Netcd.Offline.Observing;

/// <summary>An <see cref="OverlayDisk"/> on which a whole start can run, and which reports how much is read.</summary>
/// <param name="progress">Receives the bytes of a mapped file that were read so far, and its length.</param>
internal sealed class TrialDisk(Action<long, long>? progress) : IDisk, IDisposable
{
    private readonly OverlayDisk _files = new();

    public IDiskFile Open(string path, DiskOpenMode mode) => _files.Open(path, mode);

    public bool FileExists(string path) => _files.FileExists(path);

    public bool DirectoryExists(string path) => _files.DirectoryExists(path);

    public long FreeBytes(string directory) => _files.FreeBytes(directory);

    public IReadOnlyList<string> List(string directory) => _files.List(directory);

    public void CreateDirectory(string path) => _files.CreateDirectory(path);

    public void Rename(string from, string to)
    {
        // The overlay opens what it renames, but a start also sets files aside that it cannot open.
        if (!to.EndsWith(".snap.broken", StringComparison.Ordinal))
        {
            _files.Rename(from, to);
        }
    }

    public void DeleteFile(string path) => _files.DeleteFile(path);

    public void DeleteDirectory(string path) => _files.DeleteDirectory(path);

    public void SyncDirectory(string path) => _files.SyncDirectory(path);

    public IMappedFile Map(IDiskFile file, long reserveBytes)
    {
        var length = file.Length;
        var map = _files.Map(file, reserveBytes);
        return progress is null ? map : new CountingMap(map, length, progress);
    }

    public void Dispose() => _files.Dispose();
}
