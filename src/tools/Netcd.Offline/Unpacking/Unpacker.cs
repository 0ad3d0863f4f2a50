using System.IO.Compression;
using Netcd.Backup.Age;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Reading;
using Netcd.Store.Schema;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Netcd.Offline.Unpacking;

/// <summary>
/// Finds a snapshot or a data directory inside any combination of gzip, zstd, age, zip and tar. Contents go only to
/// temporary files without names, so no name in an archive decides where anything is written.
/// </summary>
internal sealed class Unpacker : IDisposable
{
    // A compressed snapshot in a zip file in an encrypted tar.gz has five layers.
    private const int LayersMax = 8;

    private const int ReadBytes = 1 << 16;

    private readonly string _path;
    private readonly StoreFileOptions _options;
    private readonly string _entry;
    private readonly UnpackedFiles _files;
    private readonly ArchiveContents _contents;

    private Unpacker(OfflineTools tools, string path, StoreFileOptions options)
    {
        (_path, _options) = (path, options);
        _entry = ArchiveEntry.Normalize(options.Entry);
        _files = new UnpackedFiles(tools, path);
        _contents = new ArchiveContents(path, _files);
    }

    /// <summary>
    /// Returns the files of the store in a packed file, which the caller closes; null if the file is not packed. A
    /// snapshot has the empty path, and a member's files have paths such as <c>/member/snap/db</c>.
    /// </summary>
    /// <exception cref="OfflineException">The file is damaged, too large, or holds no store or several.</exception>
    internal static List<(string Path, IDiskFile File)>? Unpack(
        OfflineTools tools, IDiskFile file, StoreFileOptions options)
    {
        using var first = new DiskFileStream(file);
        using var start = new SniffedStream(first);
        if (start.Kind is ContentKind.Database or ContentKind.Other)
        {
            return null;
        }

        using var unpacker = new Unpacker(tools, file.Path, options);
        var length = file.Length;
        using var reported = new DiskFileStream(file)
        {
            OnRead = position => tools.Progress?.Invoke("unpacking", position, length),
        };
        using var source = new BufferedStream(reported, ReadBytes);
        unpacker.Named("", () => unpacker.Walk(source, "", length: 0, layers: 0));
        return unpacker._contents.Choose(
            unpacker._entry, options.EntryFlag, needsLog: string.IsNullOrEmpty(options.WalDirectory));
    }

    public void Dispose() => _files.Dispose();

    private void Walk(Stream source, string name, long length, int layers)
    {
        if (layers > LayersMax)
        {
            throw new NotSupportedException($"is packed more than {LayersMax} times");
        }

        using var content = new SniffedStream(source);
        switch (content.Kind)
        {
            case ContentKind.Gzip or ContentKind.Zstd or ContentKind.Age:
                using (var inner = Decode(content))
                {
                    Walk(inner, name, length: 0, layers + 1);
                }

                break;
            case ContentKind.Tar:
                Walk(ArchiveEntry.OfTar(content), name, layers);

                // The checksum of a compression comes after the end of the archive.
                content.CopyTo(Stream.Null);
                break;
            case ContentKind.Zip when source.CanSeek:
                Walk(ArchiveEntry.OfZip(source), name, layers);
                break;
            case ContentKind.Zip:
                var copy = _files.Add(content, length);
                using (var seekable = new DiskFileStream(copy))
                {
                    Walk(ArchiveEntry.OfZip(seekable), name, layers);
                }

                _files.Remove(copy);
                break;
            case ContentKind.Database:
                AddDatabase(content, name, length);
                break;
            default:
                _contents.AddOther(name);
                break;
        }
    }

    private Stream Decode(SniffedStream content) => content.Kind switch
    {
        ContentKind.Gzip => new GZipStream(content, CompressionMode.Decompress),
        ContentKind.Zstd => new DecompressionStream(content),
        _ => AgeReader.Open(content, _options.Identities()),
    };

    private void Walk(IEnumerable<ArchiveEntry> entries, string outer, int layers)
    {
        foreach (var entry in entries)
        {
            var name = $"{outer}/{entry.Name}".TrimStart('/');
            if (!IsChosen(name))
            {
                _contents.AddOther(name);
                continue;
            }

            Named(name, () =>
            {
                if (name != _entry && ChangesName.Parse(string.Join('/', name.Split('/').TakeLast(2))) is not null)
                {
                    throw new OfflineException(
                        $"{_path} holds a continuous backup: extract it, and give its directory");
                }

                using var data = entry.Open();
                if (name != _entry && ArchiveContents.IsOfMember(name))
                {
                    _contents.AddOfMember(name, _files.Add(data, entry.Length));
                }
                else
                {
                    Walk(data, name, entry.Length, layers + 1);
                }
            });
        }
    }

    // The chosen entry may be a folder, or lie in an inner archive. "." is a member whose folders are at the top.
    private bool IsChosen(string name) => _entry.Length == 0
        ? _options.Entry.Length == 0 || (name.Count('/') == 1 && ArchiveContents.IsOfMember(name))
        : $"{name}/".StartsWith($"{_entry}/", StringComparison.Ordinal)
            || _entry.StartsWith($"{name}/", StringComparison.Ordinal);

    private void AddDatabase(Stream content, string name, long length)
    {
        var file = _contents.IsAmbiguous ? null : _files.Add(content, length);
        if (file is not null && name.Length > 0 && IsOfAnotherProgram(file))
        {
            _files.Remove(file);
            _contents.AddOther(name);
            return;
        }

        _contents.AddSnapshot(name, file);
    }

    // Archives of a whole node also have the bbolt files of containerd.
    private static bool IsOfAnotherProgram(IDiskFile file)
    {
        try
        {
            using var database = BboltDatabase.Open(
                RealDisk.Instance, NamelessFile.PathOf(file), new BboltOptions { ReadOnly = true, NoLock = true });
            using var transaction = database.BeginRead();
            return !transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out _);
        }
        catch (CorruptionException)
        {
            // It may be etcd's. If it is chosen, opening it reports the damage.
            return false;
        }
    }

    // Adds the name of the file or entry to the errors of the formats.
    private void Named(string name, Action read)
    {
        try
        {
            read();
        }
        catch (Exception problem) when (Predicate(problem) is { } predicate)
        {
            throw new OfflineException(
                $"{(name.Length > 0 ? $"{VisibleText.Of(name)} in " : "")}{_path} {VisibleText.Of(predicate)}",
                problem);
        }
    }

    private static string? Predicate(Exception problem) => problem switch
    {
        EndOfStreamException => "is truncated",
        AgeException or NotSupportedException => problem.Message,
        InvalidDataException when problem.Message.Contains("Central Directory", StringComparison.OrdinalIgnoreCase) =>
            "is truncated or damaged: the list of files at its end cannot be read",
        InvalidDataException when problem.Message.Contains("CRC32", StringComparison.Ordinal) =>
            "is damaged: it does not match its checksum",
        ZstdException { Code: ZSTD_ErrorCode.ZSTD_error_frameParameter_windowTooLarge } =>
            "needs too much memory to unpack: decompress it with zstd -d --long=31 first",
        InvalidDataException or ZstdException => $"is damaged: {problem.Message}",
        _ => null,
    };
}
