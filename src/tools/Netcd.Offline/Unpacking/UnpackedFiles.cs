using Netcd.Base.GoSyntax;
using Netcd.Disk;

namespace Netcd.Offline.Unpacking;

/// <summary>Keeps contents of an archive in temporary files without names, as far as there is room.</summary>
/// <param name="tools">Its disk tells the free space.</param>
/// <param name="archive">The path to show in errors.</param>
internal sealed class UnpackedFiles(OfflineTools tools, string archive) : IDisposable
{
    private const int ChunkBytes = 1 << 20;

    // A member may be running on the same file system, so it is never filled completely.
    private const long SpareBytes = 16 << 20;

    // Each file needs a descriptor. A member has about ten files.
    private const int FilesMax = 900;

    private readonly HashSet<IDiskFile> _files = [];
    private readonly byte[] _buffer = new byte[ChunkBytes];

    /// <param name="content">The bytes to keep.</param>
    /// <param name="length">Their number if it is known, or 0.</param>
    /// <exception cref="OfflineException">There is no room.</exception>
    internal IDiskFile Add(Stream content, long length)
    {
        if (_files.Count == FilesMax)
        {
            throw new OfflineException($"{archive} holds more than {FilesMax} files of members: extract it first");
        }

        var file = NamelessFile.Create();
        _files.Add(file);
        var room = Math.Max(0, tools.Disk.FreeBytes(NamelessFile.Directory) - SpareBytes);
        try
        {
            var offset = 0L;
            while (content.ReadAtLeast(_buffer, _buffer.Length, throwOnEndOfStream: false) is var count and > 0)
            {
                if (Math.Max(length, offset + count) > room)
                {
                    throw NoRoom($", which has {HumanBytes.Format((ulong)room)} to spare,", cause: null);
                }

                file.Write(offset, _buffer.AsSpan(0, count));
                offset += count;
            }
        }
        catch (IOException full) when (NamelessFile.IsFull(full))
        {
            throw NoRoom("", full);
        }

        return file;
    }

    internal void Remove(IDiskFile file)
    {
        _files.Remove(file);
        file.Dispose();
    }

    /// <summary>Passes a file on to the caller, who must close it.</summary>
    internal IDiskFile Take(IDiskFile file)
    {
        _files.Remove(file);
        return file;
    }

    public void Dispose()
    {
        foreach (var file in _files)
        {
            file.Dispose();
        }
    }

    private OfflineException NoRoom(string detail, Exception? cause) => new(
        $"no room in {NamelessFile.Directory}{detail} to unpack {archive}: set TMPDIR to a directory with more space",
        cause);
}
