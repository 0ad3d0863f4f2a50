using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Load.Echo;

/// <summary>The file to which a bare server syncs its requests. It is written in a circle, and never read.</summary>
internal sealed class BareLog : IDisposable
{
    private const int PageBytes = 4096;
    private const int FileBytes = 1000 * PageBytes;

    private readonly FileStream _file;
    private readonly SafeFileHandle _handle;
    private readonly ArrayBufferWriter<byte> _unsynced = new();
    private int _offset;

    // A sync is cheapest if the file's blocks have been written before, because it then changes no metadata. Larger
    // writes could make the kernel cache the file in larger units, which cost more to write back.
    public BareLog(string path)
    {
        _file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        var page = new byte[PageBytes];
        while (_file.Position < FileBytes)
        {
            _file.Write(page);
        }

        _file.Flush(flushToDisk: true);
        _handle = _file.SafeFileHandle;
    }

    public void Append(ReadOnlySpan<byte> request) => _unsynced.Write(request);

    /// <summary>Writes and syncs what has been appended, if there is anything.</summary>
    public void Sync()
    {
        if (_unsynced.WrittenCount > 0)
        {
            _offset = _offset + _unsynced.WrittenCount > FileBytes ? 0 : _offset;
            RandomAccess.Write(_handle, _unsynced.WrittenSpan, _offset);
            LoadSystemCalls.SyncData(_handle);
            _offset += _unsynced.WrittenCount;
            _unsynced.ResetWrittenCount();
        }
    }

    public void Dispose() => _file.Dispose();
}
