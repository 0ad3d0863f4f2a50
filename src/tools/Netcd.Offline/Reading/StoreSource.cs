using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Unpacking;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Membership;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;

namespace Netcd.Offline.Reading;

/// <summary>
/// The files of a snapshot or a data directory, on a disk that keeps all changes in memory. The contents of an archive
/// appear there at the archive's own path.
/// </summary>
internal sealed class StoreSource(string path, StoreFileOptions options) : IDisposable
{
    private readonly string _path = Path.GetFullPath(SystemPath.Of(path));

    private readonly string? _walDirectory =
        options.WalDirectory is { Length: > 0 } given ? Path.GetFullPath(SystemPath.Of(given)) : null;

    // The temporary file behind each path that comes from an archive.
    private readonly Dictionary<string, string> _unpacked = new(StringComparer.Ordinal);

    internal OverlayDisk Disk { get; } = new();

    internal bool IsDirectory => Disk.DirectoryExists(_path);

    /// <summary>The path of the database on <see cref="Disk"/>.</summary>
    internal string Database => IsDirectory ? Layout.Database : _path;

    private DataLayout Layout => new(_path, _walDirectory);

    /// <summary>Unpacks the file if it is packed. Call this first.</summary>
    /// <exception cref="OfflineException">The file is missing, or cannot be unpacked.</exception>
    internal void Unpack(OfflineTools tools)
    {
        DataFile.Require(Disk, _path);
        using var file = IsDirectory ? null : Disk.Open(_path, DiskOpenMode.Read);
        if (file is null || Unpacker.Unpack(tools, file, options) is not { } files)
        {
            if (options.Entry.Length > 0)
            {
                throw new OfflineException($"--{options.EntryFlag} chooses in an archive, and {_path} is not one");
            }

            return;
        }

        foreach (var (below, content) in files)
        {
            _unpacked[_path + below] = NamelessFile.PathOf(content);
            Disk.Add(_path + below, content);
            if (below.Length > 0)
            {
                Disk.CreateDirectory(_path);
                Disk.CreateDirectory(_path + below[..below.LastIndexOf('/')]);
            }
        }
    }

    /// <summary>Opens the store, with the changes that are only in a member's log.</summary>
    /// <param name="uncommitted">Number of entries that were left out because they may not be committed.</param>
    internal MvccStore OpenStore(out int uncommitted)
    {
        uncommitted = 0;
        return IsDirectory
            ? StoppedMember.Open(Disk, _path, _walDirectory, options.WithUncommitted, out uncommitted)
            : StoreFile.Open(Disk, _path);
    }

    internal IEnumerable<string> MemberIds() => MembershipStore
        .Read(DatabaseOutline.Read(Disk, Database) ?? DatabaseOutline.Empty).Members.Select(static one => $"{one.Id}");

    /// <summary>Lists the files as they are stored, without the changes in memory.</summary>
    internal IEnumerable<RawFile> RawFiles()
    {
        using var stored = new OverlayDisk();
        IEnumerable<string> paths = !IsDirectory
            ? [_path]
            : new[] { Layout.Snapshots, Layout.Wal }.Distinct(StringComparer.Ordinal)
                .SelectMany(folder => stored.List(folder).Select(name => $"{folder}/{name}"))
                .Where(stored.FileExists).Concat(_unpacked.Keys);
        foreach (var file in paths)
        {
            var role = file == Database ? RawFileRole.Database
                : file.EndsWith(".wal", StringComparison.Ordinal) ? RawFileRole.Log
                : RawFileRole.Leftover;
            yield return new RawFile(role, file, () => Task.FromResult<Stream>(new DiskFileStream(
                stored.Open(_unpacked.GetValueOrDefault(file, file), DiskOpenMode.Read), ownsFile: true)));
        }
    }

    public void Dispose() => Disk.Dispose();
}
